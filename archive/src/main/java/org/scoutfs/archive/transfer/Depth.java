package org.scoutfs.archive.transfer;

import java.util.concurrent.TimeUnit;

/**
 * Finds out how many transfers of one link should be in flight. While each of them takes about as long as with fewer,
 * more of them raise the rate. Once the network, the server or the processors are the limit, each takes longer instead.
 * So the depth settles at two or three times the number that fills the link. Its link's lock guards it.
 */
final class Depth {
    static final int MIN = 2;
    static final int FIRST = 8;
    static final int MAX = 64;

    /** The depth grows while transfers take less than so many times their shortest time, and shrinks above the next. */
    private static final int GROW_BELOW = 2;

    private static final int SHRINK_ABOVE = 3;

    /** A program that begins to wait shares the link with the transfers in flight, so these have to be short. */
    private static final long GROW_BELOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SHRINK_ABOVE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Smaller transfers take the time of a request, whatever their size. */
    private static final long SMALL_BYTES = 64 << 10;

    /** The nanoseconds for a byte, lately and at best, by the highest bit of the size. 0 is unknown. */
    private final double[] recent = new double[Long.SIZE];

    private final double[] best = new double[Long.SIZE];
    private int depth = FIRST;

    int get() {
        return depth;
    }

    /**
     * @param startDepth the depth when the transfer began
     * @param wasFull whether another transfer was refused while this one ran
     */
    void measured(long bytes, long nanos, int startDepth, boolean wasFull) {
        long counted = Math.max(SMALL_BYTES, bytes);
        int size = Long.numberOfLeadingZeros(counted);
        double cost = (double) Math.max(1, nanos) / counted;
        // At the least depth no queue of ours is to blame for the time, so it is that of the link itself.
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
