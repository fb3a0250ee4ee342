package org.scoutfs.archive;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.scoutfs.error.FsException;

/** Waits for the results of tasks that run in an executor. */
public final class Tasks {
    private Tasks() {}

    /**
     * Waits for a task and returns its result. Rethrows its FsException, IOException or RejectedExecutionException, and
     * wraps any other failure in an IllegalStateException.
     */
    public static <T> T await(Future<T> future) throws FsException, IOException, InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case FsException fs -> throw fs;
                case IOException io -> throw io;
                case RejectedExecutionException ending -> throw ending;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }
}
