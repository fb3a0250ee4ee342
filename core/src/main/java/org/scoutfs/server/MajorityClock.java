package org.scoutfs.server;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Time that passes only as far as a majority has confirmed it. A member confirms the moment at which the probe that it
 * has answered was sent. So an outage of the network stops this clock at its very beginning, and neither the outage nor
 * a pause of the server's process counts against any mount. Advanced by one thread, read by any.
 */
final class MajorityClock {
    /** An older confirmation says nothing of now. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final int othersNeeded;
    private volatile long confirmed;
    private volatile boolean started;
    private volatile long backoffEnd;
    private volatile long gapEnd;

    /** @param othersNeeded members that make a majority together with the server's own */
    MajorityClock(int othersNeeded) {
        this.othersNeeded = othersNeeded;
    }

    /**
     * @param moments the last that each other member has confirmed
     * @param maxStepNanos what counts of a gap between two confirmations
     * @return how far this clock has advanced
     */
    long advance(long now, List<Long> moments, long maxStepNanos) {
        if (moments.size() < othersNeeded) {
            return 0;
        }
        long age = othersNeeded == 0
                ? 0
                : moments.stream().mapToLong(moment -> now - moment).sorted().toArray()[othersNeeded - 1];
        long step = started ? now - age - confirmed : 0;
        if (step < 0) {
            return 0;
        }
        if (!started) {
            backoffEnd = now;
        } else if (step > maxStepNanos && now + step + maxStepNanos - backoffEnd > 0) {
            backoffEnd = now + step + maxStepNanos;
        }
        if (!started || step > maxStepNanos) {
            gapEnd = now;
        }
        confirmed = now - age;
        started = true;
        return Math.min(step, maxStepNanos);
    }

    /** Whether a majority was ever heard. */
    boolean isStarted() {
        return started;
    }

    /**
     * Whether the last gap has ended less than its own length ago. TCP doubles its pause with each lost segment, so the
     * connection of a healthy mount may still be silent.
     */
    boolean isAfterGap(long now) {
        return started && backoffEnd - now > 0;
    }

    /** Returns how long this clock has run without a gap. */
    long steadyNanos(long now) {
        return now - gapEnd;
    }

    /** The last moment that a majority has confirmed. */
    long confirmed() {
        return confirmed;
    }

    /** Whether that was a moment ago. */
    boolean isRunning(long now) {
        return othersNeeded == 0 || (started && now - confirmed < FRESH_NANOS);
    }
}
