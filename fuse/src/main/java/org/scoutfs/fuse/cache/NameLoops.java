package org.scoutfs.fuse.cache;

import org.scoutfs.format.Hashes;
import org.scoutfs.host.HostClock;

/**
 * A trick: notices that programs look at many names in a loop, so that names get the long lease. Gain: {@code stat} of
 * 10,000 names in a loop keeps its rate beside other mounts. Measured by {@code bench/run sharing}.
 *
 * <p>With the short lease each such name costs twenty lookups a second. That matters only if there are many.
 *
 * <p>Nothing depends on this but time: names that share a place forget one another. Safe for all threads.
 */
final class NameLoops {
    private static final int BITS = 16;

    /** So many lookups take up to a tenth of the period. */
    private static final int MANY = 500;

    private static final int PERIOD_MILLIS = 100;

    /** This is longer than the long lease, so that a loop which has got it is still recognized. */
    private static final int RECENT_MILLIS = 2_000;

    private final HostClock clock;

    /** The upper half of a place is the hash of a name, and the lower half the time of its last lookup. */
    private final long[] lookups = new long[1 << BITS];

    private long periodEndMillis = Long.MIN_VALUE;
    private long loopEndMillis = Long.MIN_VALUE;
    private int repeats;

    NameLoops(HostClock clock) {
        this.clock = clock;
    }

    /** Notes a lookup whose name gets a lease, and returns whether a large loop runs. */
    synchronized boolean isRunning(long dir, byte[] name) {
        long now = clock.nanoTime() / 1_000_000;
        int hash = (Hashes.fnv1a32(name) + Long.hashCode(dir)) * 0x9e3779b9;
        int place = hash >>> (Integer.SIZE - BITS);
        long last = lookups[place];
        lookups[place] = (long) hash << Integer.SIZE | Integer.toUnsignedLong((int) now);
        if (now >= periodEndMillis) {
            periodEndMillis = now + PERIOD_MILLIS;
            repeats = 0;
        }
        boolean repeated =
                (int) (last >> Integer.SIZE) == hash && Integer.toUnsignedLong((int) now - (int) last) < RECENT_MILLIS;
        if (repeated && ++repeats >= MANY) {
            loopEndMillis = now + RECENT_MILLIS;
        }
        return now < loopEndMillis;
    }
}
