package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.error.FsException;

/**
 * One kind of work at the drives. A job runs in its own thread, in parallel with the writer, recalls and other jobs. It
 * may be killed at any moment, and must then be safe to repeat.
 */
@FunctionalInterface
public interface TapeJob {
    /**
     * Runs the job. The job has failed if this method throws or has reported a {@link JobContext#problem}.
     *
     * @throws IllegalArgumentException if the job does not understand its arguments
     */
    void run(JobContext job) throws IOException, FsException, InterruptedException;
}
