package org.scoutfs.archive.threads;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.scoutfs.error.FsException;

/** Results of the threads of an executor. */
public final class Tasks {
    private Tasks() {}

    /** What a task has made, or has thrown. */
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
