package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.FirstState;
import org.scoutfs.archive.catalog.RemovalIndexer;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;

/**
 * Reads the volume's changes, and writes them as states into one store. It lives while no other store gets states, and
 * nothing fails. Not thread-safe, except for {@link #merge}, {@link #progress} and {@link #hasFreshVersions}.
 */
final class StateWriter implements AutoCloseable {
    private static final int PROGRESS_INODES = 8192;

    /** The reads between two states take at most this share of the time, on average over {@link #SHARE_NANOS}. */
    private static final int EARLY_SHARE = 20;

    private static final long SHARE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The time between two such reads, if this agent has archived nothing meanwhile. */
    private static final long EARLY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreWork work;
    private final ArchiveStore store;
    private final Beat beat;
    private final UnsavedCopies unsaved;
    private final CommittedChanges changes;
    private final CatalogKeeper keeper;
    private final RemovalIndexer removals;
    private final CatalogMark begun;

    private volatile FreshVersions fresh = new FreshVersions();

    private CatalogKeeper.Read last = CatalogKeeper.Read.UNCHANGED;

    /** How many files this agent had archived before the last read, and when that read ended. */
    private long archivedFiles;

    private long readNanos;
    private long nextEarlyNanos;

    /** How far the volume was read for a state that builds on no other; null while none is being read. */
    private volatile @Nullable JobProgress reading;

    /** Is called for each record that is read. It throws if the read has to end. */
    @FunctionalInterface
    interface Beat {
        void run() throws FsException, IOException;
    }

