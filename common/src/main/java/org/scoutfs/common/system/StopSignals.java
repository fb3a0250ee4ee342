package org.scoutfs.common.system;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks a command to end after its present batch when SIGINT or SIGTERM comes. A second signal ends the process at once,
 * and so does a batch that takes too long. All threads.
 */
public final class StopSignals {
    /** The exit codes are those of shells: 128 and the number of the signal. */
    private static final int INTERRUPTED = 130;

    private static final int TERMINATED = 143;
    private static final int TIMEOUT_SECONDS = 10;

    private volatile int exitCode;

    /** Takes over both signals for this process. */
    public void install() {
        Signals.on("INT", () -> stop(INTERRUPTED));
        Signals.on("TERM", () -> stop(TERMINATED));
    }

    public boolean hasCome() {
        return exitCode != 0;
    }

    /** Returns the exit code for the signal that has come. */
    public int exitCode() {
        return exitCode;
    }

    private void stop(int code) {
        if (hasCome()) {
            Runtime.getRuntime().halt(code);
        }
        exitCode = code;
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(code));
    }
}
