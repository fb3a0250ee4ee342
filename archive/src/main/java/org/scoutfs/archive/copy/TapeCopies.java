package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.report.LibraryReport;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.drives.CartridgeWriter;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.archive.tape.drives.NoCartridgeException;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * The writer of a tape store. The archiver queues files and collects the results; one other thread calls {@link #turn},
 * which takes as long as there is something to write. So hours of writing hold up neither other stores nor the catalog.
 */
public final class TapeCopies {
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Enough to close a bad cartridge and try the next. */
    private static final int MAX_FAILURES = 4;

    final TapeQueue queue;

    private final TapeCatalog catalog;
    private final ArchiveStore store;
    private final Staging staging;
    private final FileArchiver files;
    private final ExecutorService threads;
    private final Libraries libraries;
    private final Host host;
    private final AgentLog log;
    private final Map<Long, TapeBatch.Pieces> begun = new HashMap<>();
    private volatile boolean flushing;
    private volatile boolean writing;
    private volatile @Nullable IOException failure;

    /** In a row, with no archive confirmed in between. */
    private volatile int failures;

    private long notBeforeNanos;

    TapeCopies(
            ArchiveStore store,
            Staging staging,
            FileArchiver files,
            ExecutorService threads,
            Libraries libraries,
            boolean once,
            Host host) {
        this.store = store;
        this.staging = staging;
        this.files = files;
        this.threads = threads;
        this.libraries = libraries;
        this.host = host;
        this.log = staging.log();
        this.queue = new TapeQueue(host.clock(), libraries.settings(store));
        this.catalog = new TapeCatalog(store, libraries.settings(store), once, host, log);
        this.notBeforeNanos = host.clock().nanoTime();
    }

    /** Under which its failures are reported as those of a store. */
    public static long troubleKey(ArchiveStore store) {
        return store.id() ^ 1;
    }

    public TapeCatalog catalog() {
        return catalog;
    }

    /** Files that wait for tape, or for their records. Any thread. */
    public int queued() {
        return queue.size();
    }

    /** What waits for it, and so many recalls. Any thread. */
    public LibraryReport.Queues queues(long recalls) {
        return queue.report(recalls);
    }

    /** Any thread. */
    public boolean isWriting() {
        return writing;
    }

    /**
     * Writes if a batch or the catalog is due. A failure is reported, and a later turn tries again.
     *
     * @param stop when true, what was written is confirmed, and the turn ends
     */
    public void turn(BooleanSupplier stop) {
        turn(queue.isDue(flushing), stop);
    }

    /** As {@link #turn}, and leaves the files in their queue. */
    public void turnOfCatalog(BooleanSupplier stop) {
        turn(false, stop);
    }

    private void turn(boolean filesAreDue, BooleanSupplier stop) {
        if (host.clock().nanoTime() - notBeforeNanos < 0 || stop.getAsBoolean()) {
            return;
        }
        try {
            if (!filesAreDue && !catalog.isDue(false)) {
                // the failure was that of a copy of the catalog which is no longer needed
                if (failure != null && queue.size() == 0) {
                    recovered();
                }
                return;
            }
            writing = true;
            write(filesAreDue, stop);
            recovered();
        } catch (IOException e) {
            failed(e, stop);
        } catch (FsException e) {
            failed(new IOException("the volume fails: " + Failures.line(e), e), stop);
        } finally {
            writing = false;
        }
    }

    private void write(boolean withFiles, BooleanSupplier stop) throws FsException, IOException {
        try (TapeBatch batch = new TapeBatch(store, staging, files, queue, threads, catalog, begun, stop);
                CartridgeWriter writer = new CartridgeWriter(store, libraries, host, stop, (label, archive) -> {
                    batch.confirmed(label, archive);
                    recovered();
                })) {
            if (withFiles) {
                do {
                    batch.writeRound(writer);
                } while (queue.hasMore(flushing) && !stop.getAsBoolean());
            } else {
                catalog.write(writer, stop);
            }
            writer.confirm();
        }
    }

    private void recovered() {
        failures = 0;
        failure = null;
        log.troubles().over(ArchiveTrouble.STORE, troubleKey(store));
    }

    private void failed(IOException why, BooleanSupplier stop) {
        int before = failures;
        notBeforeNanos = host.clock().nanoTime()
                + (why instanceof NoCartridgeException
                        ? FIRST_RETRY_NANOS
                        : Math.min(MAX_RETRY_NANOS, FIRST_RETRY_NANOS << Math.min(before, 10)));
        if (stop.getAsBoolean() || !staging.volume().isAlive()) {
            return;
        }
        IOException last = failure;
        if (last == null || !Reason.of(last).equals(Reason.of(why))) {
            log.problem("cannot write to the tapes of " + store.location() + ", will try again: " + Reason.of(why));
        }
        log.troubles().storeFails(troubleKey(store), Reason.of(why));
        failure = why;
        failures = before + 1;
    }

    /** While it is on, files do not wait for others. */
    void flush(boolean on) {
        flushing = on;
    }

    /** For a caller that waits. @throws IOException if writing fails again and again */
    public void requireProgress() throws IOException {
        IOException why = failure;
        if (why != null && (why instanceof NoCartridgeException || failures > MAX_FAILURES)) {
            throw new IOException("cannot write to the tapes of " + store.location() + ": " + Reason.of(why), why);
        }
    }
}
