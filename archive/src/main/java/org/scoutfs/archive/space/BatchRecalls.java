package org.scoutfs.archive.space;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;

/**
 * Stages a batch of requested files on behalf of the agent that serves the requests. That agent also ends the requests.
 */
public final class BatchRecalls {

    /** The pseudo user under which batches are queued, so that they take turns with the requests of real users. */
    private static final int UID = -1;

    private BatchRecalls() {}

    /**
     * Describes requested files to their {@link SharedQueue}.
     *
     * @param isAwaited whether a program waits for a file
     */
    record Items(Staging staging, LongPredicate isAwaited) implements SharedQueue.Items<OfflineFile> {
        @Override
        public Batch.Entry entry(OfflineFile file) {
            return new Batch.Entry(file.ino(), 0);
        }

        @Override
        public long bytes(OfflineFile file) {
            return file.bytes();
        }

        @Override
        public boolean isMovable(OfflineFile file) {
            return !isAwaited.test(file.ino())
                    && file.copies().stream()
                            .anyMatch(copy -> !copy.store().layout().needsDrives());
        }

        /**
         * Reserves room on the data device for a batch. This is done here, because no mover sees what the others are
         * about to stage.
         */
        @Override
        public boolean admit(long bytes) throws FsException {
            return staging.space.reserve(bytes, StageSpace.Claim.REQUEST);
        }
    }

    /**
     * Stages the files of a batch, and returns the inode numbers of those that were staged. After a stop request it
     * returns at once, but the queue keeps staging the files that it has.
     */
    public static Set<Long> run(Batch batch, RecallQueue queue, BooleanSupplier stop)
            throws FsException, InterruptedException {
        Staging staging = queue.staging();
        List<OfflineFile> files = staging.files().facts(batch.inos(), (_, _) -> {}).stream()
                .filter(file -> OfflineFile.isOffline(file)
                        && !file.marks(IndexMark.Kind.STAGE).isEmpty())
                .filter(file -> queue.takesRequest(file.ino(), false))
                .map(staging::offline)
                .toList();
        Map<Long, RecallResult> results = queue.stageAll(files, UID, stop);
        results.values().removeIf(result -> !(result instanceof RecallResult.Staged));
        return results.keySet();
    }
}
