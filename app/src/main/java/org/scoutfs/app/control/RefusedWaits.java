package org.scoutfs.app.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Counted;
import org.scoutfs.host.HostClock;

/**
 * Reports a trouble from the moment that a call fails because too many wait for the archive, until none has failed for
 * an hour. The counters have no time, so a thread polls them also while nobody asks. Safe for all threads.
 */
final class RefusedWaits {
    static final long QUIET_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final List<Counter> counters;
    private final HostClock clock;

    @GuardedBy("this")
    private long seen;

    /** The refusals since the last quiet hour. */
    @GuardedBy("this")
    private long recent;

    @GuardedBy("this")
    private long lastNanos;

    RefusedWaits(Counters all, HostClock clock) {
        // fuse_parked_refused counts the same calls again, and also waits for file locks.
        this.counters = List.of(all.get("data_wait_refused"), all.get("space_wait_refused"));
        this.clock = clock;
        all.troubles().watch(Trouble.WAITS_REFUSED, this::check);
    }

    /** Polls until the thread is interrupted. */
    void run() {
        try {
            while (true) {
                clock.sleep(POLL_NANOS);
                String _ = check();
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    /** Returns the reason of the trouble; empty if there is none. */
    private synchronized String check() {
        long count = counters.stream().mapToLong(Counter::get).sum();
        if (count != seen) {
            recent += count - seen;
            seen = count;
            lastNanos = clock.nanoTime();
        } else if (clock.nanoTime() - lastNanos >= QUIET_NANOS) {
            recent = 0;
        }
        return recent == 0 ? "" : Counted.of(recent, "call has", "calls have") + " failed";
    }
}
