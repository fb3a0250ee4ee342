package org.scoutfs.archive;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.host.HostClock;

/**
 * Shows how far one step of a long job is, and how long it will take at its rate so far. A terminal shows each report,
 * and the log one a minute. Not thread-safe.
 */
public final class JobProgress {
    private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SHOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Before this time, the rate says too little. */
    private static final long ESTIMATE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The rate is that of one to two such times, because a job that goes on skips what was done before. */
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Sample(long done, long nanos) {}

    private final AgentLog log;
    private final HostClock clock;
    private String step = "";
    private Sample first = new Sample(0, 0);
    private Sample second = first;
    private long shownNanos;
    private long loggedNanos;
    private volatile String text = "";

    public JobProgress(AgentLog log, HostClock clock) {
        this.log = log;
        this.clock = clock;
        this.loggedNanos = clock.nanoTime();
    }

    /**
     * Reports the progress of a step that counts things.
     *
     * @param what names the step; another text begins another step
     * @param all 0 if it is not known
     */
    public void at(String what, long done, long all) {
        if (!what.equals(step) || clock.nanoTime() - shownNanos >= SHOW_NANOS) {
            show(String.format(Locale.ROOT, "%s: %,d", what, done)
                    + (all < done || all == 0 ? "" : String.format(Locale.ROOT, " of %,d", all))
                    + timeLeft(what, done, all));
        }
    }

    /** Returns a comma and the time that a step will still take; empty while that is not known. */
    public String timeLeft(String what, long done, long all) {
        Sample now = new Sample(done, clock.nanoTime());
        if (!what.equals(step) || done < second.done) {
            step = what;
            first = now;
            second = now;
        } else if (now.nanos - second.nanos >= WINDOW_NANOS && done > second.done) {
            first = second;
            second = now;
        }
        long nanos = now.nanos - first.nanos;
        return done > first.done && all > done && nanos >= ESTIMATE_NANOS
                ? ", about " + Amounts.longDuration(Math.round(nanos / 1e9 * (all - done) / (done - first.done)))
                        + " left"
                : "";
    }

    /** Reports a step that has no measure. */
    public void show(String report) {
        if (report.equals(text) && clock.nanoTime() - shownNanos < SHOW_NANOS) {
            return;
        }
        text = report;
        shownNanos = clock.nanoTime();
        log.progress(report);
        if (shownNanos - loggedNanos >= LOG_NANOS) {
            loggedNanos = shownNanos;
            log.logProgress(report);
        }
    }

    /** Returns the last report. Any thread may call it. */
    public String text() {
        return text;
    }
}
