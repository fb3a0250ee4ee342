package org.scoutfs.common.progress;

import java.util.concurrent.TimeUnit;

/**
 * When to say that something still lasts: after 10 seconds, each time after twice as long, and at last every 10
 * minutes. Not thread-safe.
 */
public final class NowAndThen {
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long nextNanos = FIRST_NANOS;

    /** @param lastsNanos how long it has lasted */
    public boolean isTime(long lastsNanos) {
        if (lastsNanos < nextNanos) {
            return false;
        }
        while (nextNanos <= lastsNanos) {
            nextNanos += Math.min(nextNanos, REST_NANOS);
        }
        return true;
    }
}
