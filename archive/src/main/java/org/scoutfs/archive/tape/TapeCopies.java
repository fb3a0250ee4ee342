package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.copy.FileResults;
import org.scoutfs.archive.copy.Result;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Pauses;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * The writer of a tape store. The archiver queues files and collects the results. A separate thread calls
 * {@link #writeIfDue}, which lasts as long as there is something to write, so hours of writing delay neither other
 * stores nor the catalog. A large backlog gets additional writers.
 */
public final class TapeCopies implements StoreWriter {
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * How long the writer keeps its drive after a batch, waiting for the state with the batch's records. Writing that
     * state later would need another load.
     */
    private static final long STATE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /**
     * The number of consecutive failures that a waiting caller tolerates. It is high enough to get past a bad cartridge
     * and try the next.
     */
    private static final int MAX_FAILURES = 4;

    /** The maximum number of files that get their records at a time. */
    private static final int RECORDS = 16_384;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The task name under which write failures are reported as troubles of the store. */
    private static final String TASK = "tape";

    private final TapeQueue queue;
    private final TapeCatalog catalog;
    private final ArchiveStore store;
    private final Staging staging;
    private final FileResults files;
    private final ExecutorService threads;
    private final Libraries libraries;
    private final Host host;
    private final AgentLog log;
    private final Map<Long, TapeBatch.Pieces> begun = new ConcurrentHashMap<>();
    private final BooleanSupplier recallsWait;
    private final AtomicLong confirmedTarFiles = new AtomicLong();
    private final AtomicInteger furtherWriters = new AtomicInteger();

    private volatile boolean flushing;
    private volatile boolean writing;
    private volatile @Nullable IOException failure;

    /** The number of consecutive failures, with no tar file confirmed in between. */
    private volatile int failures;

    private volatile long notBeforeNanos;

    public TapeCopies(
            ArchiveStore store,
            Staging staging,
            FileResults files,
            ExecutorService threads,
            Libraries libraries,
            BooleanSupplier recallsWait,
            boolean once,
            Host host) {
        this.recallsWait = recallsWait;
        this.store = store;
        this.staging = staging;
        this.files = files;
        this.threads = threads;
        this.libraries = libraries;
        this.host = host;
        this.log = staging.log();
        this.queue = new TapeQueue(
                host.clock(), libraries.settings(store), staging.context().pressure());
        this.catalog = new TapeCatalog(store, libraries, once, host, log);
        this.notBeforeNanos = host.clock().nanoTime();
    }

    @Override
    public void add(List<Item> due) throws FsException, IOException {
        for (Item item : due) {
            // The thread with the drive must not wait for offline contents, so they are staged here.
            Result result = item.state().offline() == 0 || item.elsewhere()
                    ? null
                    : files.withFile(item.ino(), Volume.Access.READ, file -> stage(item, file));
            if (result == null || result.outcome() == Result.Outcome.IN_FLIGHT) {
                queue.add(item);
            } else {
                queue.done(new Done(item.ino(), result));
            }
        }
    }

    /** Updates the sizes of queued files. A file that was still growing when it was queued may fill a batch now. */
    @Override
    public void changed(List<Long> inos) throws FsException {
        for (FileStatus file :
                inos.isEmpty() ? List.<FileStatus>of() : staging.files().read(inos)) {
            queue.resize(file.ino(), Item.bytes(file.state()));
        }
    }

    private Result stage(Item item, VolumeFile file) throws FsException, IOException {
        Result unstaged = FileResults.isOffline(file, file.state()) ? files.stageFirst(item.ino(), file) : null;
        return Objects.requireNonNullElse(unstaged, Result.of(Result.Outcome.IN_FLIGHT));
    }

    @Override
    public boolean hasBacklog() {
        return queue.hasBatch();
    }

    @Override
    public boolean contains(long ino) {
        return queue.contains(ino);
    }

    @Override
    public List<Done> confirmed() {
        return queue.collect(RECORDS);
    }

    /**
     * Does not start writing the queued files, because a batch on tape is too costly just for a state of the catalog.
     */
    @Override
    public void flush() {
        flushing = false;
    }

    @Override
    public boolean await() throws IOException, InterruptedException {
        flushing = queue.size() > 0;
        if (flushing && !queue.hasDone()) {
            // Nothing is written once another agent has taken the store over.
            store.checkLocks();
            requireProgress();
            host.clock().sleep(POLL_NANOS);
        }
        return flushing;
    }

    @Override
    public void recorded() throws FsException {
        staging.volume().sync();
        catalog.recorded();
    }

    /** Keeps the queue of files to write, because they may already be on tape. */
    @Override
    public void close() {
        flushing = false;
    }

    public TapeCatalog catalog() {
        return catalog;
    }

    /** Returns the status of the write queue, together with the given number of recalls. Any thread may call it. */
    public LibraryReport.Queues queues(long recalls) {
        return queue.report(recalls);
    }

    /** Returns whether any writer is at work. Any thread may call it. */
    public boolean isWriting() {
        return writing || furtherWriters.get() > 0;
    }

    /**
     * Starts an additional writer if a whole batch is waiting, and a drive and a cartridge are available. Only one
     * thread calls it.
     */
    public void addWriter(Consumer<Runnable> start, BooleanSupplier stop) throws IOException {
        if (writing
                && queue.hasBatch()
                && failure == null
                && furtherWriters.get() + 1 < drives()
                && libraries.of(store).hasDriveForWork()
                && CartridgeWriter.hasSpareCartridge(store, libraries)) {

            furtherWriters.incrementAndGet();
            start.accept(() -> {
                try {
                    attempt(() -> writeFurther(stop), stop);
                } finally {
                    furtherWriters.decrementAndGet();
                }
            });
        }
    }

    /**
     * Implements {@code scoutfs tape write}: starts a batch, and waits until all files that are now queued have their
     * results. If no file is queued, it writes the latest state of the catalog.
     */
    public void writeNow(Consumer<String> print, Consumer<String> progress, BooleanSupplier stop) throws IOException {
        Set<Long> files = queue.makeDue();
        int count = files.size();
        notBeforeNanos = host.clock().nanoTime();
        IOException before = failure;
        for (; !files.isEmpty(); files.removeIf(ino -> !queue.contains(ino))) {
            progress.accept(Counted.of(files.size(), "file") + " to write");
            pause(before, stop);
        }
        if (count > 0) {
            print.accept("wrote the batch of " + Counted.of(count, "file"));
            return;
        }
        print.accept("no file waits for tape; a file joins the queue when it has settled");
        catalog.awaited.incrementAndGet();
        try {
            while (!catalog.isCurrent()) {
                IOException unreadable = catalog.unreadable();
                if (unreadable != null) {
                    throw new IOException("the catalog is not written: " + Reason.of(unreadable), unreadable);
                }
                pause(before, stop);
            }
        } finally {
            catalog.awaited.decrementAndGet();
        }
        print.accept("the latest state of the catalog is on tape");
    }

    /** Lets a command wait for the writer. A failure from before the command does not end that. */
    private void pause(@Nullable IOException before, BooleanSupplier stop) throws IOException {
        if (!Objects.equals(failure, before)) {
            requireProgress();
        }
        Pauses.sleep(host.clock(), stop, 10 * POLL_NANOS);
    }

    /**
     * Writes to tape if a batch or the catalog is due. A failure is reported, and a later call tries again.
     *
     * @param stop when it returns true, what was written is confirmed and the call returns
     */
    public void writeIfDue(BooleanSupplier stop) {
        writeIfDue(queue.isDue(flushing), stop);
    }

    /** Writes the catalog like {@link #writeIfDue} if it is due, but leaves the files in their queue. */
    public void writeCatalogIfDue(BooleanSupplier stop) {
        writeIfDue(false, stop);
    }

    private void writeIfDue(boolean filesAreDue, BooleanSupplier stop) {
        if (host.clock().nanoTime() - notBeforeNanos < 0 || stop.getAsBoolean()) {
            return;
        }
        attempt(
                () -> {
                    boolean batchFollows = queue.hasWaiting() && !catalog.isUrgent();
                    if (filesAreDue || !batchFollows && catalog.isDue(false)) {
                        writing = true;
                        try {
                            write(filesAreDue, stop);
                        } finally {
                            writing = false;
                        }
                        recovered();
                    } else if (batchFollows) {
                        libraries.of(store).keepLoaded(libraries.writers(store).last());
                    } else if (failure != null && queue.size() == 0) {
                        // No file waits, so the failure concerned a copy of the catalog that is no longer needed, and
                        // is cleared.
                        recovered();
                    }
                },
                stop);
    }

    @FunctionalInterface
    private interface Writing {
        void run() throws FsException, IOException;
    }

    private void attempt(Writing work, BooleanSupplier stop) {
        try {
            work.run();
        } catch (IOException e) {
            failed(e, stop);
        } catch (FsException e) {
            failed(new IOException("the volume has failed: " + Failures.reason(e), e), stop);
        }
    }

    private void write(boolean withFiles, BooleanSupplier stop) throws FsException, IOException {
        try (TapeBatch batch = batch(catalog::writeIfNeeded, stop);
                CartridgeWriter writer = writer(batch, stop)) {
            boolean more = withFiles;
            while (more) {
                long before = confirmedTarFiles.get();
                do {
                    batch.writeRound(writer, drives());
                } while (queue.hasMore(flushing) && !stop.getAsBoolean());
                writer.confirm();
                more = confirmedTarFiles.get() > before && awaitState(writer, stop);
            }
            if (!withFiles) {
                catalog.write(writer, stop);
            }
            writer.confirm();
        }
    }

    /**
     * Waits briefly for the state with the records of a batch, and writes it to tape. Returns true if the next batch
     * becomes due first.
     */
    private boolean awaitState(CartridgeWriter writer, BooleanSupplier stop) throws IOException {
        long start = host.clock().nanoTime();
        while (catalog.followsBatches()
                && writer.isLoaded()
                && host.clock().nanoTime() - start < STATE_NANOS
                && !stop.getAsBoolean()
                && !recallsWait.getAsBoolean()
                && !writer.isCartridgeWanted()) {
            if (queue.isDue(flushing)) {
                return true;
            }
            if (!queue.hasDone() && catalog.hasNewRecords()) {
                catalog.write(writer, stop);
                break;
            }
            Pauses.sleep(host.clock(), () -> false, 10 * POLL_NANOS);
        }
        return false;
    }

    /** Runs an additional writer. It stops when the backlog is gone, or when other work waits for a drive. */
    private void writeFurther(BooleanSupplier stop) throws FsException, IOException {
        try (TapeBatch batch = batch(catalog.ofFurtherWriter(), stop);
                CartridgeWriter writer = writer(batch, stop).withOwnCartridges()) {

            while (queue.hasBatch() && !stop.getAsBoolean() && !writer.isDriveWanted()) {
                batch.writeRound(writer, drives());
            }
            writer.confirm();
        } catch (NoCartridgeException e) {
            // This additional writer just ends. The first writer reports the lack of cartridges, if it has none either.
        }
    }

    private int drives() throws IOException {
        return libraries.of(store).drivesForWork();
    }

    private TapeBatch batch(TapeCatalog.Keeper keeper, BooleanSupplier stop) {
        return new TapeBatch(store, staging, files, queue, threads, keeper, begun, stop);
    }

    private CartridgeWriter writer(TapeBatch batch, BooleanSupplier stop) {
        return new CartridgeWriter(store, libraries, host, stop, (label, tarFile) -> {
            batch.confirmed(label, tarFile);
            confirmedTarFiles.incrementAndGet();
            recovered();
        });
    }

    private void recovered() {
        failures = 0;
        failure = null;
        log.troubles().clearStoreFailure(store.id(), TASK);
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
        log.troubles().reportStoreFailure(store.id(), TASK, Reason.of(why));
        failure = why;
        failures = before + 1;
    }

    /**
     * Lets a caller that waits for the writer give up.
     *
     * @throws IOException if writing has failed repeatedly, or there is no cartridge to write on
     */
    public void requireProgress() throws IOException {
        IOException why = failure;
        if (why != null && (why instanceof NoCartridgeException || failures > MAX_FAILURES)) {
            throw new IOException("cannot write to the tapes of " + store.location() + ": " + Reason.of(why), why);
        }
    }
}
