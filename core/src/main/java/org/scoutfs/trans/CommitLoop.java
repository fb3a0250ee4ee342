package org.scoutfs.trans;

import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.LogTreesService;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.LogTrees;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;

/**
 * The thread that commits transactions one after the other, spec/engine/transactions.md#order-of-a-commit and
 * spec/engine/transactions.md#errors-during-a-commit.
 *
 * <p>Nothing but a forced unmount ends a commit without success: it is repeated every two seconds, first the commit
 * until it is stable, then the opening of the next transaction. The two loops are apart: once the server has committed,
 * sending the same transaction again with anything changed would be refused for ever (spec/cluster, R46).
 */
final class CommitLoop {
    /** Makes the next commit work ahead however little is dirty. */
    static final String TRIGGER_AHEAD = "trans_commit_ahead";

    static final long RETRY_DELAY_NANOS = 2_000_000_000L;

    /** With less than this to insert, holders are excluded at once: an fsync of a few files is over sooner that way. */
    static final long AHEAD_BYTES = 1 << 20;

    /**
     * Work ahead is done this often at the most; each time there is less, unless holders are faster than the commit.
     */
    private static final int AHEAD_ROUNDS = 4;

    private static final System.Logger LOG = System.getLogger("org.scoutfs.trans");

    private final Transactions transactions;
    private final CommitPhases phases;
    private final QuietCommit quiet;
    private final LogTreeWriter logTree;
    private final LogTreesService server;
    private final Host host;
    private final Triggers triggers;
    private final Counter written;
    private final Counter failures;
    private final Troubles troubles;
    private final Counter aheadRounds;
    private final Counter excludedMs;

    private volatile long lastCommitNanos;
    private volatile @Nullable Thread thread;
    private volatile @Nullable DirtyItems items;
    private volatile @Nullable DirtyData data;
    private volatile Supplier<@Nullable String> hopeless = () -> null;
    private volatile boolean leaving;
    private volatile @Nullable FsException lost;

    /**
     * The open transaction's items are in the log tree; greatest seq of them. Only the committing thread uses these.
     */
    private boolean itemsWritten;

    private long maxItemSeq;

    /** The next transaction, if the server opened it with the commit of the last one. */
    private @Nullable LogTrees next;

    CommitLoop(
            Transactions transactions,
            CommitPhases phases,
            QuietCommit quiet,
            LogTreeWriter logTree,
            LogTreesService server,
            Host host,
            Counters counters,
            Triggers triggers) {
        this.transactions = transactions;
        this.phases = phases;
        this.quiet = quiet;
        this.logTree = logTree;
        this.server = server;
        this.host = host;
        this.triggers = triggers;
        this.written = counters.get("trans_commit_written");
        this.failures = counters.get("trans_commit_failed");
        this.troubles = counters.troubles();
        this.aheadRounds = counters.get("trans_commit_ahead");
        this.excludedMs = counters.get("trans_commit_excluded_ms");
    }

    void setParticipants(DirtyItems dirtyItems, DirtyData dirtyData) {
        items = dirtyItems;
        data = dirtyData;
    }

    void setHopeless(Supplier<@Nullable String> why) {
        hopeless = why;
    }

    void leaving() {
        leaving = true;
    }

    @Nullable
    FsException lost() {
        return lost;
    }

    void start(LongConsumer first) throws FsException {
        transactions.exclude();
        phases.stable();
        lastCommitNanos = host.clock().nanoTime();
        try {
            // not repeated: a mount that cannot have a transaction says so
            openOnce();
        } catch (FsException e) {
            phases.end();
            throw e;
        }
        lastCommitNanos = host.clock().nanoTime();
        first.accept(logTree.transSeq());
        // Before the thread starts: it begins at once with a commit that was requested meanwhile, and holders would be
        // let into the middle of that.
        phases.open(logTree.transSeq());
        thread = host.threads().platform("scoutfs-commit", this::run);
    }

