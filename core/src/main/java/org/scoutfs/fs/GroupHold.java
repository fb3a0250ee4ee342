package org.scoutfs.fs;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Types;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.lock.LockRange;
import org.scoutfs.trans.Transactions;

/**
 * What one thread holds while it writes many inodes of one lock group after the other: the group's lock, and for some
 * hundred kilobytes of items at a time the locks of the inode indexes and the transaction, in the order of
 * spec/cluster/locks.md#order-of-taking-locks.
 *
 * <p>Each request may give up the hold for a moment, and with it {@link #seq}.
 */
final class GroupHold implements AutoCloseable {
    /** Of items in one hold: little beside what a transaction has blocks for, much beside what a hold costs. */
    private static final int ITEMS_BYTES = 256 << 10;

    /**
     * Dirty items stay in memory until they are committed, and take up to ten times their size. A commit begins at half
     * of this, and the writer waits for it here.
     */
    private static final long MAX_DIRTY_BYTES = 10 << 20;

    private final FsContext fs;
    private @Nullable ClusterLock group;
    private long groupNr;

    /** Locks of totals and of the xattr index are kept from the first attribute on that needs them. */
    private boolean withTotals;

    private boolean withIndex;
    private @Nullable ClusterLock totals;
    private @Nullable ClusterLock index;
    private @Nullable ClusterLock metaSeqs;
    private @Nullable ClusterLock dataSeqs;
    private boolean held;
    private long seq;
    private int bytes;

    GroupHold(FsContext fs) {
        this.fs = fs;
    }

    /** The lock of an inode's group, under a hold. */
    ClusterLock at(long ino) throws FsException {
        ClusterLock present = group;
        long nr = ino >>> VolumeLayout.LOCK_GROUP_SHIFT;
        if (present == null || nr != groupNr) {
            close();
            present = fs.locks().lockInode(ino, LockMode.WRITE);
            group = present;
            groupNr = nr;
        }
        if (bytes >= ITEMS_BYTES) {
            release();
        }
        if (!held) {
            hold();
        }
        return present;
    }

    /** The lock of all totals or of the xattr index, after {@link #at}. */
    ClusterLock zone(LockRange range) throws FsException {
        boolean isIndex = range.equals(LockRange.indx());
        ClusterLock present = isIndex ? index : totals;
        if (present == null) {
            release();
            withIndex |= isIndex;
            withTotals |= !isIndex;
            hold();
            present = isIndex ? index : totals;
        }
        return taken(present);
    }

    /** So many bytes of items are dirty under this hold. */
    void wrote(int more) {
        bytes += more;
    }

    /** Of the transaction that is held. */
    long seq() {
        return seq;
    }

    /** The lock of the index entries of {@link #seq}: of contents, or of all changes. */
    ClusterLock seqs(boolean data) {
        return taken(data ? dataSeqs : metaSeqs);
    }

    private static ClusterLock taken(@Nullable ClusterLock lock) {
        if (lock == null) {
            throw new IllegalStateException("nothing is held");
        }
        return lock;
    }

    private void hold() throws FsException {
        Transactions transactions = fs.transactions();
        long dirty = fs.items().dirtyBytes();
        if (dirty >= MAX_DIRTY_BYTES) {
            transactions.sync();
        } else if (dirty >= MAX_DIRTY_BYTES / 2) {
            transactions.requestCommit();
        }
        while (!held) {
            long sampled = transactions.transSeq();
            totals = withTotals ? fs.locks().lock(LockRange.totl(), LockMode.WRITE_ONLY) : null;
            index = withIndex ? fs.locks().lock(LockRange.indx(), LockMode.WRITE_ONLY) : null;
            metaSeqs = fs.locks().lockIndex(Types.META_SEQ, sampled, LockMode.WRITE_ONLY);
            dataSeqs = fs.locks().lockIndex(Types.DATA_SEQ, sampled, LockMode.WRITE_ONLY);
            transactions.hold(true);
            held = true;
            seq = sampled;
            if (transactions.transSeq() != sampled) {
                release();
            }
        }
    }

    /** Gives back all but the group's lock. */
    void release() {
        if (held) {
            held = false;
            fs.transactions().release();
        }
        bytes = 0;
        dataSeqs = unlock(dataSeqs, LockMode.WRITE_ONLY);
        metaSeqs = unlock(metaSeqs, LockMode.WRITE_ONLY);
        index = unlock(index, LockMode.WRITE_ONLY);
        totals = unlock(totals, LockMode.WRITE_ONLY);
    }

    private static @Nullable ClusterLock unlock(@Nullable ClusterLock lock, LockMode mode) {
        if (lock != null) {
            lock.unlock(mode);
        }
        return null;
    }

    /** Gives everything back. */
    @Override
    public void close() {
        release();
        group = unlock(group, LockMode.WRITE);
    }
}
