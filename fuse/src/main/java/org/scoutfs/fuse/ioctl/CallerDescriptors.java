package org.scoutfs.fuse.ioctl;

import java.util.List;
import org.scoutfs.error.FsException;

/** Descriptors of whoever waits for the answer to an ioctl. */
@FunctionalInterface
public interface CallerDescriptors {
    /**
     * Inode number behind a descriptor; EBADF if there is none or it is one of O_PATH, EXDEV if it is not of this file
     * system.
     */
    long ino(long descriptor) throws FsException;

    /**
     * EROFS if the place through which somebody has opened this inode is read-only: the kernel lets every ioctl pass.
     * EBADF if the descriptor does not lead to it.
     */
    default void checkWritable(long descriptor, long ino) throws FsException {}

    /**
     * Where something is mounted within the place through which this inode was opened, as paths from the root of the
     * volume. EBADF if the descriptor does not lead to it.
     */
    default List<String> mountPoints(long descriptor, long ino) throws FsException {
        return List.of();
    }

    /**
     * Whether the caller has this inode open through a place that is not read-only, for ioctls that do not name their
     * own descriptor. True if its descriptors cannot be seen.
     */
    default boolean hasWritable(long ino) {
        return true;
    }
}
