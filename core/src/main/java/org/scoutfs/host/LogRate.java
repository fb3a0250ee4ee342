package org.scoutfs.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Warnings that may come by the thousand: ten a minute are logged, and then how many were not. Safe for all threads.
 */
public final class LogRate {
    static final int LINES = 10;
    static final long WINDOW_NANOS = 60_000_000_000L;

    private final HostClock clock;
    private final System.Logger log;
    private final String leftOutText;

    @GuardedBy("this")
    private long windowStart;

    @GuardedBy("this")
    private int logged;

    @GuardedBy("this")
    private long leftOut;

    /** @param leftOutText what is said after the number of those that were left out */
    public LogRate(HostClock clock, System.Logger log, String leftOutText) {
        this.clock = clock;
        this.log = log;
        this.leftOutText = leftOutText;
        this.windowStart = clock.nanoTime() - WINDOW_NANOS;
    }

    /** Logs a warning, unless there were too many: then its text is not made. */
    public void log(Supplier<String> text) {
        if (isLogged()) {
            // as it is: no braces are filled in
            log.log(System.Logger.Level.WARNING, text.get());
        }
    }

    private synchronized boolean isLogged() {
        long now = clock.nanoTime();
        // while some were left out the window ends when they are told
        if (leftOut == 0 && now - windowStart >= WINDOW_NANOS) {
            windowStart = now;
            logged = 0;
        }
        if (logged < LINES) {
            logged++;
            return true;
        }
        leftOut++;
        if (leftOut == 1) {
            String ident = MountIdent.current();
            try {
                clock.schedule(
                        "log rate", windowStart + WINDOW_NANOS - now, () -> MountIdent.run(ident, this::reportLeftOut));
            } catch (RejectedExecutionException e) {
                // the mount ends
            }
        }
        return false;
    }

    private void reportLeftOut() {
        long number;
        synchronized (this) {
            number = leftOut;
            leftOut = 0;
            logged = 0;
            windowStart = clock.nanoTime();
        }
        log.log(System.Logger.Level.WARNING, "{0} {1}", Long.toString(number), leftOutText);
    }
}
