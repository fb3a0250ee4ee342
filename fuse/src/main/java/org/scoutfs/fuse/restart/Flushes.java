package org.scoutfs.fuse.restart;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;

/**
 * Decides at the open of a file for writing whether its close(2) sends a FLUSH. Only then it can tell of lost changes
 * (spec/fuse/restarts.md#lost-changes). The request makes a small file a quarter slower, so each thread has a ration of
 * them. Safe for all threads: a race, or two threads in one place, only changes a ration.
 */
public final class Flushes {
    /** Which files get one. */
    public enum Policy {
        /** No daemon follows a crash, so there is nothing to tell. */
        NONE,
        RATIONED,
        ALL
    }

    /** A thread may open so many files at once, and one more after each interval. */
    static final int BURST = 32;

    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int PLACES = 1024;

    private final Policy policy;
    private final HostClock clock;

    /** By thread id: the time up to which the ration is used. */
    private final long[] usedUntil = new long[PLACES];

    Flushes(Policy policy, HostClock clock) {
        this.policy = policy;
        this.clock = clock;
        Arrays.fill(usedUntil, clock.nanoTime() - BURST * INTERVAL_NANOS);
    }

    /** Whether the file that this thread opens now gets one. */
    boolean grant(int tid) {
        if (policy != Policy.RATIONED) {
            return policy == Policy.ALL;
        }
        int place = tid & PLACES - 1;
        long now = clock.nanoTime();
        long left = Math.min(now - usedUntil[place], BURST * INTERVAL_NANOS) - INTERVAL_NANOS;
        if (left >= 0) {
            usedUntil[place] = now - left;
        }
        return left >= 0;
    }
}
