package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.FirstState;
import org.scoutfs.archive.catalog.RemovalIndexer;
import org.scoutfs.archive.copy.BusyNames;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.record.CatalogMark;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.JobProgress;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * Keeps the catalog in one store up to date while this agent is the one that archives into it, so that the volume can
 * be restored from the store. A lock lets only one thread update the catalog at a time. A merge runs concurrently, on
 * its own thread.
 */
final class CatalogWork implements AutoCloseable {
    private static final long REBUILD_POLL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final String TASK = "catalog";
    private static final int PROGRESS_INODES = 8192;

    private final Volume volume;
    private final StoreWork work;
    private final ArchiveStore store;
    private final Host host;
    private final HostClock clock;
    private final AgentLog log;
    private final Catalog catalog;
    private final BusyNames busyNames;
    private final ReentrantLock updateLock = new ReentrantLock();
    private @Nullable CommittedChanges changes;
    private volatile @Nullable CatalogKeeper keeper;

    private @Nullable RemovalIndexer removals;

    /** The {@link StoreWork#term} in which {@code keeper} was opened. */
    private long term;
    /** Whether the volume has its {@link CatalogMark}, which it gets with the first state. */
    private boolean marked;

    private BooleanSupplier stop = () -> false;
    private UnsavedFiles unsaved;

    private final StateListener listener;

    /**
     * Whether the next state must be written in full, without depending on any earlier segment (file) of the catalog.
     */
    private volatile boolean rebuild;

    private long nextRebuildPollNanos;
    /** How far the volume was read for a state that builds on no other; null while none is being read. */
    private volatile @Nullable JobProgress reading;

    private volatile String status = "";
    private volatile String lastProblem = "";

    /** Makes the archiver finish its pending copies and set their records soon. */
    @FunctionalInterface
    interface Flush {
        void run() throws FsException, IOException, InterruptedException;
    }

    CatalogWork(ArchiveContext context, StoreWork work, StateListener listener) {
        this.host = context.stores().host();
        this.volume = context.volume();
        this.listener = listener;
        this.work = work;
        this.store = work.store();
        this.clock = host.clock();
        this.log = context.log();
        this.catalog = new Catalog(store.storage(), clock, host.random()::nextLong);
        this.busyNames = work.archiver().busyNames(() -> stop.getAsBoolean());
        this.unsaved = new UnsavedFiles(store, busyNames);
        this.nextRebuildPollNanos = clock.nanoTime();
    }

    /**
     * Returns {@code name value} lines for the status: the time of the latest state, and what the catalog has cost.
     * Thread-safe.
     */
    String status() {
        JobProgress first = reading;
        String text = first == null ? "" : first.text();
        return status + (text.isEmpty() ? "" : AgentStatuses.CATALOG_PROGRESS + " " + text + "\n") + listener.status();
    }

    /**
     * Adds a state with the latest changes to the catalog, if this agent archives into the store. A failure is logged,
     * and the next call retries.
     *
     * @param until cancels the update when it returns true
     * @return whether the catalog is up to date
     */
    boolean addState(Flush flush, BooleanSupplier until) throws InterruptedException {
        updateLock.lock();
        try {
            stop = until;
            if (!work.isHeld() || term != work.term()) {
                closeKeeper();
            }
            if (!work.isHeld()) {
                if (work.isOthers()) {
                    log.troubles().clearStoreFailure(store.id(), TASK);
                }
                return false;
            }
            boolean current = update(flush);
            if (current) {
                lastProblem = "";
                log.troubles().clearStoreFailure(store.id(), TASK);
            }
            return current;
        } catch (IOException | FsException e) {
            closeKeeper();
            if (!until.getAsBoolean()) {
                failed(e);
            }
            return false;
        } finally {
            updateLock.unlock();
        }
    }

    /**
     * Merges segments if the latest state consists of many. This may take long; {@link #addState} can run meanwhile.
     */
    void merge() {
        CatalogKeeper kept = keeper;
        try {
            if (kept != null && work.isHeld()) {
                kept.merge();
            }
        } catch (IOException | FsException e) {
            rebuild |= e instanceof DamagedObjectException;
            failed(e);
        }
    }

    private void failed(Exception e) {
        String why = SessionThreads.reason(e);
        if (!volume.isAlive()) {
            return;
        }
        log.troubles().reportStoreFailure(store.id(), TASK, "its catalog of names is not up to date: " + why);
        if (!why.equals(lastProblem)) {
            lastProblem = why;
            log.problem("the catalog of names in " + store.location() + " is not up to date, will try again: " + why);
        }
    }

