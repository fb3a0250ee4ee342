package org.scoutfs.archive.hosts;

import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;

/**
 * What a {@link Dispatcher} knows of one mover, a helping agent of another host. Only the dispatcher's thread uses it.
 */
final class MoverState {
    private static final long FIRST_REST_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_REST_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A mover that has not replied for this long must answer an empty batch before it gets files again. */
    private static final long ALIVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    final long number;
    final String name;

    private final HostClock clock;
    private long aliveUntilNanos;
    private long expectsUntilNanos;
    private long restUntilNanos;
    private long restNanos = FIRST_REST_NANOS;

    MoverState(long number, String name, HostClock clock) {
        this.number = number;
        this.name = name;
        this.clock = clock;
        this.aliveUntilNanos = clock.nanoTime();
        this.expectsUntilNanos = clock.nanoTime();
        this.restUntilNanos = clock.nanoTime();
    }

    private boolean isBefore(long nanos) {
        return clock.nanoTime() - nanos < 0;
    }

    /** Whether the mover has recently shown that it is alive and accepts the job. */
    boolean isAlive() {
        return isBefore(aliveUntilNanos);
    }

    /** Whether the mover is still polling eagerly for batches, so that it needs no wake-up call . */
    boolean expectsBatches() {
        return isBefore(expectsUntilNanos);
    }

    boolean isPaused() {
        return isBefore(restUntilNanos);
    }

    void recordAlive() {
        aliveUntilNanos = clock.nanoTime() + ALIVE_NANOS;
    }

    /**
     * Notes that the mover has finished a batch.
     *
     * @param anyFile whether it has done at least one file
     */
    void recordBatchEnd(boolean anyFile) {
        recordAlive();
        expectsUntilNanos = clock.nanoTime() + Mover.EAGER_NANOS * 2 / 3;
        restNanos = anyFile ? FIRST_REST_NANOS : restNanos;
    }

    /** Gives the mover no batches for a while. The pause doubles each time, until the mover completes a file again. */
    void pause() {
        if (!isPaused()) {
            aliveUntilNanos = clock.nanoTime();
            restUntilNanos = clock.nanoTime() + restNanos;
            restNanos = Math.min(MAX_REST_NANOS, 2 * restNanos);
        }
    }
}
