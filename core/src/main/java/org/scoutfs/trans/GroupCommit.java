package org.scoutfs.trans;

/**
 * Group commit: one commit for all threads that call fsync at about the same time. Threads that each write a file and
 * sync it would else take turns: the first fsync begins a commit, which keeps the other threads out in the middle of
 * their files, and those need the next commit.
 *
 * <p>A commit for which callers wait therefore begins a little later if the last one had more callers: those that it
 * made stable, and those that it kept out. The delay is at most half the time of the last commit. If no further caller
 * comes during a delay, the next commits begin at once.
 *
 * <p>Guarded by the lock of {@link CommitPhases}.
 */
final class GroupCommit {
    private static final int COMMITS_WITHOUT = 15;
    private static final long MAX_NANOS = 10_000_000;

    /** Callers who began to wait since the last commit became stable. */
    private int waiting;

    private int expected;
    private long excludedAt;
    private long lastNanos;
    private int withoutWait;

    /** A caller begins to wait for a commit. */
    void joins() {
        waiting++;
    }

    /** How long the commit may still wait; 0 or less: it begins. */
    long timeoutNanos() {
        return waiting == 0 || isComplete() || withoutWait > 0 ? 0 : Math.min(lastNanos / 2, MAX_NANOS);
    }

    boolean isComplete() {
        return waiting >= expected;
    }

    /** Callers who wait for the coming commit. */
    int size() {
        return waiting;
    }

    /** The wait for others is over, which began with so many. */
    void waitedWith(int before) {
        if (waiting == before) {
            withoutWait = COMMITS_WITHOUT;
        }
    }

    /** The commit begins to keep holders out. */
    void begins(long now) {
        excludedAt = now;
        withoutWait = Math.max(0, withoutWait - 1);
    }

    /** The commit is stable: its callers go on, and so many others are still kept out. */
    void served(int keptOut, long now) {
        expected = waiting + keptOut;
        waiting = 0;
        lastNanos = now - excludedAt;
    }
}
