package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeChanges;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Writes catalogs without an agent. */
public final class TestCatalogs {
    public static final HistoryId HISTORY = new HistoryId(1, 0);

    private TestCatalogs() {}

    /** Returns a keeper that builds on the latest state of a catalog. Each directory is taken to be in the root. */
    public static CatalogKeeper keeper(Catalog catalog, VolumeChanges changes, HostClock clock) throws IOException {
        return keeper(catalog, changes, clock, new RemovalIndexer(catalog, _ -> Set.of(1L), clock));
    }

    public static CatalogKeeper keeper(Catalog catalog, VolumeChanges changes, HostClock clock, RemovalIndexer removals)
            throws IOException {
        CatalogState base = catalog.latest();
        FirstState first = new FirstState(catalog, new InOneGo(changes));
        return new CatalogKeeper(
                catalog, base == null ? HISTORY : base.history(), base, changes, clock, first, removals);
    }

    /** @param base null to begin with a complete state */
    public static CatalogKeeper keeper(
            Catalog catalog, HistoryId history, @Nullable CatalogState base, VolumeChanges changes, HostClock clock) {
        return new CatalogKeeper(
                catalog,
                history,
                base,
                changes,
                clock,
                new FirstState(catalog, new InOneGo(changes)),
                new RemovalIndexer(catalog, _ -> Set.of(1L), clock));
    }

    /** Publishes a state. Returns null if nothing has changed, or the volume could not be read as of one moment. */
    public static @Nullable CatalogState update(CatalogKeeper keeper) throws FsException, IOException {
        return keeper.read() == CatalogKeeper.Read.CHANGED ? keeper.publish() : null;
    }

    /** Merges the segments of a state if it has many. Returns the new state, or else the given one. */
    public static CatalogState merge(Catalog catalog, CatalogState state) throws FsException, IOException {
        CatalogMerger.Merged merged = catalog.merger().merge(state, List.of(), _ -> {});
        return merged == null ? state : catalog.merger().replace(state, merged);
    }

    /** Replaces a state by a thinned one that keeps some inodes, as a migrated store has them. */
    public static void thin(Catalog catalog, CatalogState state, long... inos) throws FsException, IOException {
        List<Segment> segments = new ArrayList<>(catalog.storedStates().segments(state));
        try (RecordSorter kept = new RecordSorter(1 << 20)) {
            for (long ino : inos) {
                kept.add(Objects.requireNonNull(catalog.lookup(state).record(ino, CatalogRecord.Kind.INODE, 0)));
            }
            segments.addFirst(Objects.requireNonNull(catalog.storedSegments()
                    .write(visitor -> RecordCursor.forEach(kept.sorted(), visitor), kept.unpacked())));
        }
        CatalogState thinned = new CatalogState(
                state.history(),
                state.unixSeconds(),
                state.number(),
                state.seq(),
                segments.getFirst().id(),
                true,
                0);
        catalog.storage().put(thinned.name(), StateText.encode(thinned, segments));
        catalog.storage().delete(List.of(state.name()));
    }

    private record InOneGo(VolumeChanges changes) implements FirstState.Source {
        @Override
        public String history() {
            return "test";
        }

        @Override
        public long stableSeq() {
            return 0;
        }

        @Override
        public long inodes() {
            return 0;
        }

        @Override
        public CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
                throws FsException, IOException {
            return changes.read(0, visitor);
        }

        @Override
        public void confirm() {}

        @Override
        public void progress(long done, long all) {}
    }
}