    /**
     * @param catalog takes writes only while this agent may make them
     * @param base null if the first state has to be written in full
     */
    StateWriter(
            ArchiveContext context,
            StoreWork work,
            Beat beat,
            UnsavedCopies unsaved,
            CommittedChanges changes,
            Catalog catalog,
            CatalogMark mark,
            @Nullable CatalogState base)
            throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.work = work;
        this.store = work.store();
        this.beat = beat;
        this.unsaved = unsaved;
        this.changes = changes;
        this.begun = mark;
        this.readNanos = context.clock().nanoTime();
        this.nextEarlyNanos = readNanos - SHARE_NANOS;
        this.removals = new RemovalIndexer(catalog, volume.indexes()::directoriesAbove, context.clock());
        this.keeper = new CatalogKeeper(
                catalog,
                mark.history(),
                base,
                (afterSeq, visitor) -> changes.read(afterSeq, watched(visitor)),
                context.clock(),
                new FirstState(catalog, new WholeVolume()),
                removals);
    }

    /** Returns whether another store has published a state, or begun a history, since this writer was made. */
    boolean isOvertaken(CatalogMark mark) {
        return !mark.history().equals(begun.history()) || mark.isAfter(begun.state()) && mark.isAfter(keeper.latest());
    }

    /** See {@link CatalogKeeper#follow}. */
    void follow(CatalogState purged) {
        keeper.follow(purged);
    }

    boolean hasFreshVersions() {
        return !fresh.isEmpty();
    }

    /** Returns the state that the next one builds on; null if there is none, or nothing was read yet. */
    @Nullable
    CatalogState latest() {
        return keeper.latest();
    }

    /** Says why searches have to read more of the latest state than usual; empty if they do not. */
    String shortfall() {
        return removals.shortfall().isEmpty()
                ? ""
                : "the latest state of the catalog does not list all removed names, so 'ls --deleted', 'log' and"
                        + " 'undelete' take longer: " + ShownText.of(removals.shortfall());
    }

    /** Says how far a state that builds on no other has got; empty if none is being read. */
    String progress() {
        JobProgress first = reading;
        return first == null ? "" : first.text();
    }

    /**
     * Reads the changes soon after files were archived, so that a version which does not live until the next state is
     * seen. It also reads now and then while such a version may end, or other agents may archive files.
     */
    void readEarly() throws FsException, IOException {
        long start = context.clock().nanoTime();
        boolean due = context.log().get(AgentCount.FILES_ARCHIVED) != archivedFiles
                || start - readNanos >= EARLY_NANOS && (hasFreshVersions() || work.hasPeers());
        if (due && start - nextEarlyNanos >= 0) {
            CatalogKeeper.Read _ = read();
            nextEarlyNanos = start - Math.min(start - nextEarlyNanos, SHARE_NANOS) + EARLY_SHARE * (readNanos - start);
        }
    }

    /** Reads the latest changes. It publishes the earlier ones first if an archived version in them has ended since. */
    CatalogKeeper.Read read() throws FsException, IOException {
        long archived = context.log().get(AgentCount.FILES_ARCHIVED);
        if (archived != archivedFiles) {
            archivedFiles = archived;
            volume.sync();
        }
        if (last == CatalogKeeper.Read.UNCHANGED) {
            unsaved.begin();
        }
        long earlierSeq = keeper.seq();
        boolean apart = last == CatalogKeeper.Read.CHANGED && hasFreshVersions();
        if (apart) {
            keeper.setAside();
        }
        CatalogKeeper.Read read = keeper.read();
        if (read == CatalogKeeper.Read.WENT_BACK) {
            begun.endHistory(volume, context.stores().host());
            throw new IOException("the volume has gone back behind the latest state, so a new history begins");
        }
        boolean ended = fresh.needState(volume);
        if (apart && ended && !hasLaterState(earlierSeq)) {
            prepare(earlierSeq);
            begun.published(volume, store.id(), keeper.publishEarlier());
        } else if (apart) {
            keeper.joinEarlier();
        }
        last = read;
        readNanos = context.clock().nanoTime();
        return read;
    }

    /** Publishes what was read, unless that is nothing. Returns false if it is not of one moment. */
    boolean publish() throws FsException, IOException, InterruptedException {
        if (last == CatalogKeeper.Read.CHANGED && hasLaterState(keeper.seq())) {
            CatalogKeeper.Read _ = read();
        }
        if (last == CatalogKeeper.Read.INCOMPLETE) {
            return false;
        }
        if (last == CatalogKeeper.Read.CHANGED) {
            for (Map.Entry<Long, CatalogInode> inode : unsaved.saveBusyNames().entrySet()) {
                keeper.replace(new CatalogRecord(
                        inode.getKey(),
                        CatalogRecord.Kind.INODE,
                        0,
                        inode.getValue().encode()));
            }
            prepare(keeper.seq());
            CatalogState _ = keeper.publish();
            if (!shortfall().isEmpty()) {
                context.log().info(store.location() + ": " + shortfall());
            }
        }
        // An agent that was killed may have left a state that the mark does not name.
        begun.published(volume, store.id(), Objects.requireNonNull(keeper.latest()));
        last = CatalogKeeper.Read.UNCHANGED;
        fresh = new FreshVersions();
        return true;
    }

    /** Returns whether another store has published a later moment. A state of this one must not come after it. */
    private boolean hasLaterState(long seq) throws FsException {
        CatalogMark mark = CatalogMark.read(volume);
        CatalogState marked = mark == null ? null : mark.state();
        return marked != null && marked.seq() > seq;
    }

    /** @param seq that of the state to be published */
    private void prepare(long seq) throws FsException, IOException {
        work.history().confirm();
        CatalogMark mark = CatalogMark.read(volume);
        if (mark == null || !mark.history().equals(begun.history())) {
            throw new IOException("a new history of the volume has begun meanwhile");
        }
        if (mark.isAfter(keeper.latest())) {
            CatalogState marked = Objects.requireNonNull(mark.state());
            // The store may have hung meanwhile. A restore would prefer an earlier moment that got the next number.
            if (marked.seq() > seq) {
                throw new IOException("another store has got a later state meanwhile");
            }
            ExpectedStates.expectThrough(store.storage(), marked);
            keeper.skipStates();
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
            beat.run();
            CatalogInode inode = record.kind() == CatalogRecord.Kind.INODE ? CatalogInode.decode(record.value()) : null;
            unsaved.files().forEach(files -> files.add(record, inode));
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
            unsaved.files().forEach(UnsavedFiles::expectWholeVolume);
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
