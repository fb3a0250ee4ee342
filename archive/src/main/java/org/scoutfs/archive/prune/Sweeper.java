package org.scoutfs.archive.prune;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** How a store gets rid of the copies that nothing needs. */
public interface Sweeper {
    /** The way of directories and buckets: objects are deleted. */
    Sweeper OBJECTS = new Sweeper() {
        @Override
        public void sweep(Job job) throws FsException, IOException {
            job.decisions.run(job.cutOff);
        }

        @Override
        public String remark(ArchiveStore store, Prune.Result result, PruneOptions options) throws IOException {
            return result.objects() == 0 && options.keepStatesSeconds() > 0 && store.isFull()
                    ? "the store is full, and all its contents are young or needed; with --min-age 0 and --keep-states"
                            + " 0 prune gives up the past, and removes the copies of all removed files"
                    : "";
        }
    };

    /**
     * One sweep of a store.
     *
     * @param cutOff copies with a later time stay
     * @param writingSeconds the present time if an agent may be writing; else 0
     * @param memoryBytes for each set that is sorted
     */
    record Job(
            ArchiveStore store,
            Sweep decisions,
            Report report,
            long cutOff,
            long writingSeconds,
            boolean dryRun,
            long memoryBytes) {}

    void sweep(Job job) throws FsException, IOException;

    /** Returns what the administrator has to know of a result; empty if there is nothing. */
    String remark(ArchiveStore store, Prune.Result result, PruneOptions options) throws IOException;
}
