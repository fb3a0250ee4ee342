package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/** Verifies one store's copy of the catalog, and repairs it from the others. */
record CatalogRepair(ArchiveContext context, ArchiveStore store, Past past, long cutOff) {
    /** How much of the catalog is read. The other states only have to be there. */
    enum Depth {
        NOTHING,
        LATEST,
        ALL
    }

    /** Returns the number of states that stay missing or damaged. */
    long run(Depth depth, boolean repair) throws FsException, IOException {
        context.log().progress("verifying the catalog");
        Catalog own = Catalog.of(store, context.stores().host());
        List<String> problems = new ArrayList<>();
        List<Catalog> others = past.catalogs().stream()
                .filter(other -> !other.location().equals(own.location()))
                .toList();
        CatalogCopier copier = new CatalogCopier(own);
        if (repair) {
            List<Catalog> following = new ArrayList<>();
            for (ArchiveStore other : past.stores()) {
                // A store that has seen more than the volume has may hold states of a future that was undone.
                if (other.id() != store.id() && History.whyBroken(context.volume(), other) == null) {
                    following.add(Catalog.of(other, context.stores().host()));
                }
            }
            copier.catchUp(following, _ -> {});
        }
        List<CatalogState> all = own.allStates().stream()
                .filter(state -> past.endOf(state) > cutOff && !past.isDropped(state))
                .toList();
        CatalogState latest = all.isEmpty() ? null : own.latest();
        List<CatalogState> read =
                depth == Depth.ALL ? all : depth == Depth.LATEST && latest != null ? List.of(latest) : List.of();
        List<CatalogState> damaged = own.verify(repair ? copier.repair(read, others) : read, problems::add);
        if (repair && copier.replaced() > 0) {
            context.log()
                    .plain("repaired " + Counted.of(copier.replaced(), "state") + " of the catalog in "
                            + store.location());
        }
        SortedMap<HistoryId, BitSet> missing = past.missing(own.missing(), cutOff);
        missing.forEach((history, numbers) -> numbers.andNot(past.dropped(history)));
        missing.values().removeIf(BitSet::isEmpty);
        if (!missing.isEmpty()) {
            store.checkPresent();
            problems.add(ExpectedStates.describe(missing, own.location()));
        }
        // The notes may be lost together with the states. The volume and the other stores know of those.
        String lost = past.lost(cutOff);
        if (problems.isEmpty() && !lost.isEmpty()) {
            problems.add(lost);
        }
        problems.forEach(problem -> context.log().problem("the catalog is damaged: " + problem));
        boolean lacksLatest = past.lacksLatest() || latest != null && damaged.contains(latest);
        if (Ownership.isOwner(context.volume(), store)) {
            note(own, problems, lacksLatest, depth, repair);
        }
        long count = damaged.size()
                + missing.values().stream().mapToLong(BitSet::cardinality).sum();
        return problems.isEmpty() ? 0 : Math.max(1, count);
    }

    private void note(Catalog own, List<String> problems, boolean lacksLatest, Depth depth, boolean repair)
            throws IOException {
        // Only a run that has read all states knows that none is damaged any more.
        if (!problems.isEmpty() || depth == Depth.ALL) {
            store.damage()
                    .set(
                            DamageNotes.LOST_STATES,
                            problems.isEmpty() ? "" : problems.getFirst() + ". " + Past.LOST_ADVICE);
        }
        if (lacksLatest || depth != Depth.NOTHING) {
            store.damage()
                    .set(
                            DamageNotes.CATALOG,
                            lacksLatest ? "the latest state of the catalog is damaged or missing" : "");
        }
        if (lacksLatest && repair) {
            own.requestRebuild();
            context.log()
                    .plain("the agent writes a complete new state of the catalog within ten minutes, or when it is"
                            + " started");
        } else if (lacksLatest) {
            context.log()
                    .problem("the latest state cannot be restored from " + own.location()
                            + ": 'scoutfs archive verify --all --repair' replaces it");
        } else if (!problems.isEmpty() && repair) {
            context.log().problem("no store has a sound copy of these earlier states. " + Past.LOST_ADVICE);
        }
    }
}
