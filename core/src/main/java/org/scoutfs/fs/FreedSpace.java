package org.scoutfs.fs;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.scoutfs.alloc.DataAllocator;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Types;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.HostClock;
import org.scoutfs.lock.LockRange;
import org.scoutfs.trans.Transactions;

/**
 * Looks for freed space before anybody is told that there is none.
 *
 * <p>What is freed can be used again after a commit, when the server has it and gives it out with the next transaction;
 * of metadata most is free only when the log trees with the deletions were merged. So on a volume that seems full there
 * may be space in files whose deletion is under way, in the open transactions of this mount and of others, in orphans
 * that nobody deleted yet, and in log trees.
 *
 * <p>An operation that fails with ENOSPC has changed nothing that it must not do again, and holds nothing when it comes
 * here.
 */
public final class FreedSpace {
    private static final long NANOS_PER_MS = 1_000_000;
    /** How long callers wait: a merge of many deletions takes seconds. */
    private static final long DATA_LIMIT_NANOS = 5_000 * NANOS_PER_MS;

    private static final long METADATA_LIMIT_NANOS = 15_000 * NANOS_PER_MS;

    /**
     * An operation finds space this often at the most before it gives in to those who are faster. Of what other mounts
     * keep it gets half each time.
     */
    private static final int ATTEMPTS = 24;

    /** The kernel lets go of a removed file a moment after it has answered who removed it. */
    private static final long DELETION_STEP_NANOS = 10 * NANOS_PER_MS;

    private static final int DELETION_STEPS = 10;
    /** Other mounts need this long to open their next transactions, which gives the server what they have freed. */
    private static final long OTHERS_NANOS = 200 * NANOS_PER_MS;

    private static final long MERGE_STEP_NANOS = 50 * NANOS_PER_MS;
    /** What a long merge has freed so far can be used meanwhile. */
    private static final long MERGE_COMMIT_NANOS = 1_000 * NANOS_PER_MS;
    /** One may have begun before the deletions were committed; then they are in the next. */
    private static final int MERGES = 2;

    private final FsContext fs;
    private final Transactions transactions;
    private final HostClock clock;
    private final OrphanScan orphans;
    private final LongSupplier reservedBlocks;
    private final Counter unlinked;
    private final Counter deleted;
    private final Counter freedData;
    private final Counter searches;
    private final Counter successes;
    private final AtomicLong freedBeforeMapped = new AtomicLong(-1);
    private final SpaceSearch data;
    private final SpaceSearch metadata;
    private volatile boolean stopped;

    /** What can be missing. */
    private enum Shortage {
        NONE,
        DATA,
        METADATA
    }

    /** @param reservedBlocks how many data blocks count as none */
    FreedSpace(FsContext fs, OrphanScan orphans, LongSupplier reservedBlocks) {
        this.fs = fs;
        this.reservedBlocks = reservedBlocks;
        this.transactions = fs.transactions();
        this.clock = fs.host().clock();
        this.orphans = orphans;
        this.unlinked = fs.counters().get("inode_unlinked");
        this.deleted = fs.counters().get("inode_deleted");
        this.freedData = fs.counters().get("alloc_free_data");
        this.searches = fs.counters().get("space_missed");
        this.successes = fs.counters().get("space_found");
        this.data =
                new SpaceSearch(fs.host(), "data", this::frees, this::findData, DATA_LIMIT_NANOS, this::writersFail);
        this.metadata = new SpaceSearch(
                fs.host(), "metadata", this::frees, this::findMetadata, METADATA_LIMIT_NANOS, () -> true);
    }

    /** What needs space. */
    @FunctionalInterface
    public interface Operation<T> {
        T run() throws FsException;
    }

