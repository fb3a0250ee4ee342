package org.scoutfs.archive.prune;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** Removes the copies that nothing needs from one kind of store. */
public interface Sweeper {
    /** The sweeper for directories and buckets, which deletes the objects. */
    Sweeper OBJECTS = new Sweeper() {
        @Override
        public void sweep(Job job) throws FsException, IOException {
            job.decisions.run(job.cutOff);
        }

        @Override
        public String remark(ArchiveStore store, Prune.Result result, PruneOptions options) throws IOException {
            return result.objects() == 0 && options.keepStatesSeconds() > 0 && store.isFull()
                    ? "the store is full, and all its contents are recent or needed; with --min-age 0 and"
                            + " --discard-past prune gives up the past, and removes the copies of all removed files"
                    : "";
        }
    };

    /**
     * The parameters of one sweep of a store.
     *
     * @param cutOff a Unix time; copies that were written later stay
     * @param writingSeconds the current time if an agent may be writing; else 0
     * @param memoryBytes the memory for each sorted set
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

    /** Returns a remark on a result for the administrator; empty if there is none. */
    String remark(ArchiveStore store, Prune.Result result, PruneOptions options) throws IOException;
}
