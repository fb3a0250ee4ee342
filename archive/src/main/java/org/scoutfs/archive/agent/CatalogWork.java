package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.CatalogMark;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.DamagedObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * Keeps the catalog in one store up to date while this agent is the one that archives into it. The {@link CatalogMark}
 * names one store as the writer, and the others copy its states. A store writes for itself if it cannot copy them, or
 * if the writer leaves changes unsaved. A lock lets only one thread update the catalog at a time. A merge runs
 * concurrently, on its own thread.
 */
final class CatalogWork implements AutoCloseable, StateWriter.Caller {
    private static final long REBUILD_POLL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** How much longer than its interval a writer may be silent. It may be waiting for the archivers. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The reads between two states take at most this share of the time. */
    private static final int EARLY_SHARE = 20;

    private static final String TASK = "catalog";

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final StoreWork work;
    private final ArchiveStore store;
    private final HostClock clock;
    private final AgentLog log;
    private final Catalog catalog;
    private final StateListener listener;
    private final StoreSteps steps;
    private final long intervalNanos;
    private final Supplier<List<StoreTasks>> siblings;
    private final ReentrantLock updateLock = new ReentrantLock();

    private volatile @Nullable StateWriter writer;
    private volatile BooleanSupplier stop = () -> false;

    /** The {@link StoreWork#term} to which the following fields belong. */
    private long term = -1;

    /** The latest state of the store; null if it has none, or it is not known. */
    private @Nullable CatalogState latest;

    /** The stores of which this one has all states, as far as they were published up to the {@link #latest} one. */
    private final Set<Long> copied = new HashSet<>();

    private @Nullable CatalogCopier copier;

    /** The mark at the last look, and since when it has been the same. */
    private @Nullable CatalogMark seen;

    private long seenNanos;

    /** Whether the volume had unsaved changes when the writer was last found silent. */
    private boolean overdue;

    private volatile long nextStateNanos;
    private long nextEarlyNanos;
    private long nextBeatNanos;
    private long nextListingNanos;
    private long archivedFiles;

    /**
     * The {@link StateListener#records} at the last look, the Unix time since which it is that, and what a copied state
     * has.
     */
    private long records;

    private long recordsSeconds;
    private long copiedRecords;

    /** Whether the next state must be written in full, without depending on any earlier segment of the catalog. */
    private boolean rebuild;

    /** Whether a merge or a verification has asked for that. */
    private volatile boolean damaged;

    private long nextRebuildPollNanos;
    private volatile String status = "";
    private volatile String lastProblem = "";

    /** Makes the archivers finish their pending copies and set their records soon. */
    @FunctionalInterface
    interface Flush {
        void run() throws FsException, IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Step {
        /** Returns whether the catalog is up to date. */
        boolean run(CatalogMark mark) throws FsException, IOException, InterruptedException;
    }

