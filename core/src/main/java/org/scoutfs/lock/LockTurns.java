package org.scoutfs.lock;

import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.HostClock;

/**
 * Minimum hold time of a cluster lock: a mount keeps a new lock for a while, a turn, although another mount wants it.
 * Many mounts that work under one lock make progress only if a turn does more work than the transfer of the lock costs.
 * So the turn begins when the first caller is done, which has read the changes of other mounts, and lasts twice as long
 * as a transfer takes here.
 *
 * <p>It ends by the clock, however much the lock is used, and earlier if it is not in steady use. A turn must be
 * earned: after one that nobody has used, the lock gets none until a caller is found waiting for it as it goes. So a
 * host that writes a file and then waits for the reader does not hold that reader up. Safe for all threads.
 */
final class LockTurns {
    private static final long PAUSE_NANOS = 1_000_000;

    /**
     * A lock that nobody has used for so many pauses is not in steady use. A caller on a busy machine makes a file in
     * some of them.
     */
    private static final int QUIET_PAUSES = 5;

    /** The same where a change of hands costs more than that, or a caller is expected who has only looked as yet. */
    private static final int MAX_QUIET_PAUSES = 50;

    private static final int TIMES_COST = 2;
    /** Times the shortest turn: with fifteen mounts, each has a turn within three seconds. */
    private static final int LONGEST_TURN = 5;
    /** Times the shortest turn, counted from the grant on: the first caller may wait for other locks. */
    private static final int LONGEST_KEPT = 25;
    /** Each change of hands counts as much as all before. */
    private static final int OLD_PART = 2;

    private final LockClient client;
    private final HostClock clock;
    private final Counter pauses;

    /** The locks whose last turn was not used. */
    private final LockSet unearned = new LockSet();

    /** Of giving a lock up that was written under. Races are benign. */
    private volatile long givingUpNanos;

    LockTurns(LockClient client, HostClock clock, Counters counters) {
        this.client = client;
        this.clock = clock;
        this.pauses = counters.get("lock_turn_ms");
    }

    /**
     * Returns at once unless the lock was granted a moment ago, is used again and again, and nobody here waits for a
     * greater mode.
     */
    void finish(ClusterLock lock) {
        if (!lock.wasAccessed() || unearned.contains(lock.key())) {
            return;
        }
        boolean used = false;
        int quiet = 0;
        while (!lock.hasWaiters() && !client.isShutdown() && isOn(lock, quiet)) {
            try {
                clock.sleep(PAUSE_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            pauses.increment();
            boolean accessed = lock.wasAccessed();
            used |= accessed;
            quiet = accessed || lock.inUse() ? 0 : quiet + 1;
        }
        unearned.set(lock.key(), quiet > 0 && !used);
    }

    /** The lock is about to go. A caller who waits for it already would have used a turn. */
    void goes(ClusterLock lock) {
        if (lock.hasWaiters()) {
            unearned.set(lock.key(), false);
        }
    }

    private boolean isOn(ClusterLock lock, int quiet) {
        long shortest = client.turnNanos();
        long now = clock.nanoTime();
        long granted = lock.grantedNanos();
        if (now - granted >= LONGEST_KEPT * shortest) {
            return false;
        }
        long begun = lock.firstLeftNanos();
        if (begun == ClusterLock.NEVER) {
            return quiet < MAX_QUIET_PAUSES;
        }
        long cost = begun - granted + givingUpNanos;
        long length = Math.clamp(TIMES_COST * cost, shortest, LONGEST_TURN * shortest);
        // To wait for the next use costs less than half of what it costs to get the lock back for it.
        long maxQuiet = Math.clamp(cost / 2 / PAUSE_NANOS, QUIET_PAUSES, MAX_QUIET_PAUSES);
        return quiet < maxQuiet && now - begun < length;
    }

    /** It took so long to give up a lock that was written under. */
    void gaveUp(long nanos) {
        long before = givingUpNanos;
        givingUpNanos = before + (nanos - before) / OLD_PART;
    }
}
