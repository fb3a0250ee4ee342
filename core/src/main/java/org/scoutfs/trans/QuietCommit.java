package org.scoutfs.trans;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;

/**
 * Starts a commit 100 to 150 ms after the last change, so that a killed daemon does not take the work of a program that
 * has ended without a sync, such as mv (spec/engine/transactions.md#when-a-commit-starts).
 *
 * <p>A timer looks for changes every 50 ms, and only while the open transaction has some. A steady writer therefore
 * causes no commit, and an idle mount is not woken.
 *
 * <p>A program that writes a little every 200 ms would cause a commit each time. So these commits have a budget: each
 * costs a second, or twenty times as long as it has taken, and the mount may be four seconds in debt. Five short ones
 * come at once, and after them one a second.
 *
 * <p>Safe for all threads. Its lock comes before that of {@link CommitPhases}.
 */
final class QuietCommit {
    /** No commit is started while this is armed: for tests of what a crash does to changes that are not committed. */
    static final String TRIGGER_OFF = "trans_no_quiet_commit";

    private static final long LOOK_NANOS = 50_000_000;
    private static final int QUIET_LOOKS = 2;
    private static final long MIN_COST_NANOS = 1_000_000_000;
    private static final long MAX_DEBT_NANOS = 4 * MIN_COST_NANOS;
    private static final int COST_FACTOR = 20;

    private final Transactions transactions;
    private final CommitPhases phases;
    private final HostClock clock;
    private final Triggers triggers;
    private final Counter started;
    private final ReentrantLock lock = new ReentrantLock();

    /** The transaction that was entered since the last look, or 0. It is written under the lock. */
    private volatile long enteredSeq;

    /** The transaction that the timer watches. */
    @GuardedBy("lock")
    private long watchedSeq;

    @GuardedBy("lock")
    private int quietLooks;

    /** The last transaction whose commit was started here. */
    @GuardedBy("lock")
    private long startedSeq;

    /** The time of the clock at which all debt is paid. */
    @GuardedBy("lock")
    private long paidAt;

    @GuardedBy("lock")
    private @Nullable HostTimer timer;

    @GuardedBy("lock")
    private boolean closed;

    QuietCommit(Transactions transactions, CommitPhases phases, HostClock clock, Counters counters, Triggers triggers) {
        this.transactions = transactions;
        this.phases = phases;
        this.clock = clock;
        this.triggers = triggers;
        this.started = counters.get("trans_commit_quiet");
        this.paidAt = clock.nanoTime();
    }

    /** The caller has entered this transaction to change it. Only the first call after each look takes the lock. */
    void entered(long seq) {
        if (enteredSeq == seq) {
            return;
        }
        lock.lock();
        try {
            enteredSeq = seq;
            watchedSeq = seq;
            if (timer == null && !closed) {
                lookAgain();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The commit of a transaction has ended, whoever has started it. The next one is not open yet. */
    void committed(long seq, long tookNanos) {
        lock.lock();
        try {
            if (seq == startedSeq) {
                // Slow commits come no more often than the timer would make them anyway.
                long cost = Math.clamp(COST_FACTOR * tookNanos, MIN_COST_NANOS, CommitPhases.SYNC_DELAY_NANOS);
                long now = clock.nanoTime();
                paidAt = now + Math.max(0, paidAt - now) + cost;
            }
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            closed = true;
            if (timer != null) {
                timer.cancel();
            }
        } finally {
            lock.unlock();
        }
    }

    private void look() {
        lock.lock();
        try {
            timer = null;
            quietLooks = enteredSeq != 0 || transactions.hasHolders() ? 0 : quietLooks + 1;
            enteredSeq = 0;
            if (closed || watchedSeq != transactions.transSeq() || triggers.isArmed(TRIGGER_OFF)) {
                return;
            }
            if (quietLooks < QUIET_LOOKS || paidAt - clock.nanoTime() > MAX_DEBT_NANOS) {
                lookAgain();
            } else if (phases.requestUnlessBegun(watchedSeq)) {
                startedSeq = watchedSeq;
                started.increment();
            }
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void lookAgain() {
        timer = clock.schedule("scoutfs-quiet-timer", LOOK_NANOS, this::look);
    }
}