    /** @param siblings returns the tasks of all stores of the session */
    CatalogWork(
            ArchiveContext context,
            StoreWork work,
            StateListener listener,
            StoreSteps steps,
            long intervalMs,
            Supplier<List<StoreTasks>> siblings) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.listener = listener;
        this.work = work;
        this.store = work.store();
        this.clock = context.clock();
        this.log = context.log();
        this.steps = steps;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMs);
        this.siblings = siblings;
        this.catalog = new Catalog(store.storage());
        this.nextStateNanos = clock.nanoTime();
        this.nextEarlyNanos = nextStateNanos;
        this.nextRebuildPollNanos = nextStateNanos;
    }

    /**
     * Returns {@code name value} lines for the status: the time of the latest state, and what the catalog has cost.
     * Thread-safe.
     */
    String status() {
        StateWriter own = writer;
        String text = own == null ? "" : own.progress();
        return status + (text.isEmpty() ? "" : AgentStatuses.CATALOG_PROGRESS + " " + text + "\n") + listener.status();
    }

    /**
     * Gives the store a state with the latest changes, whichever store is the writer. A failure is logged, and the next
     * call retries.
     *
     * @param until cancels the update when it returns true
     * @return whether the catalog is up to date
     */
    boolean addState(Flush flush, BooleanSupplier until) throws InterruptedException {
        return attempt(until, mark -> write(copyStates(mark), flush));
    }

    /** Copies the states that other stores have got. Returns whether the store has the latest one. */
    boolean copyStates(BooleanSupplier until) throws InterruptedException {
        return attempt(until, mark -> !copyStates(mark).isAfter(latest));
    }

    /** Does what is due. A service calls it each second. Returns whether it has written a state. */
    boolean poll(Flush flush, BooleanSupplier until) throws InterruptedException {
        long next = nextStateNanos;
        return (lastProblem.isEmpty() || clock.nanoTime() - next >= 0)
                && attempt(until, mark -> poll(mark, flush))
                && next != nextStateNanos;
    }

    private boolean poll(CatalogMark read, Flush flush) throws FsException, IOException, InterruptedException {
        boolean due = clock.nanoTime() - nextStateNanos >= 0;
        CatalogMark mark = due || !read.equals(seen) ? copyStates(read) : read;
        if (!mark.equals(seen)) {
            seen = mark;
            seenNanos = clock.nanoTime();
            overdue = false;
        }
        boolean silent = clock.nanoTime() - seenNanos >= intervalNanos + GRACE_NANOS;
        boolean writes = mark.writer() == store.id()
                || rebuild
                || overdue && silent
                || mark.isAfter(latest)
                || isBetterThan(mark.writer());
        if (writes && due) {
            mark = mark.writer() == store.id() ? mark : mark.withWriter(volume, store.id());
            boolean current = mark.writer() == store.id() && write(mark, flush);
            nextStateNanos = clock.nanoTime() + intervalNanos;
            return current;
        }
        if (writes) {
            readEarly();
        } else if (silent) {
            long before = listener.records();
            StateWriter own = open(mark);
            overdue = own != null && own.read() != CatalogKeeper.Read.UNCHANGED;
            copiedRecords = overdue ? copiedRecords : before;
            seenNanos = clock.nanoTime();
            show();
        }
        return !writes;
    }

    /** Returns whether this store should take over at once. Copying from a directory costs less than from a bucket. */
    private boolean isBetterThan(long id) {
        ArchiveStore other = stores.store(id);
        if (other != null && !stores.isDown(other) && Ownership.isOwner(volume, other)) {
            return other.storage().isRemote() && !store.storage().isRemote();
        }
        return !store.storage().isRemote()
                || siblings.get().stream()
                        .noneMatch(local -> !local.store().storage().isRemote()
                                && local.catalog().lastProblem.isEmpty()
                                && !local.work().isOthers()
                                && !local.work().isFailing()
                                && !stores.isDown(local.store()));
    }

    /**
     * Reads the changes soon after files were archived, so that a version which does not live until the next state is
     * seen.
     */
    private void readEarly() throws FsException, IOException {
        StateWriter own = writer;
        long archived = log.get(AgentCount.FILES_ARCHIVED);
        long start = clock.nanoTime();
        if (own != null && archived != archivedFiles && start - nextEarlyNanos >= 0) {
            archivedFiles = archived;
            volume.sync();
            CatalogKeeper.Read _ = own.read();
            nextEarlyNanos = start + EARLY_SHARE * (clock.nanoTime() - start);
        }
    }

    private boolean attempt(BooleanSupplier until, Step step) throws InterruptedException {
        updateLock.lock();
        try {
            stop = until;
            nextBeatNanos = clock.nanoTime() + GRACE_NANOS / 2;
            if (!work.isHeld()) {
                forget();
                if (work.isOthers()) {
                    log.troubles().clearStoreFailure(store.id(), TASK);
                }
                return false;
            }
            if (term != work.term()) {
                forget();
                long now = work.term();
                latest = catalog.latest();
                damaged |= catalog.isRebuildRequested();
                nextRebuildPollNanos = clock.nanoTime() + REBUILD_POLL_NANOS;
                term = now;
            }
            if (clock.nanoTime() - nextRebuildPollNanos >= 0) {
                damaged |= catalog.isRebuildRequested();
                nextRebuildPollNanos = clock.nanoTime() + REBUILD_POLL_NANOS;
            }
            if (damaged && !rebuild) {
                closeWriter();
                rebuild = true;
            }
            CatalogMark mark = CatalogMark.read(volume);
            boolean current = step.run(mark == null ? CatalogMark.follow(volume, store, stores.host()) : mark);
            if (current) {
                lastProblem = "";
                log.troubles().clearStoreFailure(store.id(), TASK);
            }
            return current;
        } catch (IOException | FsException e) {
            forget();
            nextStateNanos = clock.nanoTime() + intervalNanos;
            if (!until.getAsBoolean()) {
                failed(e);
                resign();
            }
            return false;
        } finally {
            updateLock.unlock();
        }
    }

    /** Lets another store take over at once. */
    private void resign() {
        try {
            CatalogMark mark = CatalogMark.read(volume);
            if (mark != null && mark.writer() == store.id() && stores.all().size() > 1) {
                CatalogMark _ = mark.withWriter(volume, 0);
            }
        } catch (FsException e) {
            // The other stores notice the silence.
        }
    }

    /** Copies what the other stores have and this one lacks. Returns the mark, which a source may have changed. */
    private CatalogMark copyStates(CatalogMark read) throws FsException, IOException, InterruptedException {
        StateWriter own = writer;
        latest = own != null && own.latest() != null ? own.latest() : latest;
        if (records != listener.records()) {
            records = listener.records();
            recordsSeconds = context.nowSeconds();
        }
        // A try lists all states of both stores.
        boolean retries = clock.nanoTime() - nextListingNanos >= 0;
        nextListingNanos = retries ? clock.nanoTime() + REBUILD_POLL_NANOS : nextListingNanos;
        CatalogMark mark = read;
        List<ArchiveStore> sources = stores.targets(volume).stream()
                .filter(other -> other.id() != store.id() && !stores.isDown(other))
                .sorted(Comparator.comparing(other -> other.id() != read.writer()))
                .toList();
        for (ArchiveStore source : sources) {
            if (mark.isAfter(latest) || retries && !copied.contains(source.id())) {
                mark = copyFrom(source, mark);
            }
        }
        if (mark.isAfter(latest)) {
            copied.clear();
        }
        if (writer != null && !Objects.requireNonNull(writer).history().equals(mark.history())) {
            closeWriter();
        }
        show();
        return mark;
    }

    /** A source that fails or hangs is left out, since this store can write for itself. */
    private CatalogMark copyFrom(ArchiveStore source, CatalogMark mark)
            throws FsException, IOException, InterruptedException {
        CatalogState before = latest;
        CatalogState marked = mark.state();
        CatalogCopier own = copier == null ? new CatalogCopier(catalogOfTerm()) : copier;
        boolean isClose = copied.contains(source.id());
        if (mark.isAfter(before)) {
            // The token shows it if the volume later loses what these states have.
            work.history().confirm();
        }
        AtomicBoolean listed = new AtomicBoolean();
        copier = null;
        IOException failure = steps.runOne(source, stop, _ -> {
            Catalog from = Catalog.of(source, stores.host());
            if (!isClose || before == null || marked == null || !own.copyBetween(before, marked, from)) {
                listed.set(true);
                CatalogMark _ = CatalogMark.follow(volume, source, stores.host());
                own.catchUp(List.of(from), _ -> {});
            }
            return true;
        });
        if (failure == null) {
            copier = own;
            copied.add(source.id());
        } else {
            store.checkPresent();
            copied.remove(source.id());
        }
        latest = failure == null && !listed.get() ? marked : catalog.latest();
        if (!Objects.equals(latest, before)) {
            closeWriter();
            copiedRecords = latest != null && latest.unixSeconds() > recordsSeconds ? records : copiedRecords;
        }
        return Objects.requireNonNullElse(CatalogMark.read(volume), mark);
    }

    private boolean write(CatalogMark mark, Flush flush) throws FsException, IOException, InterruptedException {
        StateWriter own = open(mark);
        if (own == null) {
            return true;
        }
        long before = listener.records();
        CatalogKeeper.Read read = own.read();
        if (own.hintUnsaved()) {
            // The changed files are archived first, so that the state has copies of as many of its files as possible.
            flush.run();
            before = listener.records();
            read = own.read();
        }
        own.publish();
        if (read == CatalogKeeper.Read.INCOMPLETE) {
            return false;
        }
        latest = Objects.requireNonNull(own.latest());
        mark.published(volume, store.id(), latest);
        copiedRecords = before;
        if (rebuild) {
            rebuild = false;
            damaged = false;
            catalog.clearRebuildRequest();
            store.damage().remove(DamageNotes.CATALOG);
            log.info("wrote a complete new state of the catalog in " + store.location());
        }
        if (read == CatalogKeeper.Read.CHANGED && !own.shortfall().isEmpty()) {
            log.info(store.location() + ": " + shortfall(own));
        }
        show();
        return true;
    }

    private static String shortfall(StateWriter own) {
        return "the latest state of the catalog does not list all removed names, so 'deleted', 'log' and 'undelete'"
                + " take longer: "
                + ShownText.of(own.shortfall());
    }

    private void show() {
        StateWriter own = writer;
        CatalogKeeper.Costs costs = own == null ? new CatalogKeeper.Costs(0, 0, 0, 0, 0) : own.costs();
        if (latest != null) {
            status = String.format(
                            Locale.ROOT,
                            "catalog_time %d\ncatalog_records %d\ncatalog_bytes %d\ncatalog_ms %d\n",
                            latest.unixSeconds(),
                            costs.records(),
                            costs.bytes(),
                            costs.nanos() / 1_000_000)
                    + (own == null || own.shortfall().isEmpty()
                            ? ""
                            : AgentStatuses.CATALOG_REMARK + " " + shortfall(own) + "\n");
            listener.latestIs(latest, copiedRecords);
        }
    }

    /** Returns null if the volume does not show its changes. */
    private @Nullable StateWriter open(CatalogMark mark) throws FsException, IOException, InterruptedException {
        if (writer == null) {
            CatalogState base = latest;
            if (base != null && base.history().store() != 0) {
                List<CatalogState> former = History.statesOfVolume(volume, store, catalog);
                base = former.isEmpty() || former.getLast().thinned() ? null : former.getLast();
            } else if (base != null && !base.history().equals(mark.history())) {
                base = null;
            }
            CommittedChanges changes = volume.changes();
            writer = changes == null
                    ? null
                    : new StateWriter(
                            context, work, this, steps, changes, catalogOfTerm(), mark, rebuild ? null : base);
        }
        return writer;
    }

    /**
     * Returns a catalog that takes writes only during this {@link StoreWork#term}. A state that was read before another
     * agent took over could hide the newer states of that agent.
     */
    private Catalog catalogOfTerm() {
        long own = term;
        ObjectStorage guarded = store.storage(() -> {
            store.checkOwner();
            if (!work.isHeld() || work.term() != own) {
                throw new IOException("this agent has lost the lock of the store since it read the changes");
            }
        });
        return Catalog.forWriting(guarded, stores.host());
    }

    @Override
    public List<StoreWork> working() {
        return siblings.get().stream()
                .filter(other -> other.isWorking() || other.work().equals(work))
                .map(StoreTasks::work)
                .toList();
    }

    @Override
    public void beat() throws FsException, IOException {
        if (isStopped()) {
            throw new InterruptedIOException("the agent is ending");
        }
        // A writer that has failed must not keep the others from taking over.
        if (stores.all().size() > 1 && lastProblem.isEmpty() && clock.nanoTime() - nextBeatNanos >= 0) {
            nextBeatNanos = clock.nanoTime() + GRACE_NANOS / 2;
            CatalogMark mark = CatalogMark.read(volume);
            if (mark != null && mark.writer() == store.id()) {
                CatalogMark _ = mark.withWriter(volume, store.id());
            }
        }
    }

    @Override
    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    /** Merges segments if the latest state consists of many. This may take long; states may be added meanwhile. */
    void merge() {
        StateWriter own = writer;
        try {
            if (own != null && work.isHeld()) {
                own.merge();
            }
        } catch (IOException | FsException e) {
            damaged |= e instanceof DamagedObjectException;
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

    private void closeWriter() {
        try (StateWriter _ = writer) {
            writer = null;
        }
    }

    private void forget() {
        closeWriter();
        copied.clear();
        copier = null;
        seen = null;
        nextListingNanos = clock.nanoTime();
        term = -1;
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
