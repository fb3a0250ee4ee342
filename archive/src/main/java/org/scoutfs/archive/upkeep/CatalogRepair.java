package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/** Verifies one store's copy of the catalog, and repairs it from the others. */
record CatalogRepair(ArchiveContext context, ArchiveStore store, Past past, long cutOff) {
    /** How long an agent may take to copy a state. A merged one can be as large as the whole catalog. */
    private static final long COPYING_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /** For how long the same excuses a store whose agent was stopped in between. */
    private static final long STOPPED_SECONDS = 60;

    /** How much of the catalog is read. The other states only have to be there. */
    enum Depth {
        NOTHING,
        LATEST,
        ALL
    }

    /** Returns the number of states that stay missing or damaged. The store may lack those that an agent is to copy. */
    long verify(Depth depth, boolean repair) throws FsException, IOException {
        return run(depth, repair, true);
    }

    /** Gives the store all states of the others, and returns the number of those that stay missing or damaged. */
    long complete() throws FsException, IOException {
        return run(Depth.ALL, true, false);
    }

    private long run(Depth depth, boolean repair, boolean mayLag) throws FsException, IOException {
        context.log().progress("verifying the catalog");
        Catalog own = store.catalog(context.stores().host());
        CatalogCopier copier = new CatalogCopier(own);
        Set<CatalogState> kept = keptStates();
        List<CatalogState> all = own.allStates();
        int lacked = lacking(kept, all).size();
        if (repair && (lacked > 0 || depth == Depth.ALL)) {
            copier.catchUp(following(), CatalogMark.dropped(context.volume(), store), _ -> {});
            all = own.allStates();
        }
        past.found(all);
        Set<CatalogState> lacking = lacking(kept, all);
        CatalogState latest =
                Catalog.latest(all.stream().filter(state -> !state.thinned()).toList());
        List<CatalogState> read = all.stream()
                .filter(state -> depth == Depth.ALL || (depth == Depth.LATEST && state.equals(latest)))
                .filter(this::isKept)
                .toList();
        // The search of the past has just read most states. If the rest is sound, a second pass finds nothing.
        List<CatalogState> rest =
                read.stream().filter(state -> !past.wasCompared(state, own)).toList();
        if (rest.size() < read.size() && own.verify(rest, _ -> {}).isEmpty()) {
            read = List.of();
        }
        List<Catalog> others = past.catalogs().stream()
                .filter(other -> !other.location().equals(own.location()))
                .toList();
        List<String> problems = new ArrayList<>();
        List<CatalogState> damaged = own.verify(repair ? copier.repair(read, others) : read, problems::add);
        long repaired = lacked - lacking.size() + copier.replaced();
        if (repaired > 0) {
            context.log().plain("copied " + Counted.of(repaired, "state") + " of the catalog to " + store.location());
        }

        Set<CatalogState> awaited = mayLag && !lacking.isEmpty() ? awaited(lacking, own, all) : Set.of();
        boolean lags = lacking.removeAll(awaited);
        SortedMap<HistoryId, BitSet> missing = missing(own, lacking, awaited);
        lags |= mayLag && !allAnswer() && removeRecent(missing, all);
        if (!missing.isEmpty()) {
            store.check(Need.READ);
            problems.add(ExpectedStates.describe(missing, own.location()));
        }
        // The notes may be lost together with the states. The volume and the other stores know of those.
        if (problems.isEmpty() && !lags && !past.lost(cutOff).isEmpty()) {
            problems.add(past.lost(cutOff));
        }
        problems.forEach(problem -> context.log().problem("the catalog is damaged: " + problem));
        boolean lacksLatest = (past.lacksLatest() && !lags)
                || (latest != null && damaged.contains(latest))
                || lacking.stream().anyMatch(state -> latest == null || state.follows(latest));
        if (Ownership.isOwner(context.volume(), store)) {
            note(own, problems, lacksLatest, depth, repair);
        }
        long count = damaged.size()
                + missing.values().stream().mapToLong(BitSet::cardinality).sum();
        return problems.isEmpty() ? 0 : Math.max(1, count);
    }

    private boolean isKept(CatalogState state) {
        return past.endOf(state) > cutOff && !past.isDropped(state);
    }

    /** Returns the kept states of all stores, and the one that the volume names. Its store may be away. */
    private Set<CatalogState> keptStates() throws FsException {
        Set<CatalogState> kept = past.after(cutOff);
        CatalogMark mark = Ownership.isOwner(context.volume(), store) ? CatalogMark.read(context.volume()) : null;
        if (mark != null && mark.state() != null) {
            kept.add(mark.state());
        }
        kept.removeIf(state -> !isKept(state));
        return kept;
    }

