package org.scoutfs.mount;

import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeItem;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.client.ServerClient;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.wire.AllocInodes;
import org.scoutfs.fs.FsCluster;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.item.Forest;

/** The file system's questions to the server, over the mount's client. */
final class ClusterAccess implements FsCluster {
    private final ServerClient client;
    private final CommittedState committed;
    private final Runnable beforeStatfs;
    private final SuperBlockFile superBlock;
    private final Runnable hurryMerge;
    private final BtreeReader trees;
    private final Forest forest;

    /**
     * @param beforeStatfs is run before each statfs: test events of the reference hang on it
     * @param hurryMerge makes the mount ask for merge work at once
     */
    ClusterAccess(
            ServerClient client,
            CommittedState committed,
            SuperBlockFile superBlock,
            BtreeReader trees,
            Forest forest,
            Runnable beforeStatfs,
            Runnable hurryMerge) {
        this.superBlock = superBlock;
        this.hurryMerge = hurryMerge;
        this.beforeStatfs = beforeStatfs;
        this.client = client;
        this.committed = committed;
        this.trees = trees;
        this.forest = forest;
    }

    @Override
    public InoRange allocateInodes(long count) throws FsException {
        AllocInodes numbers = client.allocInodes(count);
        return new InoRange(numbers.ino(), numbers.nr());
    }

    @Override
    public long[] openInodeMap(long group) throws FsException {
        return client.openInoMap(group).bits();
    }

    @Override
    public long[] announceGrowth(long ino, long sizeBytes) throws FsException {
        return client.announceGrowth(ino, sizeBytes);
    }

    @Override
    public StatfsResult statfs() throws FsException {
        beforeStatfs.run();
        return SpaceFigures.of(committed.statfs());
    }

    @Override
    public long totalDataBlocks() throws FsException {
        return committed.statfs().totalDataBlocks();
    }

    @Override
    public long nextCommittedOrphan(long ino) throws FsException {
        BtreeItem item = trees.next(committed.getRoots().fsRoot(), Keys.orphan(ino));
        return item == null ? 0 : orphan(item.key());
    }

    /**
     * The inode of an orphan item; 0 for another item. One behind the last orphan item may have any number, also one
     * that was asked for before.
     */
    static long orphan(Key key) {
        return key.compareTo(Keys.orphan(-1L)) <= 0 ? key.second() : 0;
    }

    @Override
    public int mounts() throws FsException {
        int[] count = {0};
        trees.forEach(
                superBlock.read().mountedClients(), Key.ZERO, Key.MAX, (key, seq, flags, block, offset, length) -> {
                    count[0]++;
                    return true;
                });
        return count[0];
    }

    @Override
    public long lastStableSeq() throws FsException {
        return client.getLastSeq();
    }

    @Override
    public @Nullable Key nextCommittedKey(Key key) throws FsException {
        return forest.nextHint(key);
    }

    /** The tree of merges is empty but while there is one, or something to free after one. */
    @Override
    public boolean hurryMerge() throws FsException {
        if (superBlock.read().logMerge().isEmpty()) {
            return false;
        }
        hurryMerge.run();
        return true;
    }

    @Override
    public void resizeDevices(long metaBlocks, long dataBlocks) throws FsException {
        client.resizeDevices(metaBlocks, dataBlocks);
    }
}
