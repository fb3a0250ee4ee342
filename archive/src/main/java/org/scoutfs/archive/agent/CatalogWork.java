package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Keeps the catalog in one store up to date while this agent is the one that archives into it. The {@link StateWriter}
 * runs while it is the store's {@link CatalogTurn}, and also if the {@link StateCopier} cannot get the latest state, or
 * a complete state was requested. A lock lets only one thread update the catalog at a time. A merge runs concurrently,
 * on its own thread.
 */
final class CatalogWork implements AutoCloseable {
    private static final long REBUILD_POLL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchiveContext context;
    private final StoreWork work;
    private final HostClock clock;
    private final StoreSteps steps;
    private final long intervalNanos;
    private final CatalogTurn turn;
    private final CatalogReport report;
    private final UnsavedCopies unsaved;
    private final ReentrantLock updateLock = new ReentrantLock();

    /** Null until the store is held, and after a failure. */
    private @Nullable StateCopier copier;

    private volatile @Nullable StateWriter writer;
    private volatile BooleanSupplier stop = () -> false;
    private volatile long nextStateNanos;
    private volatile long nextRebuildPollNanos;

    /** Whether the next state must be written in full, without depending on any earlier segment of the catalog. */
    private boolean rebuild;

    /** Makes the archivers finish their pending copies and set their records soon. */
    @FunctionalInterface
    interface Flush {
        void run() throws FsException, IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Step {
        /** Returns whether the catalog is up to date. */
        boolean run(StateCopier own) throws FsException, IOException, InterruptedException;
    }

    /** @param siblings the tasks of all stores of the session */
    CatalogWork(
            ArchiveContext context,
            StoreWork work,
            StateListener listener,
            StoreSteps steps,
            long intervalMs,
            List<StoreTasks> siblings) {
        this.context = context;
        this.work = work;
        this.clock = context.clock();
        this.steps = steps;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMs);
        this.turn = new CatalogTurn(context, work, intervalNanos);
        this.report = new CatalogReport(context, work.store(), listener);
        this.unsaved = new UnsavedCopies(work, siblings, steps, () -> stop.getAsBoolean());
        this.nextStateNanos = clock.nanoTime();
    }

    /** Returns lines for the status of the agent. Thread-safe. */
    AgentStatus.Catalog status() {
        StateWriter own = writer;
        return report.status(own == null ? "" : own.progress());
    }

    /** Returns whether versions that no state has yet were read for this store. Thread-safe. */
    boolean hasFreshVersions() {
        StateWriter own = writer;
        return own != null && own.hasFreshVersions();
    }

    /**
     * Gives the store a state with the latest changes, whichever store is the writer. A failure is logged, and the next
     * call retries.
     *
     * @param until cancels the update when it returns true
     * @return whether the catalog is up to date
     */
    boolean addState(Flush flush, BooleanSupplier until) throws InterruptedException {
        return attempt(until, own -> {
            own.retryNow();
            return write(own, copy(own), flush);
        });
    }

    /** Copies the states that other stores have got. Returns whether the store has the latest one. */
    boolean copyStates(BooleanSupplier until) throws InterruptedException {
        return attempt(until, own -> {
            own.retryNow();
            return !copy(own).isAfter(own.latest());
        });
    }

    /** Does what is due. A service calls it each second. Returns whether the store has had its turn to write. */
    boolean poll(Flush flush, BooleanSupplier until) throws InterruptedException {
        long next = nextStateNanos;
        boolean due = clock.nanoTime() - next >= 0;
        return (due || !report.isFailing()) && attempt(until, own -> poll(own, due, flush)) && next != nextStateNanos;
    }

    private boolean poll(StateCopier own, boolean due, Flush flush)
            throws FsException, IOException, InterruptedException {
        CatalogMark mark = copy(own);
        boolean needsState = rebuild || mark.isAfter(own.latest());
        // A store that has failed does not interrupt a working writer before it has published a state again.
        boolean claims = turn.isOwn(mark) || !report.isFailing() && (needsState || turn.displaces(mark));
        if (!claims && !needsState) {
            if (turn.isQuiet()) {
                turn.foundChanges(hasChanges(own, mark));
            }
            return true;
        }
        if (!due) {
            StateWriter open = open(own, mark);
            if (open != null) {
                open.readEarly();
            }
            return false;
        }
        if (claims && !turn.claim(mark)) {
            return false;
        }
        boolean current = write(own, mark, flush);
        nextStateNanos = clock.nanoTime() + intervalNanos;
        return current;
    }

    private boolean attempt(BooleanSupplier until, Step step) throws InterruptedException {
        updateLock.lock();
        try {
            stop = until;
            if (!work.isHeld()) {
                forget();
                if (work.isOthers()) {
                    report.clearFailure();
                }
                return false;
            }
            StateCopier own = prepare();
            boolean current = step.run(own);
            report.show(own.latest(), writer);
            if (current) {
                report.clearFailure();
            }
            return current;
        } catch (IOException | FsException e) {
            forget();
            nextStateNanos = clock.nanoTime() + intervalNanos;
            if (!until.getAsBoolean()) {
                report.failed(e);
                turn.resign();
            }
            return false;
        } finally {
            updateLock.unlock();
        }
    }

