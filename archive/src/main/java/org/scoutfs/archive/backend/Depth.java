package org.scoutfs.archive.backend;

import java.util.concurrent.TimeUnit;

/**
 * Finds out how many transfers of one link should be in flight: the link's depth. As long as each transfer takes about
 * as long as it does with fewer in flight, adding more raises the rate. Once the network, the server or the processors
 * are the limit, each takes longer instead. So the depth settles at two or three times the number that saturates the
 * link. Guarded by the link's lock.
 */
final class Depth {
    static final int MIN = 2;
    static final int FIRST = 8;
    static final int MAX = 64;

    /**
     * More transfers are allowed in flight while they take less than this multiple of their best time, and fewer above
     * {@link #SHRINK_ABOVE}.
     */
    private static final int GROW_BELOW = 2;

    private static final int SHRINK_ABOVE = 3;

    /**
     * More transfers are allowed in flight only while each takes less than this. They must be short, because a program
     * that begins to wait shares the link with them.
     */
    private static final long GROW_BELOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SHRINK_ABOVE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Smaller transfers count as having this size, because their time is that of one request, whatever their size. */
    private static final long SMALL_BYTES = 64 << 10;

    /**
     * The recent and the best time per byte in nanoseconds, for each power of two of the transfer size. 0 means
     * unknown.
     */
    private final double[] recent = new double[Long.SIZE];

    private final double[] best = new double[Long.SIZE];
    private int depth = FIRST;

    int get() {
        return depth;
    }

    /**
     * Adjusts how many transfers may be in flight, given the time that one took.
     *
     * @param startDepth that limit when the transfer began
     * @param wasFull whether another transfer was refused while this one ran
     */
    void adjust(long bytes, long nanos, int startDepth, boolean wasFull) {
        long counted = Math.max(SMALL_BYTES, bytes);
        int size = Long.numberOfLeadingZeros(counted);
        double cost = (double) Math.max(1, nanos) / counted;
        // With the fewest transfers in flight they cause no queueing, so this time is that of the link itself and
        // replaces the earlier measurements.
        boolean anew = best[size] == 0 || startDepth == MIN;
        recent[size] = anew ? cost : recent[size] + (cost - recent[size]) / 4;
        best[size] = anew ? cost : Math.min(best[size], recent[size]);
        if (recent[size] > SHRINK_ABOVE * best[size] || nanos > SHRINK_ABOVE_NANOS) {
            depth = Math.max(MIN, depth - 1);
        } else if (wasFull && recent[size] < GROW_BELOW * best[size] && nanos < GROW_BELOW_NANOS) {
            depth = Math.min(MAX, depth + 1);
        }
    }
}
