package org.scoutfs.app.bulk;

import java.lang.foreign.MemorySegment;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.error.FsException;

/**
 * Runs batches on one directory: through the daemon of a mounted volume ({@link VolumeDirectory}), or by system calls
 * ({@link LocalDirectory}).
 */
@FunctionalInterface
interface BatchRunner {
    /**
     * As {@link BulkOrder#run} does it.
     *
     * @param in native memory, as {@code out}
     * @throws FsException if the batch as a whole cannot be run
     */
    void run(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException;

    /**
     * Makes the changes in a directory of this machine durable, and gives back what it holds.
     *
     * @throws FsException if they may be lost
     */
    default void close() throws FsException {}
}
