/**
 * The archive's access to a mounted volume, which addresses files by inode number.
 * {@link org.scoutfs.archive.volume.MountedVolume} uses the ioctls of spec/interfaces/ioctls.md, so it also works on a
 * mount of the kernel module. {@link org.scoutfs.archive.volume.EmbeddedVolume} is a mount within this process.
 */
@NullMarked
package org.scoutfs.archive.volume;

import org.jspecify.annotations.NullMarked;
