package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Reason;
import org.scoutfs.fs.Modes;

/**
 * One mount command at a time for a block device. As the kernel has one super block for a device, the second command is
 * to find what the first one has mounted, as when an init system mounts two lines of fstab at once. Ends with the
 * process at the latest.
 */
final class DeviceTurn implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DeviceTurn.class.getName());
    private static final Path RUN = Path.of("/run");

    private final @Nullable FileChannel lock;

    private DeviceTurn(@Nullable FileChannel lock) {
        this.lock = lock;
    }

    /** Waits for it. Neither a regular file nor a process that may not write below {@code /run} needs one. */
    static DeviceTurn await(Path device) {
        if (!isBlockDevice(device)) {
            return new DeviceTurn(null);
        }
        try {
            long number = (Long) Files.getAttribute(device, "unix:rdev");
            FileChannel channel = openPrivate(RUN.resolve("scoutfs-mount-" + Long.toHexString(number) + ".lock"));
            // Closing the channel gives it back.
            channel.lock();
            return new DeviceTurn(channel);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "mounts without waiting for others: {0}", Reason.of(e));
            return new DeviceTurn(null);
        }
    }

    /** A user who can read the file can lock it, and so keep root from mounting. */
    static FileChannel openPrivate(Path file) throws IOException {
        Set<PosixFilePermission> owner = PosixFilePermissions.fromString("rw-------");
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(owner));
    }

    static boolean isBlockDevice(Path device) {
        try {
            return ((Integer) Files.getAttribute(device, "unix:mode") & Modes.S_IFMT) == Modes.S_IFBLK;
        } catch (IOException e) {
            // The daemon will say what is wrong with it.
            return false;
        }
    }

    @Override
    public void close() {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException e) {
                LOG.log(System.Logger.Level.DEBUG, "the turn ends with this process: {0}", Reason.of(e));
            }
        }
    }
}
