package org.scoutfs.trans;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.client.LogTreesService;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.Host;
import org.scoutfs.lock.LockTransactions;

/**
 * The one open transaction of a mount, spec/engine/transactions.md#client-transactions. All changes of items, data
 * allocation and srch files are made under a hold; a commit waits for holders to leave, writes everything and opens the
 * next transaction.
 *
 * <p>Holders are counted in one word together with a bit that says that a commit wants to begin: entering is the
 * hottest path of the file system. Once the bit is set, nobody new gets in until the next transaction is open; threads
 * that hold already may nest. Safe for all threads.
 */
public final class Transactions implements LockTransactions {
    /** A commit waits for holders to leave, or runs. Below it: the number of holding threads. */
    private static final int PENDING = 1 << 30;

    /** Data trees, list blocks and bloom bits use blocks without dirty items: that many must be left for them. */
    private static final int LOW_BLOCKS = 16;

    /**
     * A commit begins when the dirty items may take 1/3 of the blocks: the rest is for holders who go on while it works
     * ahead.
     */
    private static final int BEGIN_PART = 3;

    private static final int MAX_RESERVE_PIECES = 1_000_000;

    private final AtomicLong reservePieces = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();
    private final ThreadLocal<Hold> holds = ThreadLocal.withInitial(Hold::new);
    private final LogTreeWriter logTree;
    private final CommitPhases phases;
    private final QuietCommit quiet;
    private final CommitLoop commits;

    private final Counter holdWaits;
    private final Counter dirtyMetaFull;
    private final Counter metaAllocLow;
    private final Counter dataAllocLow;
    private final Counter fsyncs;
    private final Counter syncFss;

    private volatile @Nullable DirtyItems items;
    private volatile long transSeq;

    /**
     * @param server where transactions come from
     * @param totalDataBlocks of the data device as the super block has it, 4 KiB blocks; may grow
     */
    public Transactions(
            LogTreesService server,
            BlockCache blocks,
            LongSupplier totalDataBlocks,
            Host host,
            Counters counters,
            Triggers triggers) {
        this.logTree = new LogTreeWriter(blocks, totalDataBlocks, counters);
        this.phases = new CommitPhases(this, host.clock(), counters);
        this.quiet = new QuietCommit(this, phases, host.clock(), counters, triggers);
        this.commits = new CommitLoop(this, phases, quiet, logTree, server, host, counters, triggers);
        this.holdWaits = counters.get("trans_hold_wait");
        this.dirtyMetaFull = counters.get("trans_commit_dirty_meta_full");
        this.metaAllocLow = counters.get("trans_commit_meta_alloc_low");
        this.dataAllocLow = counters.get("trans_commit_data_alloc_low");
        this.fsyncs = counters.get("trans_commit_fsync");
        this.syncFss = counters.get("trans_commit_sync_fs");
    }

    /** What commits write. Set once, before {@link #start}. */
    public void setParticipants(DirtyItems dirtyItems, DirtyData dirtyData) {
        items = dirtyItems;
        commits.setParticipants(dirtyItems, dirtyData);
    }

    /**
     * Lets commits come to an end that cannot be made. Changes fail from then on, and those that were not committed are
     * lost. Set before {@link #start}.
     *
     * @param why asked when a commit has failed again: why all others will fail, too; null while there is hope
     */
    public void setHopeless(Supplier<@Nullable String> why) {
        commits.setHopeless(why);
    }

    /** The mount begins to end: a commit that is hopeless is given up at once from now on. */
    public void leaving() {
        commits.leaving();
    }

    /**
     * What the mount could not commit at its end, and why; null if all that was changed is stable. After
     * {@link #close}.
     */
    public @Nullable FsException lost() {
        return commits.lost();
    }

    /**
     * Opens the first transaction, which waits for the server, and starts the commit thread and the commit timer.
     *
     * @throws FsException ENOLINK when forced down; what the server has answered. Then there are none, and nothing can
     *     be changed
     */
    public void start() throws FsException {
        start(_ -> {});
    }

    /** As {@link #start()}. {@code first} is given the seq of that transaction before it can be held or committed. */
    public void start(LongConsumer first) throws FsException {
        commits.start(first);
    }

