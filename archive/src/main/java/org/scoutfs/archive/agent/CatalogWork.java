package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.copy.BusyNames;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * Keeps the catalog in one store up to date while this agent is the one that archives into it: then the volume can be
 * made anew from the store. Threads take turns. A merge runs beside them, on a thread of its own.
 */
final class CatalogWork implements AutoCloseable {
    private static final long REBUILD_POLL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final String TASK = "catalog";

    private final Volume volume;
    private final StoreWork work;
    private final ArchiveStore store;
    private final HostClock clock;
    private final AgentLog log;
    private final Catalog catalog;
    private final BusyNames busyNames;
    private final ReentrantLock turning = new ReentrantLock();
    private @Nullable CommittedChanges changes;
    private volatile @Nullable CatalogKeeper keeper;

    /** The {@link StoreWork#term} that the keeper is of. */
    private long term;

    private BooleanSupplier stop = () -> false;
    private UnsavedFiles unsaved;

    private final StateListener listener;

    /** Whether the next state has to be complete, and need no earlier segment. */
    private volatile boolean rebuild;

    private long nextRebuildPollNanos;
    private volatile String status = "";
    private volatile String lastProblem = "";

    /** Has the archiver record what it can, soon. */
    @FunctionalInterface
    interface Flush {
        void run() throws FsException, IOException, InterruptedException;
    }

    CatalogWork(ArchiveContext context, StoreWork work, StateListener listener) {
        Host host = context.stores().host();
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

    /** Lines of a name and a value: when the latest state was, and what the catalog has cost. Any thread. */
    String status() {
        return status + listener.status();
    }

    /**
     * Adds a state with what has changed, if this agent archives into the store. Problems are reported, and the next
     * turn tries again.
     *
     * @param until when true, the turn is given up
     * @return whether the catalog is current
     */
    boolean turn(Flush flush, BooleanSupplier until) throws InterruptedException {
        turning.lock();
        try {
            stop = until;
            if (!work.isHeld() || term != work.term()) {
                forget();
            }
            if (!work.isHeld()) {
                return false;
            }
            boolean current = update(flush);
            if (current) {
                lastProblem = "";
                log.troubles().storeWorks(store.id(), TASK);
            }
            return current;
        } catch (IOException | FsException e) {
            forget();
            if (!until.getAsBoolean()) {
                failed(e);
            }
            return false;
        } finally {
            turning.unlock();
        }
    }

    /** Merges segments if the latest state has gathered many. May take long; turns go on meanwhile. */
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
        log.troubles().storeFails(store.id(), TASK, "its catalog of names is not up to date: " + why);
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
            // so that the state has the contents of as many of its files as can be had at once
            work.archiver().hint(unsaved.changed());
            flush.run();
            records = listener.records();
            read = kept.read();
        }
        if (read == CatalogKeeper.Read.CHANGED) {
            unsaved.saveBusyNames(kept);
            work.history().confirm();
            status = status(kept.publish(), kept.costs());
            if (complete) {
                rebuild = false;
                catalog.rebuilt();
                store.damage().remove(DamageNotes.CATALOG);
                log.info("wrote a complete new state of the catalog in " + store.location());
            }
        }
        CatalogState latest = kept.latest();
        if (latest != null && status.isEmpty()) {
            status = status(latest, kept.costs());
        }
        if (read != CatalogKeeper.Read.INCOMPLETE) {
            listener.latestIs(latest, records);
        }
        return read != CatalogKeeper.Read.INCOMPLETE;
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
        CommittedChanges opened = volume.changes();
        if (opened == null) {
            return null;
        }
        changes = opened;
        CatalogKeeper kept = new CatalogKeeper(
                catalog,
                (afterSeq, visitor) -> opened.read(afterSeq, record -> {
                    if (stop.getAsBoolean()) {
                        throw new InterruptedIOException("the agent is ending");
                    }
                    unsaved.add(record);
                    visitor.record(record);
                }),
                clock);
        keeper = kept;
        kept.startAt(work.history().firstState());
        return kept;
    }

    private void forget() {
        CatalogKeeper kept = keeper;
        CommittedChanges opened = changes;
        keeper = null;
        changes = null;
        try (opened) {
            if (kept != null) {
                kept.close();
            }
        } catch (IOException e) {
            // only what was not published goes
        }
    }

    /** Not while a turn hangs: its thread ends with the process. */
    @Override
    public void close() {
        if (turning.tryLock()) {
            try {
                forget();
            } finally {
                turning.unlock();
            }
        }
    }
}
