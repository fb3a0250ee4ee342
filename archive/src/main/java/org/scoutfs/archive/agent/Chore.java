package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Work that a loop of the agent does again and again. A repeated failure is logged only once, and the work is retried
 * after a growing pause. One thread at a time uses a chore.
 */
final class Chore {
    private static final long FIRST_RETRY_MS = 2500;
    private static final long MAX_RETRY_MS = 10_000;
    private static final long MAX_PAUSE_MS = TimeUnit.DAYS.toMillis(1);

    private final SessionThreads threads;
    private final HostClock clock;
    private final String failure;
    private final SessionThreads.Task task;
    private BooleanSupplier asked = () -> false;
    private long nextNanos;
    private long retryMs = FIRST_RETRY_MS;

    /** Why the last run has failed; null if it has not. */
    private @Nullable String reported;

    /** @param failure the text that the log shows before the reason of a failure */
    Chore(SessionThreads threads, HostClock clock, String failure, SessionThreads.Task task) {
        this.threads = threads;
        this.clock = clock;
        this.failure = failure;
        this.task = task;
        this.nextNanos = clock.nanoTime();
    }

    /** Ends each pause early when a condition is true after a wake-up, except for the pause after a failure. */
    Chore alsoWhen(BooleanSupplier condition) {
        asked = condition;
        return this;
    }

    /** Puts off the next run. */
    Chore after(long ms) {
        nextNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, MAX_PAUSE_MS));
        return this;
    }

    boolean isAsked() {
        return reported == null && asked.getAsBoolean();
    }

    /** Returns the time until the next run; 0 if it is due. */
    long pauseMs() {
        return Math.max(0, Math.ceilDiv(nextNanos - clock.nanoTime(), TimeUnit.MILLISECONDS.toNanos(1)));
    }

    void run() throws InterruptedException {
        try {
            after(task.run());
            reported = null;
            retryMs = FIRST_RETRY_MS;
        } catch (FsException | IOException e) {
            String reason = SessionThreads.reason(e);
            threads.failed(e, reason.equals(reported) ? "" : failure + ": " + reason);
            reported = reason;
            after(retryMs);
            retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
        }
    }
}