    /**
     * When the last commit was done, in nanoseconds of the host's clock; before the first one, when the mount's
     * transactions started.
     */
    public long lastCommitNanos() {
        return commits.lastCommitNanos();
    }

    /** Seq of the open transaction; 0 before the first one. */
    @Override
    public long transSeq() {
        return transSeq;
    }

    /**
     * Enters the open transaction; nests. May wait for a commit, so no local lock that the commit path needs may be
     * held. After it, {@link #transSeq} does not change until the matching {@link #release}.
     *
     * @param allocating whether the caller will use more metadata space; deletes and truncates do not
     * @return this thread's hold, for try-with-resources
     * @throws FsException ENOSPC if allocating and the volume is low on metadata space; ENOLINK when forced down or not
     *     started
     */
    public Hold hold(boolean allocating) throws FsException {
        Hold mine = holds.get();
        if (mine.isHeld()) {
            mine.enter(this);
            return mine;
        }
        for (; ; ) {
            long seq = transSeq;
            if (enter(mine, allocating)) {
                try {
                    quiet.entered(transSeq);
                } catch (RuntimeException e) {
                    // The next commit would wait for this thread for ever.
                    release(mine);
                    throw e;
                }
                return mine;
            }
            holdWaits.increment();
            CallerThread.beforeBlocking();
            phases.awaitNextTransaction(seq);
        }
    }

    /** As {@link #hold} for a caller who changes nothing, and null instead of waiting for a commit. */
    public @Nullable Hold tryHold(boolean allocating) throws FsException {
        Hold mine = holds.get();
        if (mine.isHeld()) {
            mine.enter(this);
            return mine;
        }
        return enter(mine, allocating) ? mine : null;
    }

    /** Leaves the transaction: once per {@link #hold}. */
    public void release() {
        release(holds.get());
    }

    @Override
    public boolean heldByThisThread() {
        return holds.get().isHeld();
    }

    /**
     * Makes everything that was changed before this call stable on both devices and waits; fsync. Does nothing before
     * the first transaction. Must not be called under a hold.
     *
     * @throws FsException ENOLINK when forced down; a commit has no other error, it is repeated until it succeeds
     */
    public void sync() throws FsException {
        fsyncs.increment();
        if (mayWait()) {
            phases.awaitStable(true);
        }
    }

    /**
     * As {@link #sync}, for the whole file system: on return the server also lists what was changed in the indexes of
     * changes.
     */
    public void syncFs() throws FsException {
        syncFss.increment();
        syncUncounted();
    }

    /**
     * Commits, and returns when the next transaction is open, which has what the server could give then. Not under a
     * hold.
     */
    public void renew() throws FsException {
        syncUncounted();
    }

    /** Whether metadata is so scarce that holds which allocate fail. Any thread. */
    public boolean isMetaLow() {
        return logTree.isMetaLow();
    }

    /**
     * Whether a piece of a recall may hold as if it did not allocate. It adds an extent or so, and the reserve is for
     * deletions: so there are {@value #MAX_RESERVE_PIECES} of them for each time that the metadata device is full.
     */
    public boolean takesReserveForRecall() {
        if (!isMetaLow()) {
            reservePieces.set(0);
            return false;
        }
        return reservePieces.incrementAndGet() <= MAX_RESERVE_PIECES;
    }

    /** Starts a commit and does not wait. Does nothing while unmounting. */
    public void requestCommit() {
        phases.request();
    }

    @Override
    public void commitAndWait(long seq) {
        if (seq == 0 || transSeq != seq) {
            return;
        }
        if (heldByThisThread()) {
            throw new IllegalStateException("giving up a lock under a hold would wait for itself");
        }
        try {
            CallerThread.beforeBlocking();
            phases.awaitStable(false);
        } catch (FsException e) {
            // Only when forced down: nothing of this mount can become stable any more, and its locks are the server's
            // to take.
            System.getLogger("org.scoutfs.trans")
                    .log(System.Logger.Level.DEBUG, "lock given up without commit: {0}", e.getMessage());
        }
    }

    /** The mount's own log tree, allocators and srch file of the open transaction. Usable under a hold only. */
    public LogTreeWriter logTree() {
        return logTree;
    }

