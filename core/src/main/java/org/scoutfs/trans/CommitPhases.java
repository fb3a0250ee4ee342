package org.scoutfs.trans;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WaitCause;

/**
 * How far the commit under way is, who waits for what of it, and when the next one begins. The commit thread moves it
 * on; everybody else asks and waits here. Its lock is a leaf.
 */
final class CommitPhases {
    /** Commits even when nothing is dirty: the server finalizes log trees only when every mount comes by. */
    static final long SYNC_DELAY_NANOS = 10_000_000_000L;

    /** How far a commit is. */
    private enum Phase {
        /** None is under way. */
        OPEN,
        /** Holders are still in; what they do is part of the commit. */
        AHEAD,
        /** Holders are being kept out. */
        EXCLUSIVE,
        /** All that was ever changed is committed; there is no transaction to change anything in. */
        STABLE;

        /** The phases follow each other in a circle. */
        Phase next() {
            return switch (this) {
                case OPEN -> AHEAD;
                case AHEAD -> EXCLUSIVE;
                case EXCLUSIVE -> STABLE;
                case STABLE -> OPEN;
            };
        }
    }

    private final Transactions transactions;
    private final HostClock clock;
    private final Counter timers;

    private final ReentrantLock lock = new ReentrantLock();
    /** A commit is wanted, the last holder left, an end is wanted. */
    private final Condition work = lock.newCondition();
    /** A commit is stable, the next transaction is open, or the mount was forced down. */
    private final Condition finished = lock.newCondition();

    @GuardedBy("lock")
    private boolean requested;

    @GuardedBy("lock")
    private Phase phase = Phase.OPEN;

    /** Commits after which the next transaction is open. */
    @GuardedBy("lock")
    private long finishedCommits;

    /** Somebody waits for the commit while others wait for him. */
    @GuardedBy("lock")
    private boolean hurry;

    /** Commits that are stable. */
    @GuardedBy("lock")
    private long stableCommits;

    @GuardedBy("lock")
    private final GroupCommit group = new GroupCommit();

    /** Threads that wait for the next transaction. */
    @GuardedBy("lock")
    private int keptOut;

    @GuardedBy("lock")
    private boolean stopping;

    /** The thread is gone or about to go. */
    @GuardedBy("lock")
    private boolean ended;

    @GuardedBy("lock")
    private @Nullable FsException end;

    @GuardedBy("lock")
    private @Nullable HostTimer timer;

    /** When the open transaction was opened. */
    @GuardedBy("lock")
    private long openedAt;

    /** A commit is under way or requested; only for {@link #suggest}. */
    private volatile boolean busy;

    private volatile boolean forced;

    CommitPhases(Transactions transactions, HostClock clock, Counters counters) {
        this.transactions = transactions;
        this.clock = clock;
        this.timers = counters.get("trans_commit_timer");
    }

    // ---- for everybody

