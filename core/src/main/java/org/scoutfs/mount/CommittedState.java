package org.scoutfs.mount;

import org.scoutfs.alloc.AllocDetail;
import org.scoutfs.block.StaleCheck;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.client.RootsService;
import org.scoutfs.client.ServerClient;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.StaleException;
import org.scoutfs.format.Keys;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.wire.Roots;
import org.scoutfs.format.wire.StatfsReply;

/**
 * What the last commit of the cluster has left. The leader is asked; if it does not answer soon, the super block on the
 * metadata device is, which is what the leader answers from. So nobody waits for a leader only to read: readers may
 * have mutexes, or a transaction, that others wait for, and umount(8) asks for the space of a file system before it
 * takes it away.
 */
final class CommittedState implements RootsService {
    /** A leader that is well answers in less than a millisecond, unless its device is busy. */
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    private final ServerClient client;
    private final SuperBlockFile superBlocks;
    private final BtreeReader trees;
    private final AllocDetail space;

    CommittedState(ServerClient client, SuperBlockFile superBlocks, BtreeReader trees) {
        this.client = client;
        this.superBlocks = superBlocks;
        this.trees = trees;
        this.space = new AllocDetail(trees);
    }

    @Override
    public Roots getRoots() throws FsException {
        try {
            return client.getRoots(TIMEOUT_NANOS);
        } catch (FsException e) {
            requireLate(e);
            SuperBlock committed = superBlocks.read();
            return new Roots(committed.fsRoot(), committed.logsRoot(), committed.srchRoot());
        }
    }

    /** Space and inodes of the volume. */
    StatfsReply statfs() throws FsException {
        try {
            return client.statfs(TIMEOUT_NANOS);
        } catch (FsException e) {
            requireLate(e);
            return statfsFromDevice();
        }
    }

    private static void requireLate(FsException e) throws FsException {
        if (e.errno() != Errno.ETIMEDOUT) {
            throw e;
        }
    }

    private StatfsReply statfsFromDevice() throws FsException {
        StaleCheck check = new StaleCheck();
        while (true) {
            SuperBlock committed = superBlocks.read();
            try {
                AllocDetail.Totals free = space.totals(committed);
                return new StatfsReply(
                        committed.uuid(),
                        free.metaBlocks(),
                        committed.totalMetaBlocks(),
                        free.dataBlocks(),
                        committed.totalDataBlocks(),
                        inodes(committed));
            } catch (StaleException e) {
                check.check(e, committed.logsRoot().ref(), committed.srchRoot().ref());
            }
        }
    }

    private long inodes(SuperBlock committed) throws FsException {
        long[] count = {committed.inodeCount()};
        trees.forEach(
                committed.logsRoot(),
                Keys.logTrees(0, 0),
                Keys.logTrees(-1, -1),
                (key, seq, flags, block, offset, length) -> {
                    count[0] += LogTrees.read(block, offset).inodeCountDelta();
                    return true;
                });
        return count[0];
    }
}
