package org.scoutfs.archive.upkeep;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.HostClock;

/** The growing pauses of a job that waits for copies from cold storage or tape. Not thread-safe. */
public final class Pauses {
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HostClock clock;
    private final BooleanSupplier stop;
    private long nextNanos = FIRST_NANOS;

    public Pauses(HostClock clock, BooleanSupplier stop) {
        this.clock = clock;
        this.stop = stop;
    }

    /** Sleeps half as long again as the last time. */
    public void next() throws InterruptedIOException {
        sleep(clock, stop, nextNanos);
        nextNanos = Math.min(MAX_NANOS, nextNanos + nextNanos / 2);
    }

    /** Makes the next pause short, because copies have arrived. */
    void reset() {
        nextNanos = FIRST_NANOS;
    }

    /** Sleeps, and throws within a second of a stop request. */
    public static void sleep(HostClock clock, BooleanSupplier stop, long nanos) throws InterruptedIOException {
        try {
            for (long left = nanos; left > 0; left -= SLICE_NANOS) {
                if (stop.getAsBoolean()) {
                    throw new InterruptedIOException("the process is ending");
                }
                clock.sleep(Math.min(left, SLICE_NANOS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
