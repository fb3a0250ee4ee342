package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;

/**
 * Copies a batch of files into a store on behalf of the agent that archives into it. The tag of each file in the batch
 * is its data version.
 */
public final class BatchCopies {
    private BatchCopies() {}

    /**
     * Describes the files that a {@link StoreWriter} has to copy to the {@link SharedQueue} that shares them with other
     * hosts.
     */
    record Items(StoreSet stores, Runnable wake) implements SharedQueue.Items<StoreWriter.Item> {
        @Override
        public Batch.Entry entry(StoreWriter.Item file) {
            return new Batch.Entry(file.ino(), file.state().version());
        }

        @Override
        public long bytes(StoreWriter.Item file) {
            return file.bytes();
        }

        /**
         * Whether another host may copy the file. A mover abandons a file that changes, so it gets no large file that
         * never settles. Released contents are read from another store, whose traffic limit also applies.
         */
        @Override
        public boolean isMovable(StoreWriter.Item file) {
            return (file.unchanged() || Copier.isSmall(file.state()))
                    && (file.state().offline() == 0 || file.elsewhere() && !Job.STAGE.isLimited(stores));
        }

        @Override
        public void returned() {
            wake.run();
        }
    }

    /**
     * Copies the files of a batch and sets their records. Returns the inode numbers of the files that have got records.
     *
     * @param threadCount the number of threads of the executor
     */
    public static Set<Long> run(
            Batch batch, Staging staging, ArchiveStore store, ExecutorService threads, int threadCount)
            throws FsException, IOException, InterruptedException {
        store.check(Need.WRITE);
        Map<Long, Long> versions = batch.tags();
        FileResults files = new FileResults(staging, store);
        Records records = new Records(staging.context(), store, files, threads);
        List<StoreWriter.Item> due = new ArrayList<>();
        for (FileStatus file : staging.files().read(batch.inos())) {
            if (file.needsCopyIn(store)
                    && Objects.equals(versions.get(file.ino()), file.facts().version())) {
                records.expect(file);
                due.add(StoreWriter.Item.of(
                        file, true, SumCheck.of(file.facts()).isGiven(), staging.stores()));
            }
        }
        Set<Long> archived = new HashSet<>();
        try (ObjectsWriter writer = new ObjectsWriter(staging, store, files, threads, threadCount, () -> {})) {
            writer.addLocal(due);
            do {
                for (List<StoreWriter.Done> some = writer.confirmed(); !some.isEmpty(); some = writer.confirmed()) {
                    // The agent that archives may have written a stamp meanwhile that this host lacks.
                    store.check(Need.READ);
                    records
                            .set(some.stream()
                                    .map(file -> file.result().written())
                                    .filter(Objects::nonNull)
                                    .toList())
                            .stream()
                            .filter(file -> file.result().outcome() == Result.Outcome.ARCHIVED)
                            .forEach(file -> archived.add(file.ino()));
                }
            } while (!staging.context().isStopped() && writer.await());
        } finally {
            // Withdraw this agent's reports: the other agent retries the files, and reports those that still fail.
            due.forEach(file -> files.clearTroubles(file.ino()));
        }
        return archived;
    }
}