    void request() {
        lock.lock();
        try {
            // One that has yet to exclude holders does all that is asked for. Later ones do not: the server may ask for
            // the next already.
            if (!stopping && phase != Phase.AHEAD) {
                requested = true;
                work.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Starts the commit of this transaction. Returns false if it is over, under way or requested already. */
    boolean requestUnlessBegun(long seq) {
        lock.lock();
        try {
            if (phase != Phase.OPEN || requested || stopping || transactions.transSeq() != seq) {
                return false;
            }
            requestIfOpen();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * As {@link #request} by somebody who does not wait and will ask again: costs nothing while a commit is under way.
     */
    void suggest() {
        if (!busy) {
            busy = true;
            request();
        }
    }

    /**
     * Returns when a commit that includes everything done before this call is stable and the next transaction is open:
     * not before that does the server list what was changed in the indexes of changes.
     *
     * @throws FsException also EINTR: nobody waits any more, and nothing is known of what became stable
     */
    void sync() throws FsException {
        lock.lock();
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.COMMIT, "")) {
            long seen = finishedCommits;
            group.joins();
            requestIfOpen();
            while (finishedCommits == seen) {
                checkEnded();
                awaitFinished();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * As {@link #sync}, but the next transaction may not be open yet: for fsync and for giving up locks.
     *
     * @param killable whether the caller may give up, with EINTR
     */
    void awaitStable(boolean killable) throws FsException {
        lock.lock();
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.COMMIT, "")) {
            checkEnded();
            long seen = stableCommits;
            if (killable) {
                group.joins();
            } else {
                hurry = true;
            }
            requestIfOpen();
            while (phase != Phase.STABLE && stableCommits == seen) {
                checkEnded();
                if (killable) {
                    awaitFinished();
                } else {
                    finished.awaitUninterruptibly();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** A commit that is under way has all that the caller could have done, or will have it when it excludes holders. */
    @GuardedBy("lock")
    private void requestIfOpen() {
        if (phase == Phase.OPEN) {
            requested = true;
        }
        // also a commit that is delayed for further callers
        work.signalAll();
    }

    /** Waits until transaction {@code seq}, which did not let the caller in, is over or may let it in after all. */
    void awaitNextTransaction(long seq) throws FsException {
        lock.lock();
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.COMMIT, "")) {
            keptOut++;
            work.signalAll();
            try {
                while (transactions.transSeq() == seq && (phase != Phase.OPEN || requested)) {
                    checkEnded();
                    awaitFinished();
                }
            } finally {
                keptOut--;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next step of the commit, which goes on whoever waits for it. */
    @GuardedBy("lock")
    @SuppressWarnings("WaitNotInLoop") // the callers' loops
    private void awaitFinished() throws FsException {
        if (CallerThread.begin(EndsBy.KILL, this::wakeWaiters)) {
            finished.awaitUninterruptibly();
        }
        if (CallerThread.end(EndsBy.KILL)) {
            throw CallerThread.killed("a commit");
        }
    }

    private void wakeWaiters() {
        lock.lock();
        try {
            finished.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void lastHolderLeft() {
        lock.lock();
        try {
            work.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isForced() {
        return forced;
    }

    void checkForced() throws FsException {
        if (forced) {
            throw new FsException(Errno.ENOLINK, "the mount was forced down");
        }
    }

    @GuardedBy("lock")
    private void checkEnded() throws FsException {
        checkForced();
        FsException why = end;
        if (why != null) {
            throw why;
        }
        if (ended) {
            throw new FsException(Errno.ENOLINK, "the mount has made its last commit");
        }
    }

    void refuse() {
        forced = true;
    }

    void force() {
        forced = true;
        lock.lock();
        try {
            work.signalAll();
            finished.signalAll();
        } finally {
            lock.unlock();
        }
    }

    // ---- for the commit thread, and for whoever starts and ends it

    /** False: it is time to end. */
    boolean awaitRequest() {
        lock.lock();
        try {
            while (!requested && !stopping && !forced) {
                work.awaitUninterruptibly();
            }
            if (!requested || forced) {
                return false;
            }
            requested = false;
            busy = true;
            enter(Phase.AHEAD);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Delays the commit for callers that are about to need one, too: {@link GroupCommit}. */
    void awaitCompany() throws FsException {
        lock.lock();
        try {
            long timeout = group.timeoutNanos();
            if (timeout > 0 && !isUrgent()) {
                int before = group.size();
                long deadline = clock.nanoTime() + timeout;
                for (long left = timeout; left > 0 && !isUrgent(); left = deadline - clock.nanoTime()) {
                    clock.awaitNanos(lock, work, left);
                }
                group.waitedWith(before);
            }
            group.begins(clock.nanoTime());
            hurry = false;
        } catch (InterruptedException e) {
            throw new FsException(Errno.ENOLINK, "the commit thread was interrupted", e);
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private boolean isUrgent() {
        return group.isComplete() || hurry || keptOut > 0 || stopping || forced;
    }

    /** The commit begins to keep holders out; returns when the last one has left. */
    void exclude() throws FsException {
        moveTo(Phase.EXCLUSIVE);
        if (transactions.exclude()) {
            return;
        }
        lock.lock();
        try {
            while (!transactions.isExclusive()) {
                checkForced();
                work.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Everything that was ever changed is committed. */
    void stable() {
        moveTo(Phase.STABLE);
    }

    /** A mount starts as if a commit had just become stable, and holders that it refuses may still be leaving then. */
    @GuardedBy("lock")
    private void enter(Phase next) {
        boolean starting = finishedCommits == 0;
        assert next == (starting && phase == Phase.OPEN ? Phase.STABLE : phase.next())
                : "commit " + finishedCommits + " goes from " + phase + " to " + next;
        assert starting || next == Phase.AHEAD || next == Phase.EXCLUSIVE || transactions.isExclusive()
                : "commit " + finishedCommits + " reaches " + next + " while holders are in";
        phase = next;
    }

    private void moveTo(Phase next) {
        lock.lock();
        try {
            enter(next);
            if (next == Phase.STABLE) {
                stableCommits++;
                group.served(keptOut, clock.nanoTime());
                finished.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Lets holders into the transaction that was opened. In one step with the end of the commit: whoever has changed
     * something in the new transaction must not find the old one's commit still under way and wait for that.
     */
    void open(long transSeq) {
        lock.lock();
        try {
            enter(Phase.OPEN);
            finishedCommits++;
            assert finishedCommits == stableCommits
                    : finishedCommits + " commits finished, " + stableCommits + " stable";
            busy = requested;
            transactions.admit(transSeq);
            if (!stopping) {
                openedAt = clock.nanoTime();
                // One timer serves many commits: each would else pay for ending one and starting another.
                if (timer == null) {
                    armTimer(SYNC_DELAY_NANOS);
                }
            }
            finished.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** One last commit, unless the mount was forced down. */
    void stop() {
        lock.lock();
        try {
            requested = !forced;
            stopping = true;
            work.signalAll();
            cancelTimer();
        } finally {
            lock.unlock();
        }
    }

    boolean isStopping() {
        lock.lock();
        try {
            return stopping;
        } finally {
            lock.unlock();
        }
    }

    /** There will be no more commits, and no changes: whoever waits for one, or wants one later, is told why. */
    void end(FsException why) {
        lock.lock();
        try {
            end = why;
        } finally {
            lock.unlock();
        }
        end();
    }

    /** There will be no more commits. */
    void end() {
        lock.lock();
        try {
            ended = true;
            finished.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits before something is tried again.
     *
     * @param endsWithMount whether the end of the mount ends the wait
     */
    void pause(long nanos, boolean endsWithMount) throws FsException {
        long deadline = clock.nanoTime() + nanos;
        lock.lock();
        try {
            for (long left = nanos; left > 0 && !(endsWithMount && stopping); left = deadline - clock.nanoTime()) {
                checkForced();
                clock.awaitNanos(lock, work, left);
            }
        } catch (InterruptedException e) {
            throw new FsException(Errno.ENOLINK, "the commit thread was interrupted", e);
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void armTimer(long nanos) {
        timer = clock.schedule("scoutfs-commit-timer", nanos, this::timeIsUp);
    }

    private void timeIsUp() {
        lock.lock();
        try {
            timer = null;
            long left = openedAt + SYNC_DELAY_NANOS - clock.nanoTime();
            if (left > 0) {
                if (!stopping) {
                    armTimer(left);
                }
                return;
            }
        } finally {
            lock.unlock();
        }
        timers.increment();
        request();
    }

    @GuardedBy("lock")
    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