    /** Lets nobody in any more, as {@link #forceUnmount}, which is about to be called: those who wait still do. */
    public void refuse() {
        phases.refuse();
    }

    /**
     * Ends everything at once: waiting and later calls fail with ENOLINK. The block cache and the server were told
     * before.
     */
    public void forceUnmount() {
        phases.force();
    }

    /**
     * The last commit of an unmount, then the end of the commit thread. Nobody holds or will hold; the lock client is
     * shut down. After a forced unmount nothing is written.
     */
    public void close() {
        quiet.close();
        commits.close();
    }

    // ---- entering and leaving

    /**
     * Enters unless a commit is under way or must come first, which it starts then.
     *
     * @throws FsException if entering is impossible; the thread does not hold then
     */
    private boolean enter(Hold mine, boolean allocating) throws FsException {
        for (; ; ) {
            int now = holders.get();
            if ((now & PENDING) != 0) {
                phases.checkForced();
                return false;
            }
            if (holders.compareAndSet(now, now + 1)) {
                break;
            }
        }
        mine.enter(this);
        if (phases.isForced()) {
            release(mine);
            phases.checkForced();
        }
        if (transSeq == 0) {
            release(mine);
            throw new FsException(Errno.ENOLINK, "no transaction is open yet");
        }
        if (allocating && logTree.isMetaLow()) {
            release(mine);
            throw new FsException(
                    Errno.ENOSPC, "the metadata device is full: delete files, or enlarge the device and the volume");
        }
        if (commitFirst()) {
            release(mine);
            phases.request();
            phases.checkForced();
            return false;
        }
        return true;
    }

    void release(Hold mine) {
        if (mine.leave() && holders.decrementAndGet() == PENDING) {
            phases.lastHolderLeft();
        }
    }

    /**
     * Whether what is dirty might not fit into the blocks that are left,
     * spec/engine/transactions.md#when-a-commit-starts.
     */
    private boolean commitFirst() {
        DirtyItems dirty = items;
        if (dirty != null) {
            long ranges = dirty.dirtyRanges();
            long bytes = dirty.dirtyBytes();
            if (logTree.lowForItems(ranges, bytes)) {
                dirtyMetaFull.increment();
                return true;
            }
            if (logTree.blocksBound(ranges, bytes) > logTree.blocksToBeginWith() / BEGIN_PART) {
                // Early enough for the commit to do most of its work while others go on.
                phases.suggest();
            }
        }
        if (logTree.low(LOW_BLOCKS)) {
            metaAllocLow.increment();
            return true;
        }
        if (logTree.dataAllocator().needsRefill()) {
            dataAllocLow.increment();
            return true;
        }
        return false;
    }

    private void syncUncounted() throws FsException {
        if (mayWait()) {
            phases.sync();
        }
    }

    /** Before waiting for a commit; false before the first transaction, when there is nothing to wait for. */
    private boolean mayWait() {
        if (heldByThisThread()) {
            throw new IllegalStateException("sync under a hold would wait for itself");
        }
        if (transSeq == 0) {
            return false;
        }
        CallerThread.beforeBlocking();
        return true;
    }

    // ---- for the commit

    /** Keeps new holders out; returns whether none are in. */
    boolean exclude() {
        return (holders.getAndUpdate(now -> now | PENDING) & ~PENDING) == 0;
    }

    boolean hasHolders() {
        return (holders.get() & ~PENDING) != 0;
    }

    /** Whether the last holder has left since {@link #exclude}. */
    boolean isExclusive() {
        return holders.get() == PENDING;
    }

    /** The next transaction is open. */
    void admit(long newTransSeq) {
        assert newTransSeq != 0 : "holders are admitted to transaction 0";
        assert (holders.get() & PENDING) != 0 : "holders were not kept out before transaction " + newTransSeq;
        transSeq = newTransSeq;
        holders.getAndUpdate(now -> now & ~PENDING);
    }

    /** The commit thread works inside the transaction it keeps others out of: what it calls may hold. */
    void enterAsCommitter() {
        holds.get().enter(this);
    }

    void leaveAsCommitter() {
        holds.get().leave();
    }
}
