package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Keeps the catalog up to date with a volume. One thread calls {@link #update} every so often, and the same or another
 * one {@link #merge}: a large merge takes long, and new states need not wait for it. For the time in which this process
 * has the lock of the store.
 */
public final class CatalogKeeper implements AutoCloseable {
    /** How the attributes begin that agents keep on the root directory. They are left out of the catalog. */
    public static final String ROOT_MARKS = "scoutfs.hide.archive_";

    private static final int READS = 10;
    private static final long ROOT = 1;

    private final Catalog catalog;
    private final VolumeChanges changes;
    private final HostClock clock;
    private final RunDigests digests = new RunDigests();
    private final ReentrantLock publishing = new ReentrantLock();
    /** Changed only under {@link #publishing}. Null: the catalog has to be asked. */
    private volatile @Nullable CatalogState latest;

    /** Finding that out again would cost an idle agent a request for each turn. */
    private volatile @Nullable CatalogState needsNoMerge;

    private volatile Costs costs = new Costs(0, 0, 0, 0, 0);
    private @Nullable CatalogUpdate open;
    private @Nullable CatalogRecord superBlock;

    /** The root directory of the latest state, without what setting a mark changes. */
    private byte[] rootEssence = new byte[0];

    private int firstState;
    private long readSeconds;
    private boolean changed;
    private long seq;
    private long states;
    private long records;
    private long same;
    private long nanos;

    /**
     * What the catalog has cost since the keeper was made.
     *
     * @param records that were written
     * @param same that were read, but were as before
     * @param bytes in the store, also by merges
     * @param nanos that updates took: reading the volume and writing to the store
     */
    public record Costs(long states, long records, long same, long bytes, long nanos) {}

    public CatalogKeeper(Catalog catalog, VolumeChanges changes, HostClock clock) {
        this.catalog = catalog;
        this.changes = changes;
        this.clock = clock;
    }

    /** All threads. */
    public Costs costs() {
        return costs;
    }

    /** What the next state builds on; null if it is not known. All threads. */
    public @Nullable CatalogState latest() {
        return latest;
    }

    /** States with a lower number are no base for the next one: it is complete if there is no other. */
    public void startAt(int number) throws IOException {
        close();
        firstState = number;
    }

    /**
     * Publishes what has changed since the latest state. After a failure, the next call goes on with what was read.
     *
     * @return null if nothing has changed, or if the volume changes so fast that it could not be read as of one moment:
     *     the next call goes on
     */
    public @Nullable CatalogState update() throws FsException, IOException {
        return read() == Read.CHANGED ? publish() : null;
    }

    /** What a read has found. */
    public enum Read {
        UNCHANGED,
        /** There is a state to publish. */
        CHANGED,
        /** The volume changes so fast that it could not be read as of one moment. */
        INCOMPLETE
    }

    /** The first half of {@link #update}; may be repeated. */
    public Read read() throws FsException, IOException {
        long start = clock.nanoTime();
        try {
            CatalogUpdate update = open == null ? begin() : open;
            for (int i = 0; i < READS; i++) {
                readSeconds = clock.wallTime().seconds();
                CatalogUpdate to = update;
                CommittedCatalog.Progress progress = changes.read(seq, record -> take(to, record));
                if (Long.compareUnsigned(progress.seq(), seq) < 0) {
                    update = beginAnew();
                    continue;
                }
                seq = progress.seq();
                if (progress.complete()) {
                    return changed ? Read.CHANGED : Read.UNCHANGED;
                }
            }
            return Read.INCOMPLETE;
        } finally {
            count(start);
        }
    }

    /** Puts a record in the place of one that {@link #read} has found. */
    public void replace(CatalogRecord record) throws IOException {
        Objects.requireNonNull(open).add(record);
    }

    /** The second half of {@link #update}. */
    public CatalogState publish() throws FsException, IOException {
        long start = clock.nanoTime();
        try {
            return publish(Objects.requireNonNull(open), readSeconds);
        } finally {
            count(start);
        }
    }

    private void count(long startNanos) {
        nanos += clock.nanoTime() - startNanos;
        costs = new Costs(states, records, same, catalog.writtenBytes(), nanos);
    }

    private CatalogUpdate begin() throws FsException, IOException {
        CatalogState base = latest;
        if (base == null) {
            digests.clear();
            base = soundBase();
            changed = base == null;
            seq = base == null ? 0 : base.seq();
            publishing.lock();
            try {
                latest = base;
            } finally {
                publishing.unlock();
            }
        }
        open = catalog.update(base);
        return open;
    }

    /** The latest state, unless it is of an earlier history or cannot be read. */
    private @Nullable CatalogState soundBase() throws FsException, IOException {
        CatalogState base = catalog.latest();
        if (base == null || base.number() < firstState) {
            return null;
        }
        try {
            CatalogLookup lookup = catalog.lookup(base);
            CatalogInode before = lookup.inode(ROOT);
            // each read gives it: else each start of an agent would make a state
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

    /**
     * The volume was set back to an older state: numbers that were given since mean other files now, so nothing of the
     * states before counts.
     */
    private CatalogUpdate beginAnew() throws IOException {
        close();
        digests.clear();
        changed = true;
        seq = 0;
        open = catalog.update(null);
        return open;
    }

    private void take(CatalogUpdate update, CatalogRecord record) throws FsException, IOException {
        if (record.kind() == Kind.VOLUME && record.part() == 0) {
            // each commit makes another one: that alone is no reason for a new state
            superBlock = record;
        } else if (record.kind() == Kind.INODE && record.ino() == ROOT) {
            // each state is preceded by a new mark: that alone is no reason for the next one
            CatalogInode inode = withoutMarks(CatalogInode.decode(record.value()));
            update.add(new CatalogRecord(ROOT, Kind.INODE, 0, inode.encode()));
            records++;
            changed |= !Arrays.equals(rootEssence, essence(inode));
            rootEssence = essence(inode);
        } else if ((record.kind() == Kind.VOLUME || record.kind() == Kind.ENTRIES && record.value().length > 0)
                && digests.isSame(record)) {
            same++;
        } else {
            // a run without entries may have been dropped by a merge, and be needed again
            update.add(record);
            records++;
            changed |= record.ino() != ROOT;
        }
    }

    private CatalogState publish(CatalogUpdate update, long now) throws FsException, IOException {
        if (superBlock != null) {
            update.add(superBlock);
        }
        CatalogState published;
        try {
            publishing.lock();
            try {
                published = update.publish(latest, seq, now);
                latest = published;
            } finally {
                publishing.unlock();
            }
        } catch (DamagedObjectException e) {
            // the state before is lost: what has changed since is not enough
            close();
            throw e;
        }
        update.close();
        open = null;
        changed = false;
        states++;
        return published;
    }

    /** Merges segments of the latest state if it has gathered many. */
    public void merge() throws FsException, IOException {
        CatalogState state = latest;
        if (state == null || state.equals(needsNoMerge)) {
            return;
        }
        CatalogMerger.Merged merged = catalog.merger().merge(state);
        if (merged == null) {
            needsNoMerge = state;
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

    /** Forgets what was not published. Another update begins with the latest state in the store. */
    @Override
    public void close() throws IOException {
        publishing.lock();
        try {
            latest = null;
        } finally {
            publishing.unlock();
        }
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
