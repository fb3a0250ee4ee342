/**
 * Commands on whole trees of a mounted volume: {@code copy}, {@code remove}, {@code usage}.
 *
 * <p>Through the kernel each small file costs several changes of process. These commands send large batches instead,
 * which the daemon runs for them ({@link org.scoutfs.bulk}), by an ioctl on a directory that they have opened as
 * anybody may. Files outside of the volume they open by themselves.
 *
 * <p>All copies are made by one {@link org.scoutfs.app.bulk.Target}, whose batches a
 * {@link org.scoutfs.app.bulk.BatchRunner} runs wherever the copy goes. What is copied comes from a tree of this
 * machine ({@code LocalSource}), from a mounted volume in batches ({@code VolumeSource}), or from a tar archive.
 *
 * <p>{@code archive undelete} and {@code rollback} restore files by system calls ({@code RestoredTree}), and the plain
 * small ones of a volume in batches ({@code SmallRestores}). Each gets its name only when it is complete.
 */
@NullMarked
package org.scoutfs.app.bulk;

import org.jspecify.annotations.NullMarked;