    private StateCopier prepare() throws IOException {
        StateCopier own = copier;
        if (own == null || !own.isValid()) {
            forget();
            own = new StateCopier(context, work, steps);
            copier = own;
            nextRebuildPollNanos = clock.nanoTime();
        }
        if (!rebuild && clock.nanoTime() - nextRebuildPollNanos >= 0) {
            nextRebuildPollNanos = clock.nanoTime() + REBUILD_POLL_NANOS;
            rebuild = own.catalog().isRebuildRequested();
            if (rebuild) {
                closeWriter();
            }
        }
        return own;
    }

    /** Copies what the other stores have and this one lacks. Returns the mark as it is then. */
    private CatalogMark copy(StateCopier own) throws FsException, IOException, InterruptedException {
        while (true) {
            CatalogMark mark = turn.look();
            StateWriter open = writer;
            if (open != null && open.latest() != null) {
                own.wrote(Objects.requireNonNull(open.latest()));
            }
            CatalogState purged = mark.state();
            if (purged != null && purged.replaces(own.latest()) && own.catalog().has(purged)) {
                own.wrote(purged);
                if (open != null) {
                    open.follow(purged);
                }
            }
            if (open != null && open.isOvertaken(mark)) {
                // Its merge would publish an earlier moment after the copied states.
                closeWriter();
            }
            CatalogState before = own.latest();
            own.copy(mark, stop);
            if (Objects.equals(own.latest(), before)) {
                return mark;
            }
            closeWriter();
        }
    }

    private boolean hasChanges(StateCopier own, CatalogMark mark)
            throws FsException, IOException, InterruptedException {
        long records = report.records();
        StateWriter open = open(own, mark);
        if (open != null && open.read() != CatalogKeeper.Read.UNCHANGED) {
            return true;
        }
        report.saved(records);
        return false;
    }

    private boolean write(StateCopier own, CatalogMark mark, Flush flush)
            throws FsException, IOException, InterruptedException {
        StateWriter open = open(own, mark);
        if (open == null) {
            return true;
        }
        long records = report.records();
        CatalogKeeper.Read _ = open.read();
        if (unsaved.hintArchivers()) {
            // The changed files are archived first, so that the state has copies of as many of its files as possible.
            flush.run();
            records = report.records();
            CatalogKeeper.Read _ = open.read();
        }
        if (!open.publish()) {
            return false;
        }
        own.wrote(Objects.requireNonNull(open.latest()));
        report.saved(records);
        if (rebuild) {
            own.catalog().clearRebuildRequest();
            work.store().damage().remove(DamageNotes.CATALOG);
            rebuild = false;
            context.log()
                    .info("wrote a complete new state of the catalog in "
                            + work.store().location());
        }
        return true;
    }

    /** Returns null if the volume does not show its changes. */
    private @Nullable StateWriter open(StateCopier own, CatalogMark mark)
            throws FsException, IOException, InterruptedException {
        if (writer == null) {
            CatalogState base = rebuild ? null : own.latest();
            if (base != null && base.history().store() != 0) {
                List<CatalogState> former = History.statesOfVolume(context.volume(), work.store(), own.catalog());
                base = former.isEmpty() || former.getLast().thinned() ? null : former.getLast();
            } else if (base != null && !base.history().equals(mark.history())) {
                base = null;
            }
            CommittedChanges changes = context.volume().changes();
            writer = changes == null
                    ? null
                    : new StateWriter(context, work, this::beat, unsaved, changes, own.catalog(), mark, base);
        }
        return writer;
    }

    private void beat() throws FsException, IOException {
        if (stop.getAsBoolean()) {
            throw new InterruptedIOException("the agent is ending");
        }
        // A writer that has failed must not keep the others from taking over.
        if (!report.isFailing()) {
            turn.beat();
        }
    }

    /** Merges segments if the latest state consists of many. This may take long; states may be added meanwhile. */
    void merge() {
        StateWriter own = writer;
        try {
            try {
                if (own != null && work.isHeld()) {
                    own.merge();
                }
            } catch (DamagedObjectException e) {
                new Catalog(work.store().storage()).requestRebuild();
                nextRebuildPollNanos = clock.nanoTime();
                throw e;
            }
        } catch (IOException | FsException e) {
            report.failed(e);
        }
    }

    private void closeWriter() {
        try (StateWriter _ = writer) {
            writer = null;
        }
    }

    private void forget() {
        closeWriter();
        copier = null;
        rebuild = false;
    }

    /** Closes the catalog, unless an update is still running. A thread that hangs there ends with the process. */
    @Override
    public void close() {
        if (updateLock.tryLock()) {
            try {
                forget();
            } finally {
                updateLock.unlock();
            }
        }
    }
}
