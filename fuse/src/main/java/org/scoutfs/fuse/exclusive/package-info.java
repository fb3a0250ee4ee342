/**
 * What only a mount with the option {@code exclusive} needs: no other mount has the volume, so the kernel opens files
 * without asking, before Linux 6.16 and on mounts that an earlier release has made (docs/dev/decisions/0038).
 * {@link org.scoutfs.fuse.exclusive.ExclusiveFiles} is the one door.
 *
 * <p><b>Locks</b>, held for memory accesses only: {@code LatelyChanged} before {@code WritableFiles};
 * {@code ErrorSequences} alone.
 */
@NullMarked
package org.scoutfs.fuse.exclusive;

import org.jspecify.annotations.NullMarked;
