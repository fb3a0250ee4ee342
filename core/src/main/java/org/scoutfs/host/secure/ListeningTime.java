package org.scoutfs.host.secure;

import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;

/**
 * Time that passes only while a port's owner keeps receiving. Challenges age by it: a member that has stood still must
 * find the heartbeats valid that wait in its socket, or it stands for election against a healthy leader.
 */
final class ListeningTime {
    private static final long MAX_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HostClock clock;
    private long lastNanos;
    private volatile long nanos;

    ListeningTime(HostClock clock) {
        this.clock = clock;
        this.lastNanos = clock.nanoTime();
    }

    /** Called by the receiver after each wait. */
    void step() {
        long now = clock.nanoTime();
        long sum = nanos + Math.min(now - lastNanos, MAX_STEP_NANOS);
        nanos = sum;
        lastNanos = now;
    }

    long nanos() {
        return nanos;
    }
}
