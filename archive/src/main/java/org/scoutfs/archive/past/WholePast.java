package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.hosts.Journal;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.ioctl.Asker;

/**
 * The past as root sees it, without an agent: all files of all histories, by the paths that they had from the root of
 * the volume. Not thread-safe.
 */
public final class WholePast implements Past {
    private static final Asker ROOT = new Asker(0, 0, Set.of(), true, Volume.ROOT, List.of(), Set.of(), List.of());

    private final Catalogs catalogs;
    private final StoreSet stores;
    private final @Nullable Volume volume;
    private final AgentLog log;
    private final Consumer<String> remarks;

    /** A page of deleted files, and whether a further history follows. */
    private record Searched(DeletedPage page, boolean hasMore) {}

    /** Selects the histories of a catalog that are searched for deleted files. */
    @FunctionalInterface
    private interface Histories {
        List<List<CatalogState>> of(Catalog catalog) throws FsException, IOException;
    }

    /**
     * Creates the past of some catalogs.
     *
     * @param stores have the contents; may be empty if none are read
     * @param volume null if it is lost
     */
    public WholePast(
            Catalogs catalogs, StoreSet stores, @Nullable Volume volume, AgentLog log, Consumer<String> remarks) {
        this.log = log;
        this.catalogs = catalogs;
        this.stores = stores;
        this.volume = volume;
        this.remarks = remarks;
    }

    /** Returns the histories of a catalog without the states that are known to be damaged, or are after a time. */
    private List<List<CatalogState>> histories(Catalog catalog, @Nullable Long at) throws IOException {
        Set<CatalogState> damaged = catalogs.damaged(catalog);
        return Catalog.histories(catalog.allStates().stream()
                .filter(state -> !damaged.contains(state) && (at == null || state.unixSeconds() <= at))
                .toList());
    }

    @Override
    public boolean log(List<byte[]> names, Consumer<PathHistory.Moment> to) throws FsException {
        Catalogs.Use<List<PathHistory.Moment>> search = (catalog, _) ->
                new PathHistory(catalog, names, ContentsChoice::stored).moments(catalogs.damaged(catalog));
        try {
            List<PathHistory.Moment> moments = catalogs.use(null, search, found -> !found.isEmpty());
            moments.forEach(to);
            return !moments.isEmpty();
        } catch (FsException e) {
            Catalogs.Damage damage = catalogs.leastDamaged();
            try {
                if (damage != null) {
                    search.with(damage.catalog(), damage.sound()).forEach(to);
                }
            } catch (IOException alsoSoundOnes) {
                e.addSuppressed(alsoSoundOnes);
            }
            throw e;
        }
    }

    @Override
    public void changes(List<byte[]> names, Consumer<FileChanges> to) throws FsException {
        catalogs.use(null, (catalog, _) -> {
                    List<FileChanges> all = new ArrayList<>();
                    for (List<CatalogState> history : histories(catalog, null)) {
                        StateRow states = new StateRow(catalog, history);
                        all.addAll(
                                new DeletedSearch(states, ROOT, names, 0, (_, _) -> Set.of(), DeletedSearch.Limits.NONE)
                                        .countChanges(List.of())
                                        .counts());
                    }
                    return all;
                })
                .forEach(to);
    }

    @Override
    public void restored(List<byte[]> names, long owner, long bytes, String detail) {
        if (volume != null) {
            Journal journal = new Journal(volume, stores, log);
            journal.note(Event.Kind.UNDELETE, Event.NOBODY, owner, Volume.ROOT, Past.path(names), 0, bytes, detail);
        }
    }

    /** Writes what {@link #restored} has noted. */
    public void writeJournal() {
        if (volume != null) {
            new Journal(volume, stores, log).write();
        }
    }

    @Override
    public Found find(List<byte[]> names, @Nullable Long at, Purpose purpose) throws FsException {
        catalogs.restrictTo(names);
        boolean searches = purpose == Purpose.UNDELETE;
        Optional<Found> found = catalogs.use(
                at,
                (catalog, state) -> open(catalog, searches ? last(catalog, state, names, at) : state, names, purpose),
                result -> result.isPresent() || !searches);
        return found.orElseThrow(() -> new FsException(
                Errno.ENOENT,
                searches
                        ? "no state of the catalog has it" + (at == null ? "" : " up to that time")
                        : "the state of that time does not have it; 'scoutfs archive log' shows when it was there"));
    }

