package org.scoutfs.archive.tape.jobs;

import java.io.IOException;
import org.scoutfs.error.FsException;

/**
 * One kind of work at the drives. It has a thread of its own, beside the writer, recalls and other jobs. It may be
 * killed at any moment, and must then be safe to repeat.
 */
@FunctionalInterface
public interface TapeJob {
    /**
     * It has failed if it throws, or has reported a {@link JobContext#problem}.
     *
     * @throws IllegalArgumentException for arguments that it does not understand
     */
    void run(JobContext job) throws IOException, FsException, InterruptedException;
}
