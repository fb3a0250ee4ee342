package org.scoutfs.quorum;

import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.QuorumConfig;

/** What a predecessor of this mount has left in its quorum slot (spec/fuse/restarts.md#the-same-identity). */
final class Predecessor {
    private Predecessor() {}

    /**
     * Records the stop of its server, so that no leader has the mount fenced. Its process has ended.
     *
     * @return whether it led
     * @throws FsException ESTALE if the cluster has gone on without the mount
     */
    static boolean stop(QuorumBlockFile blocks, QuorumConfig config, int slot, long rid, OwnQuorumBlock own)
            throws FsException {
        QuorumBlock block = blocks.read(slot);
        if (block.event(QuorumBlockEvent.BEGIN).rid() != rid) {
            throw new FsException(Errno.ESTALE, "another mount has taken quorum slot " + slot);
        }
        QuorumBlock.Event elected = block.event(QuorumBlockEvent.ELECT);
        if (elected.rid() != rid
                || !isLater(elected.term(), block.event(QuorumBlockEvent.STOP).term())) {
            return false;
        }
        for (int other = 0; other < QuorumConfig.SLOTS; other++) {
            if (config.isPresent(other)
                    && isLater(blocks.read(other).event(QuorumBlockEvent.ELECT).term(), elected.term())) {
                throw new FsException(
                        Errno.ESTALE, "quorum slot " + other + " was elected in its place, and has it fenced");
            }
        }
        own.write(QuorumBlockEvent.STOP, elected.term());
        return true;
    }

    private static boolean isLater(long term, long other) {
        return Long.compareUnsigned(term, other) > 0;
    }
}
