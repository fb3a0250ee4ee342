package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.DirentType;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.HostClock;

/**
 * Adds the names that a new state has lost to its {@link RemovalIndex}, by comparing the changed directories with the
 * state before. Not thread-safe.
 */
public final class RemovalIndexer {
    /**
     * After this time, the remaining changed directories count as having lost any name, so that a large change does not
     * delay its state.
     */
    private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MEMORY_BYTES = 8 << 20;
    private static final int BATCH = 4096;

    private final Catalog catalog;
    private final Parents parents;
    private final HostClock clock;
    private final SegmentReaders readers;
    private String shortfall = "";

    /** Finds directories in the volume. */
    @FunctionalInterface
    public interface Parents {
        /**
         * Returns all directories above some inodes, as they are now. If one was moved since the state was read, the
         * next state marks its former parents, which have lost its name.
         */
        Set<Long> above(Collection<Long> inos) throws FsException;
    }

    public RemovalIndexer(Catalog catalog, Parents parents, HostClock clock) {
        this.catalog = catalog;
        this.parents = parents;
        this.clock = clock;
        this.readers = catalog.smallReaders();
    }

    /** Says why searches have to read more of the latest state than usual. Empty if they do not. */
    public String shortfall() {
        return shortfall;
    }

    /** @param base the state that the update builds on; null if it has the whole volume */
    void addTo(CatalogUpdate update, @Nullable CatalogState base, long seq, CatalogRecord superBlock)
            throws FsException, IOException {
        long firstSeq = seq;
        shortfall = "";
        try (RecordSorter found = new RecordSorter(MEMORY_BYTES)) {
            if (base != null) {
                CatalogLookup before = catalog.lookup(base, readers);
                long covered = Objects.requireNonNullElse(new RemovalIndex(before).firstSeq(), base.seq());
                new Comparison(before, base.seq(), found).run(update.sorted());
                RecordCursor.forEach(found.sorted(), update::add);
                firstSeq = covered;
            }
        } catch (ObjectException | FsException e) {
            // Damage must not keep the state from being written. Searches then read all states before this one.
            shortfall = Reason.of(e);
        }
        update.add(RemovalIndex.coverage(firstSeq, superBlock));
    }

    private final class Comparison {
        private final CatalogLookup before;
        private final long seq;
        private final RecordSorter found;
        private final long endNanos = clock.nanoTime() + COMPARE_NANOS;

        /** The directories that have lost names, and whose parents are not marked yet. */
        private final Set<Long> losers = new LinkedHashSet<>();

        Comparison(CatalogLookup before, long seq, RecordSorter found) {
            this.before = before;
            this.seq = seq;
            this.found = found;
        }

        void run(RecordCursor changes) throws FsException, IOException {
            for (CatalogRecord record = changes.get(); record != null; record = changes.get()) {
                changes.next();
                boolean directory = record.kind() == Kind.INODE
                        && Modes.isDirectory(CatalogInode.itemOf(record.value()).mode());
                if (directory && !compare(record.ino(), CatalogInode.decode(record.value()), changes)) {
                    lost(record.ino(), RemovalIndex.ANY_NAME);
                    shortfall = "too many directories have changed at once";
                }
                if (losers.size() >= BATCH) {
                    markTrees();
                }
            }
            markTrees();
        }

        /** Returns false if the time has run out. */
        private boolean compare(long ino, CatalogInode directory, RecordCursor changes)
                throws FsException, IOException {
            if (isLate()) {
                return false;
            }
            List<CatalogInode.Run> parts = EntryParts.of(directory);
            for (CatalogInode.Run run : EntryParts.of(before.inode(ino))) {
                for (long part = run.first(); part < run.first() + run.count(); part++) {
                    CatalogRecord key = RecordKeys.of(ino, Kind.ENTRIES, part);
                    changes.seek(key);
                    CatalogRecord changed = changes.get();
                    if (!EntryParts.contains(parts, part)) {
                        compare(key, List.of());
                    } else if (changed != null && RecordKeys.compare(changed, key) == 0) {
                        compare(key, CatalogEntries.decode(changed.value()).entries());
                    }
                    if (isLate()) {
                        return false;
                    }
                }
            }
            return true;
        }

        private boolean isLate() {
            return clock.nanoTime() - endNanos >= 0;
        }

        private void compare(CatalogRecord key, List<Entry> present) throws FsException, IOException {
            CatalogRecord former = before.record(key.ino(), key.kind(), key.part());
            Map<Long, Long> inos = new HashMap<>();
            present.forEach(entry -> inos.put(entry.pos(), entry.ino()));
            for (Entry entry : former == null
                    ? List.<Entry>of()
                    : CatalogEntries.decode(former.value()).entries()) {
                if (!Objects.equals(inos.get(entry.pos()), entry.ino())) {
                    lost(key.ino(), entry.name());
                    if (entry.type() == DirentType.DIRECTORY.code()) {
                        lost(key.ino(), RemovalIndex.nameOf(entry.ino()));
                    }
                }
            }
        }

        private void lost(long directory, byte[] name) throws IOException {
            found.add(RemovalIndex.lostName(directory, name, seq));
            losers.add(directory);
        }

        private void markTrees() throws FsException, IOException {
            losers.addAll(parents.above(List.copyOf(losers)));
            for (long directory : losers) {
                found.add(RemovalIndex.lostBelow(directory, seq));
            }
            losers.clear();
        }
    }
}
