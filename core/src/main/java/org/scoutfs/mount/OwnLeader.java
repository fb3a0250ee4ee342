package org.scoutfs.mount;

import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.client.LogTreesService;
import org.scoutfs.error.FsException;
import org.scoutfs.format.LogTrees;
import org.scoutfs.server.Server;

/**
 * Where a mount's transactions go: by message to whoever leads; but a commit of the mount that leads itself straight to
 * its server, which works on the thread of the commit. A message and its answer change threads a dozen times, and every
 * fsync waits for them. The server's blocks and the mount's then need one flush.
 */
final class OwnLeader implements LogTreesService {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");

    private final long rid;
    private final LogTreesService leader;
    private final @Nullable Server own;
    private final BlockCache blocks;

    /**
     * @param leader whoever leads, by message
     * @param own null if this mount never leads
     * @param blocks of the mount and of its server
     */
    OwnLeader(long rid, LogTreesService leader, @Nullable Server own, BlockCache blocks) {
        this.rid = rid;
        this.leader = leader;
        this.own = own;
        this.blocks = blocks;
    }

    @Override
    public LogTrees getLogTrees() throws FsException {
        return leader.getLogTrees();
    }

    @Override
    public boolean flushesBlocks() {
        return own != null && own.serves(rid);
    }

    @Override
    public @Nullable LogTrees commitLogTrees(LogTrees trees) throws FsException {
        if (own != null && own.serves(rid)) {
            try {
                return own.commitLogTrees(rid, trees.wantingNext());
            } catch (FsException e) {
                // Perhaps it has just stopped. What was done is not done twice.
                LOG.log(System.Logger.Level.DEBUG, "the commit goes to whoever leads: {0}", e.getMessage());
            }
        }
        // What was written for the own server to flush.
        blocks.writeAll();
        return leader.commitLogTrees(trees);
    }

    @Override
    public void flushForLeader() throws FsException {
        leader.flushForLeader();
    }
}
