package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.scoutfs.archive.threads.Workers;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostThreads;

/**
 * Passes records on to a visitor in batches, in their order, while the next ones are read from the volume. This
 * optimization lets a large update of the catalog use two processors ({@code bench/run transfers --only fresh small}).
 * Not thread-safe.
 */
final class VisitorThread implements CatalogSource.Visitor, AutoCloseable {
    private static final int BATCH_BYTES = 512 << 10;

    /** A record takes about this much memory besides its value. */
    private static final int OBJECT_BYTES = 64;

    private final CatalogSource.Visitor visitor;
    private final Workers thread;
    private CompletableFuture<Void> visiting = CompletableFuture.completedFuture(null);
    private List<CatalogRecord> batch = new ArrayList<>();
    private long bytes;

    VisitorThread(CatalogSource.Visitor visitor, HostThreads threads) {
        this.visitor = visitor;
        this.thread = new Workers("archive-records", 1, threads::platform);
    }

    /** Throws what the visitor has thrown for an earlier record. */
    @Override
    public void record(CatalogRecord record) throws FsException, IOException {
        batch.add(record);
        bytes += record.value().length + OBJECT_BYTES;
        if (bytes >= BATCH_BYTES) {
            await();
            List<CatalogRecord> full = batch;
            batch = new ArrayList<>();
            bytes = 0;
            visiting = CompletableFuture.runAsync(
                    () -> {
                        try {
                            visit(full);
                        } catch (FsException | IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    thread);
        }
    }

    /** Returns when the visitor has got all records. */
    void finish() throws FsException, IOException {
        await();
        visit(batch);
    }

    private void visit(List<CatalogRecord> records) throws FsException, IOException {
        for (CatalogRecord record : records) {
            visitor.record(record);
        }
    }

    private void await() throws FsException, IOException {
        try {
            visiting.join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case FsException fs -> throw fs;
                case IOException io -> throw io;
                case RuntimeException bug -> throw bug;
                case Error error -> throw error;
                case null, default -> throw e;
            }
        }
    }

    /** Returns when the visitor is no longer in use. */
    @Override
    public void close() {
        visiting.exceptionally(_ -> null).join();
        thread.close();
    }
}
