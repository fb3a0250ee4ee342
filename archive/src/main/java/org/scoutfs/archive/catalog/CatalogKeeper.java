package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.volume.VolumeChanges;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Keeps the catalog up to date with a volume, while this process holds the store's lock. One thread calls {@link #read}
 * and {@link #publish} periodically. The same or another thread calls {@link #merge}, so that new states need not wait
 * for a long merge.
 */
public final class CatalogKeeper implements AutoCloseable {
    /** The prefix of the marks that agents set on the root directory. These marks are left out of the catalog. */
    public static final String ROOT_MARKS = "scoutfs.hide.archive_";

    private static final int READS = 10;
    private static final long ROOT = 1;

    private final Catalog catalog;
    private final VolumeChanges changes;
    private final HostClock clock;
    private final HistoryId history;
    private final FirstState first;
    private final RemovalIndexer removals;
    private final RunDigests digests = new RunDigests();
    private final ReentrantLock publishing = new ReentrantLock();
    /**
     * The latest state, or null if it must be read from the catalog. Changed only while {@link #publishing} is held.
     */
    private volatile @Nullable CatalogState latest;

    /**
     * The last state that was found to need no merge. Checking it again would cost an idle agent a request each time.
     */
    private volatile @Nullable CatalogState needsNoMerge;

    /** The same for the segments above those of a running merge. */
    private volatile @Nullable CatalogState needsNoMergeBeside;

    private @Nullable CatalogUpdate open;
    private @Nullable CatalogRecord superBlock;

    /**
     * The root directory of the latest state, encoded without the fields that change when a mark is set. Comparing it
     * shows whether the root has changed in any other way.
     */
    private byte[] rootEssence = new byte[0];

    /** The state to build on until this keeper has published one. */
    private volatile @Nullable CatalogState start;

    private volatile @Nullable CatalogState lastPurged;

    private @Nullable Earlier earlier;
    private boolean skipsStates;

    /** What was read up to one moment. */
    private record Earlier(CatalogUpdate update, @Nullable CatalogRecord superBlock, long seq, long unixSeconds) {}

    private long readSeconds;
    private boolean changed;
    private long seq;
    private long records;

    /** @param base the state to build on; null if the first one has to be written in full */
    public CatalogKeeper(
            Catalog catalog,
            HistoryId history,
            @Nullable CatalogState base,
            VolumeChanges changes,
            HostClock clock,
            FirstState first,
            RemovalIndexer removals) {
        this.catalog = catalog;
        this.history = history;
        this.start = base;
        this.changes = changes;
        this.clock = clock;
        this.first = first;
        this.removals = removals;
    }

    /** Returns the number of records that it has written. */
    long writtenRecords() {
        return records;
    }

    /** Returns the state that the next one builds on, or null if it is not known. Any thread may call it. */
    public @Nullable CatalogState latest() {
        return latest;
    }

    /** Builds on a state from now on, if a purge has written it in place of the latest one. */
    public void follow(CatalogState purged) {
        publishing.lock();
        try {
            start = purged.replaces(start) ? purged : start;
            latest = purged.replaces(latest) ? purged : latest;
            lastPurged = purged;
        } finally {
            publishing.unlock();
        }
    }

    /** Returns the seq up to which the volume was read. */
    public long seq() {
        return seq;
    }

    /** Says that another store has states after the {@link #latest} one, whose removed names are not known here. */
    public void skipStates() {
        skipsStates = true;
    }

    /**
     * Keeps what {@link #read} has found apart from what it finds next, until {@link #publishEarlier} or
     * {@link #joinEarlier}.
     */
    public void setAside() {
        earlier = new Earlier(Objects.requireNonNull(open), superBlock, seq, readSeconds);
        open = catalog.update(history, latest);
    }

    /** Publishes what was {@linkplain #setAside set aside} as a state of its own. */
    public CatalogState publishEarlier() throws FsException, IOException {
        Earlier read = Objects.requireNonNull(earlier);
        CatalogState published = publish(read);
        earlier = null;
        return published;
    }

    /** Makes what was {@linkplain #setAside set aside} part of the next state. */
    public void joinEarlier() throws FsException, IOException {
        CatalogUpdate joined = Objects.requireNonNull(earlier).update;
        try (CatalogUpdate later = Objects.requireNonNull(open)) {
            RecordCursor.forEach(later.sorted(), joined::add);
        }
        open = joined;
        earlier = null;
    }

    /** The result of reading the volume's changes. */
    public enum Read {
        UNCHANGED,
        /** There is a state to publish. */
        CHANGED,
        /** The volume changes so fast that it could not be read as of one moment. */
        INCOMPLETE,
        /** The volume lacks changes that the latest state has, so no state may build on that one. */
        WENT_BACK
    }

    /** Reads the volume's changes. It may be called repeatedly, and goes on with what was already read. */
    public Read read() throws FsException, IOException {

        CatalogUpdate update = open == null ? begin() : open;
        for (int i = 0; i < READS; i++) {
            readSeconds = clock.wallTime().seconds();
            CatalogUpdate to = update;
            CatalogSource.Visitor visitor = record -> addRecord(to, record);
            CommittedCatalog.Progress progress;
            if (latest == null && seq == 0) {
                // A read that begins again may drop the segments that the one before has written.
                digests.clear();
                progress = first.read(to, visitor);
            } else {
                progress = changes.read(seq, visitor);
            }
            if (Long.compareUnsigned(progress.seq(), seq) < 0) {
                return Read.WENT_BACK;
            }
            seq = progress.seq();
            if (progress.complete()) {
                return changed ? Read.CHANGED : Read.UNCHANGED;
            }
        }
        return Read.INCOMPLETE;
    }

    /** Replaces a record that {@link #read} has found, before the state is published. */
    public void replace(CatalogRecord record) throws IOException {
        Objects.requireNonNull(open).add(record);
    }

    /** Publishes what was read as a new state. */
    public CatalogState publish() throws FsException, IOException {

        CatalogState published = publish(new Earlier(Objects.requireNonNull(open), superBlock, seq, readSeconds));
        open = null;
        changed = false;
        return published;
    }

    private CatalogUpdate begin() throws FsException, IOException {
        CatalogState base = latest;
        if (base == null) {
            digests.clear();

            base = soundBase();
            changed = base == null || !base.history().equals(history);
            seq = base == null ? 0 : base.seq();
            publishing.lock();
            try {
                latest = base;
            } finally {
                publishing.unlock();
            }
        }
        open = catalog.update(history, base);
        return open;
    }

    /** Returns the state to build on, or null if there is none or it cannot be read. */
    private @Nullable CatalogState soundBase() throws FsException, IOException {
        CatalogState base = start;
        if (base == null) {
            return null;
        }
        try {
            CatalogLookup lookup = catalog.lookup(base);
            CatalogInode before = lookup.inode(ROOT);
            // Each read of the volume returns the record of the quota rules. Remember it as unchanged, or each start of
            // an agent would publish a state.
            CatalogRecord rules = lookup.record(0, Kind.VOLUME, 1);
            if (rules != null) {
                boolean _ = digests.isSame(rules);
            }
            rootEssence = before == null ? new byte[0] : essence(before);
            return base;
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    private static CatalogInode withoutMarks(CatalogInode inode) {
        List<CatalogInode.Xattr> xattrs = inode.xattrs().stream()
                .filter(xattr -> !NameText.decode(xattr.name()).startsWith(ROOT_MARKS))
                .toList();
        return inode.withXattrs(xattrs);
    }

    private static byte[] essence(CatalogInode inode) {
        InodeItem item = inode.item().copy();
        item.setCtime(Timespec.ZERO);
        item.setMetaSeq(0);
        item.setVersion(0);
        item.setNextXattrId(0);
        return inode.withItem(item).encode();
    }

    private void addRecord(CatalogUpdate update, CatalogRecord record) throws FsException, IOException {
        if (record.kind() == Kind.VOLUME && record.part() == 0) {
            // Each commit changes the super block, so that alone is no reason for a new state.
            superBlock = record;
        } else if (record.kind() == Kind.INODE && record.ino() == ROOT) {
            // The agent sets a mark on the root before each state, so that alone is no reason for another state.
            CatalogInode inode = withoutMarks(CatalogInode.decode(record.value()));
            update.add(new CatalogRecord(ROOT, Kind.INODE, 0, inode.encode()));
            records++;
            changed |= !Arrays.equals(rootEssence, essence(inode));
            rootEssence = essence(inode);
        } else if (!mayBeLeftOut(record) || !digests.isSame(record)) {
            changed |= record.ino() != ROOT;
            update.add(record);
            records++;
        }
    }

    /**
     * An empty record of entries is added even if unchanged: a merge may have dropped it, and it may be needed again.
     */
    private static boolean mayBeLeftOut(CatalogRecord record) {
        return record.kind() == Kind.VOLUME || record.kind() == Kind.ENTRIES && record.value().length > 0;
    }

    private CatalogState publish(Earlier read) throws FsException, IOException {
        CatalogUpdate update = read.update;
        if (read.superBlock != null) {
            update.add(read.superBlock);
            removals.addTo(update, skipsStates ? null : latest, read.seq, read.superBlock);
        }
        CatalogState published;
        try {
            publishing.lock();
            try {
                published = update.publish(latest, read.seq, read.unixSeconds);
                latest = published;
            } finally {
                publishing.unlock();
            }
        } catch (DamagedObjectException e) {
            // The base state is lost, so the changes since then are not enough. Start again.
            close();
            throw e;
        }
        update.close();
        skipsStates = false;
        first.finish();
        return published;
    }

    /**
     * Merges segments of the latest state if it has many. A long merge pauses to merge the segments of the states that
     * are published meanwhile.
     */
    public void merge() throws FsException, IOException {
        CatalogState purged = lastPurged;
        try {
            merge(List.of());
        } catch (DamagedObjectException e) {
            // A purge deletes the segments that it has replaced, also while they are merged.
            if (Objects.equals(purged, lastPurged)) {
                throw e;
            }
        }
        needsNoMergeBeside = null;
    }

    private void merge(List<Segment> busy) throws FsException, IOException {
        CatalogState state = latest;
        if (state == null || state.equals(busy.isEmpty() ? needsNoMerge : needsNoMergeBeside)) {
            return;
        }
        CatalogMerger.Merged merged = catalog.merger().merge(state, busy, this::merge);
        if (merged == null && busy.isEmpty()) {
            needsNoMerge = state;
        } else if (merged == null) {
            needsNoMergeBeside = state;
        } else {
            publishing.lock();
            try {
                if (latest != null) {
                    latest = catalog.merger().replace(latest, merged);
                }
            } finally {
                publishing.unlock();
            }
        }
    }

    /** Discards the changes that were not published. */
    @Override
    public void close() throws IOException {
        publishing.lock();
        try {
            start = latest == null ? start : latest;
            latest = null;
        } finally {
            publishing.unlock();
        }
        try (CatalogUpdate _ = open;
                CatalogUpdate _ = earlier == null ? null : earlier.update) {
            open = null;
            earlier = null;
        }
    }
}
