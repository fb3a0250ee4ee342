package org.scoutfs.archive.movers;

import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;

/** What a {@link Dispatcher} knows of one mover. The thread of the dispatcher uses it. */
final class MoverState {
    private static final long FIRST_REST_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_REST_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A mover that has not replied for so long is asked again before it gets files. */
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

    /** Whether it is known to take the job. */
    boolean isAlive() {
        return isBefore(aliveUntilNanos);
    }

    /** Whether it polls for batches without a call. */
    boolean expectsBatches() {
        return isBefore(expectsUntilNanos);
    }

    boolean isResting() {
        return isBefore(restUntilNanos);
    }

    void works() {
        aliveUntilNanos = clock.nanoTime() + ALIVE_NANOS;
    }

    /** @param anyFile whether it has done a file */
    void hasEnded(boolean anyFile) {
        works();
        expectsUntilNanos = clock.nanoTime() + Mover.EAGER_NANOS * 2 / 3;
        restNanos = anyFile ? FIRST_REST_NANOS : restNanos;
    }

    /** It gets nothing for a time, which doubles until it does a file again. */
    void rest() {
        if (!isResting()) {
            aliveUntilNanos = clock.nanoTime();
            restUntilNanos = clock.nanoTime() + restNanos;
            restNanos = Math.min(MAX_REST_NANOS, 2 * restNanos);
        }
    }
}