    private Set<CatalogState> lacking(Set<CatalogState> kept, List<CatalogState> own) throws FsException, IOException {
        Set<CatalogState> lacking = new TreeSet<>(
                CatalogState.current(Stream.concat(kept.stream(), own.stream()).toList()));
        own.forEach(lacking::remove);
        // A prune may have dropped states since the other stores were listed.
        ExpectedStates notes = new ExpectedStates().addOfVolume(CatalogMark.dropped(context.volume(), store), own);
        if (!lacking.isEmpty()) {
            notes.add(store.catalogStorage());
        }
        lacking.removeIf(notes::isDropped);
        return lacking;
    }

    /**
     * A store that has seen more than the volume has may hold states of a future that was undone, so it is left out.
     */
    private List<Catalog> following() throws FsException, IOException {
        List<Catalog> following = new ArrayList<>();
        for (ArchiveStore other : past.stores()) {
            if (other.id() != store.id() && History.whyBroken(context.volume(), other) == null) {
                following.add(other.catalog(context.stores().host()));
            }
        }
        return following;
    }

    /**
     * Returns the states that an agent has yet to copy: all of them if the store is new, those of the former catalogs
     * of other stores, recent ones, the latest ones of a host whose clock is ahead, and those that came after its agent
     * had ended. A store that has lost all states, or the earlier ones without an agent, awaits none.
     */
    private Set<CatalogState> awaited(Set<CatalogState> lacking, Catalog catalog, List<CatalogState> own)
            throws FsException, IOException {
        boolean hasAgent = store.isLocked();
        List<CatalogState> reported = store.statuses().reports().stream()
                .map(status -> CatalogState.parse(status.duties().catalog().state()))
                .filter(Objects::nonNull)
                .toList();
        boolean isNew = hasAgent
                ? reported.isEmpty()
                : StoreHistory.read(store.storage()) == null && History.whyBroken(context.volume(), store) == null;
        // Agents that are stopped together end one after the other, each with a state.
        boolean isAsLeft = !hasAgent
                && !own.isEmpty()
                && !reported.isEmpty()
                && reported.stream().noneMatch(state -> state.follows(own.getLast()))
                && catalog.missing().isEmpty();
        long seconds = hasAgent ? COPYING_SECONDS : STOPPED_SECONDS;
        return lacking.stream()
                .filter(state -> isNew
                        || (isAsLeft && !own.getLast().follows(state))
                        || (hasAgent
                                && !own.isEmpty()
                                && state.follows(own.getLast())
                                && state.unixSeconds() > context.nowSeconds())
                        || (state.history().store() != 0 && state.history().store() != store.id())
                        || (Math.abs(context.nowSeconds() - state.unixSeconds()) < seconds
                                && !own.isEmpty()
                                && (hasAgent || state.compareTo(own.getFirst()) > 0)))
                .collect(Collectors.toSet());
    }

    /** Returns the numbers of some states, and of those that the store's own notes miss. */
    private SortedMap<HistoryId, BitSet> missing(Catalog own, Set<CatalogState> lacking, Set<CatalogState> awaited)
            throws IOException {
        SortedMap<HistoryId, BitSet> missing = past.missing(own.missing(), cutOff);
        missing.forEach((history, numbers) -> numbers.andNot(past.dropped(history)));
        lacking.forEach(state ->
                missing.computeIfAbsent(state.history(), _ -> new BitSet()).set(state.number()));
        // A state that the store expects, and that no other one has, is lost.
        awaited.stream()
                .filter(past.after(cutOff)::contains)
                .forEach(state ->
                        missing.getOrDefault(state.history(), new BitSet()).clear(state.number()));
        missing.values().removeIf(BitSet::isEmpty);
        return missing;
    }

    private boolean allAnswer() {
        return context.stores().missing().isEmpty()
                && past.stores().size() >= context.stores().all().size();
    }

    /**
     * Removes the missing states after which this store has just gone on, and returns whether there were any. They are
     * yet to be copied from a store that is away.
     */
    private boolean removeRecent(SortedMap<HistoryId, BitSet> missing, List<CatalogState> own) {
        boolean any = false;
        for (CatalogState next : own) {
            BitSet numbers = missing.getOrDefault(next.history(), new BitSet());
            if (next.number() > 0
                    && numbers.get(next.number() - 1)
                    && Math.abs(context.nowSeconds() - next.unixSeconds()) < COPYING_SECONDS) {
                numbers.clear(numbers.previousClearBit(next.number() - 1) + 1, next.number());
                any = true;
            }
        }
        missing.values().removeIf(BitSet::isEmpty);
        return any;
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
            context.log()
                    .problem(
                            allAnswer()
                                    ? "no store has a sound copy of these earlier states. " + Past.LOST_ADVICE
                                    : "a store that cannot be used from this host may have these states: repeat this"
                                            + " when all stores answer");
        }
    }
}
