package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.FirstState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.RemovalIndexer;
import org.scoutfs.archive.copy.BusyNames;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.record.CatalogMark;
import org.scoutfs.archive.report.JobProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;

/**
 * Reads the volume's changes, and writes them as states into one store. It lives while no other store gets states, and
 * nothing fails. Not thread-safe, except for {@link #merge} and {@link #progress}.
 */
final class StateWriter implements AutoCloseable {
    private static final int PROGRESS_INODES = 8192;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreWork work;
    private final ArchiveStore store;
    private final Caller caller;
    private final CommittedChanges changes;
    private final CatalogKeeper keeper;
    private final RemovalIndexer removals;
    private final CatalogMark begun;
    private final StoreSteps steps;

    /** Each store that this agent archives into saves the contents of busy names for itself. */
    private final Map<StoreWork, BusyNames> busyNames = new HashMap<>();

    private final Map<StoreWork, UnsavedFiles> unsaved = new LinkedHashMap<>();
    private FreshVersions fresh = new FreshVersions();
    private CatalogKeeper.Read last = CatalogKeeper.Read.UNCHANGED;

    /** How far the volume was read for a state that builds on no other; null while none is being read. */
    private volatile @Nullable JobProgress reading;

    /** What a writer needs of its agent. */
    interface Caller {
        /** Returns the stores that this agent archives into, and that work. */
        List<StoreWork> working();

        /** Is called for each record that is read. It throws if the read has to end. */
        void beat() throws FsException, IOException;

        boolean isStopped();
    }

    /**
     * @param catalog takes writes only while this agent may make them
     * @param base null if the first state has to be written in full
     */
    StateWriter(
            ArchiveContext context,
            StoreWork work,
            Caller caller,
            StoreSteps steps,
            CommittedChanges changes,
            Catalog catalog,
            CatalogMark mark,
            @Nullable CatalogState base)
            throws FsException, IOException {
        this.context = context;
        this.volume = context.volume();
        this.work = work;
        this.store = work.store();
        this.caller = caller;
        this.steps = steps;
        this.changes = changes;
        this.begun = mark;
        this.removals = new RemovalIndexer(catalog, volume.indexes()::directoriesAbove, context.clock());
        this.keeper = new CatalogKeeper(
                catalog,
                (afterSeq, visitor) -> changes.read(afterSeq, watched(visitor)),
                context.clock(),
                new FirstState(catalog, new WholeVolume()),
                removals);
        keeper.startIn(mark.history(), base);
    }

    HistoryId history() {
        return begun.history();
    }

    /** Returns the state that the next one builds on; null if there is none, or nothing was read yet. */
    @Nullable
    CatalogState latest() {
        return keeper.latest();
    }

    CatalogKeeper.Costs costs() {
        return keeper.costs();
    }

    /** See {@link RemovalIndexer#shortfall}. */
    String shortfall() {
        return removals.shortfall();
    }

    /** Says how far a state that builds on no other has got; empty if none is being read. */
    String progress() {
        JobProgress first = reading;
        return first == null ? "" : first.text();
    }

    /** Reads the latest changes. It publishes the earlier ones first if an archived version in them has ended since. */
    CatalogKeeper.Read read() throws FsException, IOException {
        if (unsaved.isEmpty()) {
            for (StoreWork other : caller.working()) {
                unsaved.put(
                        other,
                        new UnsavedFiles(
                                other.store(),
                                busyNames.computeIfAbsent(
                                        other, _ -> other.archiver().busyNames(caller::isStopped))));
            }
        }
        boolean apart = last == CatalogKeeper.Read.CHANGED && !fresh.isEmpty();
        if (apart) {
            keeper.setAside();
        }
        last = keeper.read();
        if (fresh.needState(volume) && apart) {
            prepare();
            begun.published(volume, store.id(), keeper.publishEarlier());
        } else if (apart) {
            keeper.joinEarlier();
        }
        return last;
    }

    /** Tells the archivers about the changed files that were read. Returns whether there are any. */
    boolean hintUnsaved() {
        unsaved.forEach((other, files) -> other.archiver().hint(files.changed()));
        return unsaved.values().stream().anyMatch(files -> !files.changed().isEmpty());
    }

    /** Publishes what was read, unless that is nothing or not of one moment. */
    void publish() throws FsException, IOException, InterruptedException {
        if (last == CatalogKeeper.Read.CHANGED) {
            saveBusyNames();
            prepare();
            begun.published(volume, store.id(), keeper.publish());
            last = CatalogKeeper.Read.UNCHANGED;
            fresh = new FreshVersions();
        }
        unsaved.clear();
    }

    private void prepare() throws FsException, IOException {
        work.history().confirm();
        CatalogMark mark = CatalogMark.read(volume);
        if (mark == null || !mark.history().equals(history())) {
            throw new IOException("a new history of the volume has begun meanwhile");
        }
        if (mark.isAfter(keeper.latest())) {
            ExpectedStates.expectThrough(store.storage(), Objects.requireNonNull(mark.state()));
            keeper.skipStates();
        }
    }

    /** Another store must not hold up the state, so its failures are left to its archiver. */
    private void saveBusyNames() throws FsException, IOException, InterruptedException {
        Map<Long, CatalogInode> saved = new ConcurrentSkipListMap<>();
        for (Map.Entry<StoreWork, UnsavedFiles> other : unsaved.entrySet()) {
            UnsavedFiles files = other.getValue();
            if (other.getKey().equals(work) || !files.lacksCopies()) {
                saved.putAll(files.saveBusyNames(saved));
            } else if (steps.runOne(other.getKey().store(), caller::isStopped, _ -> {
                        saved.putAll(files.saveBusyNames(saved));
                        return true;
                    })
                    != null) {
                busyNames.remove(other.getKey());
            }
        }
        for (Map.Entry<Long, CatalogInode> inode : saved.entrySet()) {
            keeper.replace(new CatalogRecord(
                    inode.getKey(),
                    CatalogRecord.Kind.INODE,
                    0,
                    inode.getValue().encode()));
        }
    }

    /**
     * Merges segments if the latest state consists of many. This may take long, and states may be published meanwhile.
     */
    void merge() throws FsException, IOException {
        CatalogState before = keeper.latest();
        keeper.merge();
        CatalogState after = keeper.latest();
        if (after != null && !after.equals(before)) {
            begun.published(volume, store.id(), after);
        }
    }

    private CatalogSource.Visitor watched(CatalogSource.Visitor visitor) {
        return record -> {
            caller.beat();
            CatalogInode inode = record.kind() == CatalogRecord.Kind.INODE ? CatalogInode.decode(record.value()) : null;
            unsaved.values().forEach(files -> files.add(record, inode));
            if (inode != null && reading == null) {
                fresh.add(record.ino(), inode);
            }
            visitor.record(record);
        };
    }

    private final class WholeVolume implements FirstState.Source {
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
            return changes.inodes();
        }

        @Override
        public CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
                throws FsException, IOException {
            reading = new JobProgress(context.log(), context.clock());
            unsaved.values().forEach(UnsavedFiles::expectWholeVolume);
            try {
                return changes.readRest(seq, firstIno, watched(visitor));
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

    @Override
    public void close() {
        try (changes) {
            keeper.close();
        } catch (IOException e) {
            // Only changes that were not published yet are lost, and the next writer reads them again.
        }
    }
}
