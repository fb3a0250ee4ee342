package org.scoutfs.fuse.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.scoutfs.device.DeviceNumber;

/**
 * What the kernel has of one mounted file system, wherever it is seen. When it is gone another file system may get its
 * device number at once, so a number alone says nothing about a mount of a moment ago.
 *
 * @param device its number
 * @param inode of its control file, which no other connection has; 0 if the kernel does not show connections to this
 *     user
 */
public record FuseConnection(DeviceNumber device, long inode) {
    static final Path ALL = Path.of("/sys/fs/fuse/connections");

    /** Of a file system that is mounted now. */
    public static FuseConnection of(MountTable.Entry entry) {
        return of(ALL, entry.number());
    }

    static FuseConnection of(Path all, DeviceNumber device) {
        try {
            return new FuseConnection(device, inode(all, device));
        } catch (IOException e) {
            // not mounted, or not for this user
            return new FuseConnection(device, 0);
        }
    }

    private static long inode(Path all, DeviceNumber device) throws IOException {
        Path abort = all.resolve(Long.toString(MountTable.connection(device))).resolve("abort");
        return (Long) Files.getAttribute(abort, "unix:ino");
    }

    /** Whether the number still means this one, as far as can be known. */
    public boolean isThere() {
        return isThere(ALL);
    }

    boolean isThere(Path all) {
        try {
            return inode == 0 || inode(all, device) == inode;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
