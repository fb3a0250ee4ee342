package org.scoutfs.client;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.LogTrees;

/** Where a mount's transactions come from and go to. Both calls wait for the server, for as long as it takes. */
public interface LogTreesService {
    /**
     * Opens the next transaction, or returns the open one again.
     *
     * @throws FsException what went wrong on the server; asking again is right. ECONNABORTED or ENOLINK when forced
     *     down
     */
    LogTrees getLogTrees() throws FsException;

    /**
     * Whether {@link #commitLogTrees} writes blocks that were left to it, and flushes them before anything stable
     * refers to them.
     */
    default boolean flushesBlocks() {
        return false;
    }

    /**
     * Commits the open transaction, all of whose blocks are stable, or left to the cache if {@link #flushesBlocks} has
     * said so. On return it is part of the super block, which is stable after {@link #flushForLeader}.
     *
     * @return the next transaction if it was opened in the same step; null: ask for it
     * @throws FsException as {@link #getLogTrees}; the commit may have happened nevertheless, and sending it again is
     *     right
     */
    @Nullable
    LogTrees commitLogTrees(LogTrees trees) throws FsException;

    /**
     * Flushes the metadata device if the leader does not. The kernel module answers while its super block may still be
     * in the cache of the storage.
     *
     * @throws FsException EIO, and calling again is right; ENOLINK when forced down
     */
    default void flushForLeader() throws FsException {}
}