    /** Host time of the last commit, or of the start. */
    long lastCommitNanos() {
        return lastCommitNanos;
    }

    void close() {
        Thread committer = thread;
        if (committer != null) {
            phases.stop();
            Uninterruptibly.await(committer::join);
        }
        try {
            logTree.forget();
        } catch (FsException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "blocks of the last transaction could not be let go of: {0}",
                    e.getMessage());
        }
    }

    // ---- the commit thread

    private void run() {
        try {
            while (phases.awaitRequest()) {
                long seq = logTree.transSeq();
                long beganAt = host.clock().nanoTime();
                workAhead();
                phases.awaitCompany();
                long excludedAt = host.clock().nanoTime();
                phases.exclude();
                transactions.enterAsCommitter();
                try {
                    commit();
                    phases.stable();
                    open();
                } finally {
                    transactions.leaveAsCommitter();
                }
                assert !transactions.heldByThisThread()
                        : "the commit thread keeps a hold of transaction " + logTree.transSeq();
                quiet.committed(seq, host.clock().nanoTime() - beganAt);
                phases.open(logTree.transSeq());
                excludedMs.add((host.clock().nanoTime() - excludedAt) / 1_000_000);
                clean();
            }
        } catch (FsException e) {
            // Forced down, or hopeless. Holders stay out for good, and everybody who waits sees the same.
            LOG.log(
                    System.Logger.Level.WARNING,
                    "transaction {0} is lost, with it what was not synced: {1}",
                    logTree.transSeq(),
                    e.getMessage());
        } finally {
            phases.end();
        }
    }

    /**
     * Puts most of the transaction's items into the log tree and on the device before anybody has to wait for that. A
     * failure is no harm: the commit itself does it again.
     */
    private void workAhead() {
        DirtyItems dirtyItems = items;
        if (dirtyItems == null) {
            return;
        }
        long done = 0;
        try {
            for (int round = 0; round < AHEAD_ROUNDS && !phases.isForced(); round++) {
                long bytes = dirtyItems.dirtyBytes();
                if (bytes - done < AHEAD_BYTES && !triggers.fire(TRIGGER_AHEAD)) {
                    return;
                }
                done = bytes;
                logTree.insertedAhead(dirtyItems.writeAhead(logTree.items()));
                logTree.writeItemsAhead();
                aheadRounds.increment();
            }
        } catch (FsException | RuntimeException e) {
            LOG.log(System.Logger.Level.DEBUG, "work ahead of a commit failed", e);
        }
    }

    private void clean() {
        DirtyItems dirtyItems = items;
        if (dirtyItems != null) {
            dirtyItems.clean();
        }
    }

    /** Makes the open transaction stable, however often it takes. */
    private void commit() throws FsException {
        assert !itemsWritten && next == null
                : "transaction " + logTree.transSeq() + " has state of the commit before it";
        repeat("commit of transaction " + logTree.transSeq(), false, this::tryCommit);
        // This is a step of its own, because the commit must not be sent again once it was answered.
        repeat("flush after transaction " + logTree.transSeq(), false, server::flushForLeader);
        itemsWritten = false;
        lastCommitNanos = host.clock().nanoTime();
        written.increment();
    }

    private void tryCommit() throws FsException {
        assert transactions.isExclusive() : "transaction " + logTree.transSeq() + " is written while holders are in";
        DirtyItems dirtyItems = items;
        DirtyData dirtyData = data;
        if (dirtyData != null) {
            dirtyData.startWriteback();
        }
        if (!itemsWritten && dirtyItems != null) {
            // Once per transaction: deltas add to what an earlier attempt has put into the tree.
            maxItemSeq = dirtyItems.writeDirty(logTree.items());
            itemsWritten = true;
        }
        logTree.prepareCommit();
        logTree.writeBlocks(!server.flushesBlocks());
        if (dirtyData != null) {
            dirtyData.finishWriteback();
        }
        next = send(logTree.toCommit(maxItemSeq));
        if (dirtyItems != null) {
            dirtyItems.committed();
        }
    }

    /**
     * Commits; returns as {@link LogTreesService#commitLogTrees}.
     *
     * <p>A server may have opened the next transaction with the commit, and have gone with its answer. One of the
     * kernel module that comes after it refuses the commit for ever. But only after the last transaction was committed
     * is there another one.
     */
    private @Nullable LogTrees send(LogTrees update) throws FsException {
        try {
            return server.commitLogTrees(update);
        } catch (FsException refused) {
            if (refused.errno() == Errno.EIO) {
                LogTrees open = server.getLogTrees();
                if (open.getTransSeq() != update.getTransSeq()) {
                    return open;
                }
            }
            throw refused;
        }
    }

    /**
     * Opens the next transaction, however often it takes; but an unmount does not wait for one that it does not need.
     */
    private void open() throws FsException {
        repeat("opening of a transaction", true, this::openOnce);
    }

    private void openOnce() throws FsException {
        LogTrees trees = next == null ? server.getLogTrees() : next;
        next = null;
        if (trees.getTransSeq() == 0 || trees.isCommitted()) {
            throw new FsException(
                    Errno.EIO,
                    "the server gave log trees that are not open: get_trans_seq " + trees.getTransSeq()
                            + ", commit_trans_seq " + trees.commitTransSeq());
        }
        maxItemSeq = 0;
        logTree.open(trees);
    }

    /** One step of a commit. */
    @FunctionalInterface
    private interface Step {
        void run() throws FsException;
    }

    /** @param endsWithMount whether the step is given up once the mount is being closed */
    private void repeat(String what, boolean endsWithMount, Step step) throws FsException {
        for (long attempts = 1; ; attempts++) {
            phases.checkForced();
            try {
                step.run();
                if (attempts > 1) {
                    troubles.over(Trouble.COMMIT);
                    LOG.log(System.Logger.Level.INFO, "retried transaction commit succeeded");
                }
                return;
            } catch (FsException e) {
                report(what, attempts, e);
                // To find out may take long, and a device that fails is no reason: less and less often.
                if (leaving || (attempts > 1 && Long.bitCount(attempts) == 1)) {
                    giveUpIfHopeless(!endsWithMount);
                }
            } catch (RuntimeException e) {
                // A defect; but giving up would leave the mount waiting for ever just the same, without a word.
                report(what, attempts, e);
            }
            phases.pause(RETRY_DELAY_NANOS, endsWithMount);
            if (endsWithMount && phases.isStopping()) {
                return;
            }
        }
    }

    /**
     * Others wait for locks of this mount until it has committed, and nobody could unmount it. Nothing can be repaired
     * before that.
     *
     * @param committing whether there may be changes that are not committed
     */
    private void giveUpIfHopeless(boolean committing) throws FsException {
        String why = hopeless.get();
        if (why == null) {
            return;
        }
        DirtyItems dirtyItems = items;
        boolean changed = committing && (maxItemSeq != 0 || (dirtyItems != null && dirtyItems.dirtyRanges() != 0));
        FsException failure = new FsException(Errno.EIO, why);
        if (changed) {
            lost = failure;
        }
        phases.end(failure);
        throw failure;
    }

    private void report(String what, long attempts, Exception failure) {
        failures.increment();
        if (phases.isForced()) {
            return;
        }
        if (attempts > 1) {
            // one failure alone often is a change of leader, and over before anybody could act
            troubles.report(Trouble.COMMIT, what + ": " + Reason.of(failure));
            return;
        }
        if (failure instanceof FsException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "critical transaction commit failure: {0} = {1}, retrying ({2})",
                    what,
                    -e.errno().number(),
                    e.getMessage());
        } else {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "critical transaction commit failure: " + what + " = " + -Errno.EIO.number() + ", retrying",
                    failure);
        }
    }
}
