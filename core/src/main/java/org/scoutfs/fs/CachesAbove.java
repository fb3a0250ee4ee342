package org.scoutfs.fs;

import org.scoutfs.format.wire.OpenInoMap;

/**
 * Whoever caches names, attributes and pages above this mount, which are valid only while it holds the cluster lock of
 * their group of inodes. What it does when that lock goes are three of the steps of
 * {@code org.scoutfs.lock.LockHandover}.
 */
public interface CachesAbove {
    /** As {@link org.scoutfs.lock.LockInvalidator#expire}, for the group that begins with this inode. */
    default void expire(long firstIno) {}

    /**
     * The lock of the inodes {@code firstIno..lastIno} is being given up. Called on the invalidation thread after new
     * users of the lock are kept out, but for {@code getattr}, {@code read}, {@code writeMapped} and a {@code setattr}
     * of the size; must not return before everything written through shared mappings has arrived and nothing can be
     * stored in them any more. What it finds cached it drops; what those that still got in bring in meanwhile is
     * dropped in {@link #revoked}.
     *
     * @param keepReadable true if the lock stays readable (write to read): clean caches may stay, dirty mapped pages
     *     must be written
     */
    void revoke(long firstIno, long lastIno, boolean keepReadable);

    /**
     * Nobody uses that lock any more, and no other mount has it yet; must not return before no stale state can be seen.
     * Called once for each {@link #revoke}.
     */
    void revoked(long firstIno, long lastIno, boolean keepReadable);

    /**
     * Another mount has made a file longer, and its program waits until this returns. That mount has the lock, so this
     * must not ask for it.
     *
     * @return the files of the same group whose growth is of interest here, in the form of
     *     {@link FsCluster#openInodeMap}. A file that is not among them has to take the lock to become so
     */
    default long[] grown(long ino, long sizeBytes) {
        return new long[OpenInoMap.WORDS];
    }
}
