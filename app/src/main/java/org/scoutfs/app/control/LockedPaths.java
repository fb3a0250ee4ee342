package org.scoutfs.app.control;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Finds paths of inodes that a user may see: each directory on the way lets the user search, and each name is in a
 * directory that the user may read, or names something of the user's own. Takes cluster locks. One thread.
 */
final class LockedPaths {
    /** Of access(2). */
    private static final int X_OK = 1;

    private static final int R_OK = 4;

    private static final int MAX_LINKS = 16;
    private static final int MAX_LENGTH = 4096;
    private static final int MAX_DEPTH = 256;
    private static final int MAX_CACHED = 256;

    private final Vfs vfs;
    private final Credentials who;
    private final Map<Long, String> directories = new HashMap<>();

    /** @param who not checked by the kernel */
    LockedPaths(Vfs vfs, Credentials who) {
        this.vfs = vfs;
        this.who = who;
    }

    /** As {@link ClusterLocks#paths} has it; null if it cannot be found. */
    @Nullable
    String of(long ino) {
        try {
            return ino == Vfs.ROOT_INO ? "/" : path(ino, 0);
        } catch (FsException e) {
            return null;
        }
    }

    private String path(long ino, int depth) throws FsException {
        String found = ClusterLocks.UNLINKED;
        for (ReferringEntry link :
                vfs.archiveQueries().referringEntries(SimpleCredentials.root(), ino, 0, 0, MAX_LINKS)) {
            found = ClusterLocks.HIDDEN;
            String above = directory(link.dirIno(), depth + 1);
            if (isPath(above)
                    && may(link.dirIno(), X_OK)
                    && (may(link.dirIno(), R_OK) || vfs.getattr(ino).uid() == who.uid())) {
                if (above.length() + link.name().length >= MAX_LENGTH) {
                    throw new FsException(Errno.ENAMETOOLONG);
                }
                return above + "/" + NameText.decode(link.name());
            }
        }
        return found;
    }

    /** Empty for the root. */
    private String directory(long ino, int depth) throws FsException {
        String path = ino == Vfs.ROOT_INO ? "" : directories.get(ino);
        if (path == null) {
            if (depth > MAX_DEPTH) {
                throw new FsException(Errno.ENAMETOOLONG);
            }
            path = path(ino, depth);
            if (directories.size() >= MAX_CACHED) {
                directories.clear();
            }
            directories.put(ino, path);
        }
        return path;
    }

    private static boolean isPath(String text) {
        return text.isEmpty() || text.startsWith("/");
    }

    private boolean may(long directory, int mask) throws FsException {
        try {
            if (!who.capable(Capability.DAC_READ_SEARCH)) {
                vfs.access(who, directory, mask);
            }
            return true;
        } catch (FsException e) {
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
            return false;
        }
    }
}