    private boolean update(Flush flush) throws FsException, IOException, InterruptedException {
        if (clock.nanoTime() - nextRebuildPollNanos >= 0) {
            rebuild |= catalog.isRebuildRequested();
            nextRebuildPollNanos = clock.nanoTime() + REBUILD_POLL_NANOS;
        }
        boolean complete = rebuild;
        CatalogKeeper kept = keeper == null ? open() : keeper;
        if (kept == null) {
            return true;
        }
        if (complete) {
            kept.startAt(Integer.MAX_VALUE);
        }
        unsaved = new UnsavedFiles(store, busyNames);
        long records = listener.records();
        CatalogKeeper.Read read = kept.read();
        if (!unsaved.changed().isEmpty()) {
            // Archive the changed files first, so that the state has copies of as many of its files as possible.
            work.archiver().hint(unsaved.changed());
            flush.run();
            records = listener.records();
            read = kept.read();
        }
        if (read == CatalogKeeper.Read.CHANGED) {
            unsaved.saveBusyNames(kept);
            work.history().confirm();
            status = status(kept.publish(), kept.costs()) + shortfallLine();
            if (complete) {
                rebuild = false;
                catalog.clearRebuildRequest();
                store.damage().remove(DamageNotes.CATALOG);
                log.info("wrote a complete new state of the catalog in " + store.location());
            }
        }
        CatalogState latest = kept.latest();
        if (latest != null && status.isEmpty()) {
            status = status(latest, kept.costs());
        }
        if (latest != null && !marked) {
            CatalogMark.set(volume, store);
            marked = true;
        }
        if (read != CatalogKeeper.Read.INCOMPLETE) {
            listener.latestIs(latest, records);
        }
        return read != CatalogKeeper.Read.INCOMPLETE;
    }

    private String shortfallLine() {
        if (removals == null || removals.shortfall().isEmpty()) {
            return "";
        }
        String text = "the latest state of the catalog does not list all removed names, so 'deleted', 'log' and"
                + " 'undelete' take longer: " + ShownText.of(removals.shortfall());
        log.info(store.location() + ": " + text);
        return AgentStatuses.CATALOG_REMARK + " " + text + "\n";
    }

    private static String status(CatalogState state, CatalogKeeper.Costs costs) {
        return String.format(
                Locale.ROOT,
                "catalog_time %d\ncatalog_records %d\ncatalog_bytes %d\ncatalog_ms %d\n",
                state.unixSeconds(),
                costs.records(),
                costs.bytes(),
                costs.nanos() / 1_000_000);
    }

    private @Nullable CatalogKeeper open() throws FsException, IOException, InterruptedException {
        term = work.term();
        if (CatalogMark.hasVanished(volume, store)) {
            // A missing state keeps prune from deleting the past, whose catalog may still come back.
            catalog.expected().published(0);
        }

        CommittedChanges opened = volume.changes();
        if (opened == null) {
            return null;
        }
        changes = opened;
        catalog.expected().begin();
        marked = false;
        Catalog guarded = catalogOfTerm(term);
        removals = new RemovalIndexer(guarded, volume.indexes()::directoriesAbove, clock);
        CatalogKeeper kept = new CatalogKeeper(
                guarded,
                (afterSeq, visitor) -> opened.read(afterSeq, watched(visitor)),
                clock,
                new FirstState(guarded, new WholeVolume(opened)),
                removals);
        keeper = kept;
        kept.startAt(work.history().firstState());
        return kept;
    }

    private CatalogSource.Visitor watched(CatalogSource.Visitor visitor) {
        return record -> {
            if (stop.getAsBoolean()) {
                throw new InterruptedIOException("the agent is ending");
            }
            unsaved.add(record);
            visitor.record(record);
        };
    }

    private final class WholeVolume implements FirstState.Source {
        private final CommittedChanges opened;

        WholeVolume(CommittedChanges opened) {
            this.opened = opened;
        }

        @Override
        public String history() throws IOException {
            return store.historyId();
        }

        @Override
        public long stableSeq() throws FsException {
            return volume.stableSeq();
        }

        @Override
        public long inodes() throws FsException {
            return opened.inodes();
        }

        @Override
        public CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
                throws FsException, IOException {
            reading = new JobProgress(log, clock);
            unsaved.expectWholeVolume();
            try {
                return opened.readRest(seq, firstIno, watched(visitor));
            } finally {
                reading = null;
            }
        }

        @Override
        public void confirm() throws FsException, IOException {
            work.history().confirm();
        }

        @Override
        public void progress(long done, long all) {
            if (done % PROGRESS_INODES == 0) {
                Objects.requireNonNull(reading)
                        .at("inodes read for a complete catalog in " + store.location(), done, all);
            }
        }
    }

    /**
     * Returns a catalog that publishes states only during one {@link StoreWork#term}. A state that was read before
     * another agent took over could hide the newer states of that agent.
     */
    private Catalog catalogOfTerm(long own) {
        ObjectStorage guarded = store.storage(() -> {
            store.checkOwner();
            if (!work.isHeld() || work.term() != own) {
                throw new IOException("this agent has lost the lock of the store since it read the changes");
            }
        });
        return Catalog.forWriting(guarded, host);
    }

    private void closeKeeper() {
        CatalogKeeper kept = keeper;
        CommittedChanges opened = changes;
        keeper = null;
        changes = null;
        try (opened) {
            if (kept != null) {
                kept.close();
            }
        } catch (IOException e) {
            // Harmless: only data that was not published yet is lost.
        }
    }

    /**
     * Closes the catalog, unless {@link #addState} is still running. A thread that hangs there ends with the process.
     */
    @Override
    public void close() {
        if (updateLock.tryLock()) {
            try {
                closeKeeper();
            } finally {
                updateLock.unlock();
            }
        }
    }
}
