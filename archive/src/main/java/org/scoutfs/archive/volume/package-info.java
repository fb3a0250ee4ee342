/**
 * The archive's access to a mounted volume, which addresses files by inode number.
 * {@link org.scoutfs.archive.volume.MountedVolume} uses the ioctls of spec/interfaces/ioctls.md, and the batch calls
 * that only this program's daemon has. {@link org.scoutfs.archive.volume.EmbeddedVolume} is a mount within this
 * process.
 */
@NullMarked
package org.scoutfs.archive.volume;

import org.jspecify.annotations.NullMarked;