    /** Does an operation, and does it again if there was no space but is some now. */
    public <T> T with(Operation<T> operation) throws FsException {
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.run();
            } catch (FsException e) {
                search(e, attempt);
            }
        }
    }

    /**
     * Returns if an operation that failed is to be done again.
     *
     * @param attempt how often it has failed
     * @throws FsException the failure if there is no space, or if space is not what it misses
     */
    public void search(FsException failure, int attempt) throws FsException {
        if (failure.errno() != Errno.ENOSPC
                || attempt > ATTEMPTS
                || fs.options().readOnly()) {
            throw failure;
        }
        searches.increment();
        boolean found = switch (shortage()) {
            // A commit may have brought some since; or it is numbers or names that are used up.
            case NONE -> attempt == 1;
            case DATA -> data.search();
            case METADATA -> metadata.search();
        };
        if (!found) {
            throw failure;
        }
        successes.increment();
    }

    /**
     * As {@link #search}, for what others may wait for while they give up locks: it waits for nobody but this mount's
     * next transaction, and only if something was freed here.
     */
    public void searchHere(FsException failure) throws FsException {
        long freed = frees();
        if (failure.errno() != Errno.ENOSPC || freedBeforeMapped.getAndSet(freed) == freed) {
            throw failure;
        }
        transactions.renew();
    }

    /** Whether a write would find no data block, as far as this mount has looked. */
    public boolean isDataFull() {
        return shortage() == Shortage.DATA && data.isInVain() && writersFail();
    }

    /** While blocks are reserved, writers wait for an archive agent, and only staging searches in vain. */
    private boolean writersFail() {
        return reservedBlocks.getAsLong() == 0 || fs.counters().troubles().now().containsKey(Trouble.NO_SPACE);
    }

    /** Whether everything that needs more metadata fails. */
    public boolean isMetadataFull() {
        return transactions.isMetaLow();
    }

    /** Ends searches at their next step and waits for them. */
    void stop() {
        stopped = true;
        data.stop();
        metadata.stop();
    }

    private Shortage shortage() {
        if (transactions.isMetaLow()) {
            return Shortage.METADATA;
        }
        DataAllocator blocks = transactions.logTree().dataAllocator();
        return blocks.isLow() && blocks.availableBlocks() <= reservedBlocks.getAsLong() ? Shortage.DATA : Shortage.NONE;
    }

    private long frees() {
        return unlinked.get() + deleted.get() + freedData.get();
    }

    private boolean findData() throws FsException, InterruptedException {
        awaitDeletions();
        if (commitFinds(Shortage.DATA)) {
            return true;
        }
        makeOthersCommit();
        if (commitFinds(Shortage.DATA)) {
            return true;
        }
        orphans.pass();
        clock.sleep(OTHERS_NANOS);
        return commitFinds(Shortage.DATA);
    }

    private boolean findMetadata() throws FsException, InterruptedException {
        awaitDeletions();
        if (commitFinds(Shortage.METADATA)) {
            return true;
        }
        if (orphans.pass() > 0 && commitFinds(Shortage.METADATA)) {
            return true;
        }
        long deadline = clock.nanoTime() + METADATA_LIMIT_NANOS;
        for (int merges = 0; merges < MERGES && !stopped && clock.nanoTime() - deadline < 0; merges++) {
            if (awaitMerge(deadline) || commitFinds(Shortage.METADATA)) {
                return true;
            }
        }
        return false;
    }

    /** Returns when no merge is under way, or true when there is enough. */
    private boolean awaitMerge(long deadline) throws FsException, InterruptedException {
        long commitAt = clock.nanoTime() + MERGE_COMMIT_NANOS;
        while (!stopped && fs.cluster().hurryMerge() && clock.nanoTime() - deadline < 0) {
            clock.sleep(MERGE_STEP_NANOS);
            if (clock.nanoTime() - commitAt >= 0) {
                if (commitFinds(Shortage.METADATA)) {
                    return true;
                }
                commitAt = clock.nanoTime() + MERGE_COMMIT_NANOS;
            }
        }
        return false;
    }

    /** The next transaction has what the server can give then. */
    private boolean commitFinds(Shortage missing) throws FsException {
        transactions.renew();
        return shortage() != missing;
    }

    /** Returns when all removed files are deleted, or none was for a while: somebody may have one open. */
    private void awaitDeletions() throws InterruptedException {
        long before = deleted.get();
        long deadline = clock.nanoTime() + DATA_LIMIT_NANOS / 2;
        for (int steps = 0; steps < DELETION_STEPS && deleted.get() < unlinked.get(); steps++) {
            if (stopped || clock.nanoTime() - deadline >= 0) {
                return;
            }
            clock.sleep(DELETION_STEP_NANOS);
            if (deleted.get() != before) {
                before = deleted.get();
                steps = 0;
            }
        }
    }

    /**
     * Who has removed files in its open transaction uses the lock of all orphans, who has changed others that of the
     * newest changes; both commit before they let anybody read there. No other message asks this of a mount, whoever
     * leads.
     */
    private void makeOthersCommit() throws FsException {
        fs.locks().lock(LockRange.orphans(), LockMode.READ).unlock(LockMode.READ);
        fs.locks()
                .lockIndex(Types.META_SEQ, transactions.transSeq(), LockMode.READ)
                .unlock(LockMode.READ);
    }
}
