package org.scoutfs.app.bulk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * The attribute on a directory whose undelete is incomplete. It holds the time of the state that is being restored.
 * Without it, a repeated run would pick the latest state, which soon has the partly restored directory.
 */
public final class UnfinishedMark {
    static final String NAME = "user.scoutfs.undelete";

    private static final int OWNER_READ_WRITE = 0600;

    private UnfinishedMark() {}

    static Xattr of(long seconds) {
        return new Xattr(NameText.encode(NAME), NameText.encode(Long.toString(seconds)));
    }

    private static IoctlFile open(Path directory) throws FsException {
        return IoctlFile.open(
                NameText.of(directory), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY | OpenFlags.O_NOFOLLOW);
    }

    /** Returns the time of the state from which an earlier run began to fill a directory; null if there is none. */
    public static @Nullable Long read(Path target) {
        try (IoctlFile directory = open(target)) {
            String seconds = FileCalls.getXattr(directory, NAME);
            return seconds != null && seconds.matches("\\d{1,12}") ? Long.valueOf(seconds) : null;
        } catch (FsException e) {
            return null;
        }
    }

    /**
     * Removes the mark from a directory that is complete.
     *
     * @param made whether this run has created the directory
     */
    public static void remove(Path target, boolean made) {
        try {
            if ((made || read(target) != null) && !tryRemove(target)) {
                // Even the owner needs read and write permission to remove the attribute.
                int mode = (Integer) Files.getAttribute(target, "unix:mode") & Modes.PERMISSIONS;
                Files.setAttribute(target, "unix:mode", mode | OWNER_READ_WRITE);
                try {
                    tryRemove(target);
                } finally {
                    Files.setAttribute(target, "unix:mode", mode);
                }
            }
        } catch (FsException | IOException e) {
            // The failure is ignored: the directory could not be created, or belongs to another user. If the attribute
            // stays, a later run needs --at to get a later state.
        }
    }

    /** Removes the mark. Returns false if the directory's mode forbids that. */
    private static boolean tryRemove(Path target) throws FsException {
        try (IoctlFile directory = open(target)) {
            FileCalls.removeXattr(directory, NAME);
            return true;
        } catch (FsException e) {
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
            return false;
        }
    }
}