    /**
     * Returns the last state that has a path. Without a time, a state that has its exact contents is preferred, also if
     * their store is missing: then the restore fails, instead of quietly taking older ones.
     */
    private @Nullable CatalogState last(Catalog catalog, CatalogState latest, List<byte[]> names, @Nullable Long at)
            throws FsException, IOException {
        ContentsChoice choice = new ContentsChoice(stores);
        PathHistory.Wanted any = (_, _) -> true;
        PathHistory.Wanted exact = (ino, inode) -> !Modes.isRegular(inode.item().mode())
                || Set.of(Outcome.EXACT, Outcome.ABSENT)
                        .contains(choice.choose(ino, inode).outcome());
        PathHistory path = new PathHistory(catalog, names, ContentsChoice::stored);
        if (path.last(List.of(latest), at == null ? exact : any) != null) {
            return latest;
        }
        for (PathHistory.Wanted wanted : at == null ? List.of(exact, any) : List.of(any)) {
            CatalogState best = null;
            for (List<CatalogState> history : histories(catalog, at).reversed()) {
                // Without a time, the order of the histories knows better than the clocks which one is later.
                boolean mayBeLater = best == null || at != null || !best.follows(history.getLast());
                CatalogState last = mayBeLater ? path.last(history, wanted) : null;
                if (last != null && (best == null || CatalogState.NEWEST_FIRST.compare(last, best) < 0)) {
                    best = last;
                }
            }
            if (best != null) {
                return best;
            }
        }
        return null;
    }

    /** Reads all that the command needs of a state, so that damage shows while another store can still stand in. */
    private Optional<Found> open(Catalog catalog, @Nullable CatalogState state, List<byte[]> names, Purpose purpose)
            throws FsException, IOException {
        if (state == null) {
            return Optional.empty();
        }
        RestorePlan plan = new RestorePlan(stores, catalog, state);
        List<Entry> path = plan.lookup().path(names);
        if (path.size() < names.size()) {
            return Optional.empty();
        }
        if (purpose == Purpose.LIST) {
            long ino = path.isEmpty() ? Volume.ROOT : path.getLast().ino();
            plan.lookup().entries(ino, entry -> plan.lookup().inode(entry.ino()) != null);
        } else {
            plan.planPath(path);
        }
        return Optional.of(new Found(state, PlannedFile.way(plan, path)));
    }

    private Volume volume() throws FsException {
        if (volume == null) {
            throw new FsException(
                    Errno.EINVAL, "only a mounted volume can tell which files are deleted: list a state with --at");
        }
        return volume;
    }

    private List<CatalogState> ownStates(Catalog catalog) throws FsException, IOException {
        return History.statesOfVolume(volume(), catalogs.storeOf(catalog), catalog);
    }

    @Override
    public boolean deleted(List<byte[]> names, long searchedIno, Predicate<List<DeletedFile>> pages)
            throws FsException {
        return search(catalog -> List.of(ownStates(catalog)), PresentFiles.of(volume(), remarks), names, pages);
    }

    @Override
    public long earlierFiles(List<byte[]> names, Predicate<List<DeletedFile>> pages) throws FsException {
        Histories earlier = catalog -> {
            List<CatalogState> own = ownStates(catalog);
            return Catalog.histories(catalog.allStates().stream()
                            .filter(state -> own.isEmpty() || own.getFirst().follows(state))
                            .toList())
                    .reversed();
        };
        search(earlier, (_, _) -> Set.of(), names, pages);
        return 0;
    }

    private boolean search(
            Histories histories, PresentFiles present, List<byte[]> names, Predicate<List<DeletedFile>> pages)
            throws FsException {
        List<Long> from = List.of();
        for (int index = 0; ; ) {
            Searched found = page(histories, index, present, names, from);
            from = found.page.next();
            index += from.isEmpty() ? 1 : 0;
            boolean goesOn = pages.test(found.page.files());
            if (!goesOn || from.isEmpty() && !found.hasMore) {
                return goesOn;
            }
        }
    }

    private Searched page(Histories histories, int index, PresentFiles present, List<byte[]> names, List<Long> from)
            throws FsException {
        return catalogs.use(null, (catalog, _) -> {
            List<List<CatalogState>> all = histories.of(catalog);
            StateRow states = new StateRow(catalog, index < all.size() ? all.get(index) : List.of());
            return new Searched(
                    new DeletedSearch(states, ROOT, names, 0, present, DeletedSearch.Limits.USUAL).page(from),
                    index + 1 < all.size());
        });
    }
}
