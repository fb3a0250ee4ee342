package org.scoutfs.app.control;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.scoutfs.common.mounts.DeadMounts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.error.Errno;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * The directory on which a control tree is mounted. Its daemon keeps it locked as long as it lives. Whoever is in
 * another mount namespace finds an empty directory there, and in another pid namespace no process of that number; but
 * the lock says the same everywhere. The sticky bit marks directories that are locked: one without it is still being
 * made, and is left alone.
 */
final class RunDirectory implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RunDirectory.class.getName());
    private static final int LOCKED_MODE = 01755;
    private static final int STICKY = 01000;
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final CFunction FLOCK = CFunction.ofInt("flock");

    private final Path path;
    private final int fd;

    private RunDirectory(Path path, int fd) {
        this.path = path;
        this.fd = fd;
    }

    /** Makes one that lives until it is closed or this process ends. */
    static RunDirectory make(Path path) throws IOException {
        Files.createDirectories(path);
        int fd = lock(path);
        if (fd < 0) {
            throw new FileSystemException(
                    path.toString(), null, "cannot be locked: " + Errno.of(-fd).text());
        }
        // not before: until then nobody takes it away
        Files.setAttribute(path, "unix:mode", LOCKED_MODE);
        return new RunDirectory(path, fd);
    }

    /** Nothing is mounted on it any more. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.INFO, "{0} is left behind: {1}", path, Reason.of(e));
        }
        Descriptors.close(fd);
    }

    @Override
    public String toString() {
        return path.toString();
    }

    /** What daemons have left that died without a word: dead mounts, and the directories below them. Never fails. */
    static void removeStale(Path run) {
        DeadMounts.clean(
                run, directory -> LOG.log(System.Logger.Level.INFO, "removing {0}: its daemon is dead", directory));
        try {
            MountTable table = MountTable.read();
            for (Path directory : MountReader.directories(run)) {
                if (table.at(directory) == null) {
                    removeUnlocked(directory);
                }
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.INFO, "something may be left in {0}: {1}", run, Reason.of(e));
        }
    }

    /** Nothing is mounted there in this namespace. */
    private static void removeUnlocked(Path directory) throws IOException {
        try {
            Object mode = Files.getAttribute(directory, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            int fd = ((Integer) mode & STICKY) == 0 ? -1 : lock(directory);
            if (fd >= 0) {
                new RunDirectory(directory, fd).close();
            }
        } catch (NoSuchFileException e) {
            // its mount has just ended
            return;
        }
    }

    /** A descriptor, or a negated errno: EAGAIN if somebody else has locked it. */
    private static int lock(Path directory) {
        int fd = Descriptors.open(NameText.of(directory), OpenFlags.O_CLOEXEC);
        int result = fd < 0 ? fd : (int) FLOCK.call(fd, LOCK_EX | LOCK_NB);
        if (fd >= 0 && result < 0) {
            Descriptors.close(fd);
        }
        return result < 0 ? result : fd;
    }
}
