package org.scoutfs.archive.past;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/** Several stores' copies of the catalog. A command uses the newest sound state, whichever store has it. */
public final class Catalogs {

    private static final Comparator<CatalogState> BY_TIME =
            Comparator.comparingLong(CatalogState::unixSeconds).thenComparing(Comparator.naturalOrder());

    private final List<Named> catalogs = new ArrayList<>();
    private final Host host;
    private final Consumer<String> remarks;
    private final Set<String> reasons = new LinkedHashSet<>();
    private final Map<Catalog, Set<CatalogState>> damagedStates = new HashMap<>();

    private final Map<Named, SortedMap<HistoryId, BitSet>> missingStates = new HashMap<>();

    private Errno errno = Errno.ENOENT;
    private @Nullable Damage leastDamaged;

    private boolean requiresNewest;
    private List<byte[]> path = List.of();

    private int places;

    private record Named(ArchiveStore opened, Catalog catalog) {
        String store() {
            return StorageKinds.withoutOptions(opened.location());
        }
    }

    private record Candidate(Named named, CatalogState state) {}

    /**
     * A catalog with damaged states.
     *
     * @param sound the catalog's last sound state before the one that was asked for
     */
    record Damage(String store, Catalog catalog, CatalogState sound) {}

    /** What a command does with a state. */
    @FunctionalInterface
    public interface Use<T> {
        /**
         * Does the command's work with one state of a catalog.
         *
         * @throws IOException if the catalog cannot be read; the method is then called again with another state
         */
        T with(Catalog catalog, CatalogState state) throws FsException, IOException;
    }

    public Catalogs(Host host, Consumer<String> remarks) {
        this.host = host;
        this.remarks = remarks;
    }

    public static Catalogs of(StoreSet stores, Consumer<String> remarks) {
        return of(stores, _ -> true, remarks);
    }

    /** Returns the catalogs of those stores that {@code chosen} accepts. */
    public static Catalogs of(StoreSet stores, Predicate<ArchiveStore> chosen, Consumer<String> remarks) {
        Catalogs all = new Catalogs(stores.host(), remarks);
        all.places = stores.missing().size();
        stores.all().stream().filter(chosen).forEach(all::add);
        return all;
    }

    /** Adds the catalog of a store. This does not need the store's contents. */
    public void add(ArchiveStore store) {
        places++;
        catalogs.add(new Named(store, Catalog.remembering(store.catalogStorage(), host.clock(), false)));
    }

    ArchiveStore storeOf(Catalog catalog) {
        return catalogs.stream()
                .filter(named -> named.catalog.equals(catalog))
                .findFirst()
                .orElseThrow()
                .opened;
    }

    /** Notes a place that cannot be opened. */
    public void addFailed(String place, IOException why) {
        places++;
        failed(StorageKinds.withoutOptions(place), why);
    }

    /**
     * Makes {@link #use} fail, instead of falling back to an older state, if the store with the newest state stops
     * answering.
     */
    public void requireNewest() {
        requiresNewest = true;
    }

    /** Says that only one path is wanted, so that a time may also select a thinned state that keeps it. */
    void restrictTo(List<byte[]> names) {
        path = names;
    }

    /**
     * Calls {@code use} with the newest readable state of any catalog, and returns its result.
     *
     * @param at the Unix time of the wanted state; null for the latest state
     */
    public <T> T use(@Nullable Long at, Use<T> use) throws FsException {
        return use(at, use, _ -> true);
    }

    /**
     * Calls {@code use} like {@link #use(Long, Use)}, but also tries the next store after an unwanted result.
     *
     * @param found false for an unwanted result. Such a result is returned only if no store gives a better one
     */
    <T> T use(@Nullable Long at, Use<T> use, Predicate<T> found) throws FsException {
        Optional<T> notFound = Optional.empty();
        List<Candidate> left = new ArrayList<>();
        catalogs.forEach(named -> states(named, at).forEach(state -> left.add(new Candidate(named, state))));
        Set<Named> damaged = new LinkedHashSet<>();
        while (!left.isEmpty()) {
            left.sort(Comparator.comparing(Candidate::state, CatalogState.NEWEST_FIRST));
            if (at == null) {
                // Within a history, the numbers know better than the clocks which state is the latest.
                CatalogState first = left.getFirst().state;
                left.sort(Comparator.comparingInt(
                        other -> other.state.history().equals(first.history()) ? -other.state.number() : 1));
            }
            Candidate next = left.removeFirst();
            try {
                T result = use.with(next.named.catalog, next.state);
                if (found.test(result)) {
                    reportUse(next, left);
                    return result;
                }
                notFound = Optional.of(result);
            } catch (ObjectException | CorruptionException e) {
                failed(next.named.store(), e);
                if (damaged.add(next.named) && !left.isEmpty() && isBehind(left.getFirst(), next)) {
                    // Also try this catalog's last sound state, because the other stores may be days behind it.
                    findSound(next.named, at).ifPresent(sound -> left.add(new Candidate(next.named, sound)));
                }
            } catch (IOException e) {
                failed(next.named.store(), e);
                left.removeIf(other -> other.named.equals(next.named));
                if (requiresNewest && !left.isEmpty() && isBehind(left.getFirst(), next)) {
                    throw new FsException(
                            errno,
                            String.join("; ", reasons),
                            new Advice("that catalog is newer than the others: repeat the command when it can be read,"
                                    + " or leave its store out to restore the state of "
                                    + time(left.getFirst().state)));
                }
            }
        }
        if (notFound.isPresent()) {
            reasons.forEach(remarks);
            return notFound.get();
        }
        damaged.forEach(named -> findSound(named, at));
        String why = String.join("; ", reasons);
        Damage damage = leastDamaged;
        if (damage == null) {
            throw new FsException(errno, why);
        }
        throw new FsException(
                errno,
                why,
                new Advice(
                        "the latest sound state is of %s, in %s: restore, ls and undelete use it with --store %s --at @%d"
                                .formatted(
                                        time(damage.sound), damage.store, damage.store, damage.sound.unixSeconds())));
    }

    private static boolean isBehind(Candidate one, Candidate newer) {
        return one.state.seq() != newer.state.seq() && CatalogState.NEWEST_FIRST.compare(one.state, newer.state) > 0;
    }

    private void reportUse(Candidate used, List<Candidate> others) {

        if (places > 1 || !reasons.isEmpty()) {
            reasons.forEach(remarks);
            remarks.accept("used the catalog in " + used.named.store() + ", as of " + time(used.state));
        }
        CatalogState origin = used.state.seq() == 0 ? lastOfVolume(used) : null;
        for (Candidate other : others) {
            if (origin != null && other.state.seq() != 0 && other.state.unixSeconds() > origin.unixSeconds()) {
                remarks.accept(("the state in use is from %s or before: an earlier restore gave it a newer time."
                                + " The catalog in %s has"
                                + " missed that restore, and has a later state, of %s: use it with --at @%d")
                        .formatted(time(origin), other.named.store(), time(other.state), other.state.unixSeconds()));
            }
            // Do not compare the seqs if a restore has given the used state a newer time: its seq is then 0.
            if (used.state.seq() != 0 && other.state.seq() > used.state.seq() && !used.state.follows(other.state)) {
                remarks.accept(("the catalog in %s has an earlier time, %s, but has more changes. Unless the volume was"
                                + " reset to an earlier state, a clock was wrong and that catalog is the newer one:"
                                + " use it with --at @%d")
                        .formatted(other.named.store(), time(other.state), other.state.unixSeconds()));
            }
        }
    }

    /**
     * Returns the last state that an agent has written into a catalog before a restore renewed one; null if unknown.
     */
    private static @Nullable CatalogState lastOfVolume(Candidate renewed) {
        try {
            return renewed.named.catalog.states().stream()
                    .filter(state -> state.seq() != 0 && state.compareTo(renewed.state) < 0)
                    .max(Comparator.naturalOrder())
                    .orElse(null);
        } catch (IOException e) {
            return null;
        }
    }

    private static String time(CatalogState state) {
        return LocalTimes.text(state.unixSeconds());
    }

    /**
     * Returns the states of one catalog to try, and notes the reason if there is none. A time selects all states of
     * that second, the latest first, because a merge writes a second state with the same time.
     */
    private List<CatalogState> states(Named named, @Nullable Long at) {
        try {
            List<CatalogState> all = named.catalog.states();
            if (all.isEmpty()) {
                reasons.add("there is no catalog in '" + named.store() + "': name a store whose agent keeps one");
                return List.of();
            }
            CatalogState state = at == null ? Catalog.latest(all) : stateAt(named, at);
            if (state == null) {
                reasons.add("the oldest state in " + named.store() + " is of " + time(Collections.min(all, BY_TIME)));
                return List.of();
            }
            remarkOnMissing(named, state, all);
            return at == null || state.thinned()
                    ? List.of(state)
                    : all.reversed().stream()
                            .filter(other -> other.unixSeconds() == state.unixSeconds())
                            .toList();
        } catch (IOException e) {
            failed(named.store(), e);
            return List.of();
        }
    }

    /** A thinned state that cannot be read does not hide the whole one before it. */
    private @Nullable CatalogState stateAt(Named named, long at) throws IOException {
        try {
            return path.isEmpty() ? named.catalog.at(at) : named.catalog.at(at, path);
        } catch (ObjectException | FsException e) {
            failed(named.store(), e);
            return named.catalog.at(at);
        }
    }

    /** Says so if a missing state may have been nearer to the wanted time than the chosen one. */
    private void remarkOnMissing(Named named, CatalogState chosen, List<CatalogState> all) {
        try {
            CatalogState next = all.stream()
                    .filter(state -> state.follows(chosen))
                    .findFirst()
                    .orElse(null);
            SortedMap<HistoryId, BitSet> missing = new TreeMap<>();
            if (!missingStates.containsKey(named)) {
                missingStates.put(named, named.catalog.missing());
            }
            missingStates
                    .get(named)
                    .forEach((history, numbers) -> numbers.stream()
                            .mapToObj(number -> new CatalogState(history, 0, number, 0, 0))
                            .filter(state -> state.follows(chosen) && (next == null || next.follows(state)))
                            .forEach(state -> missing.computeIfAbsent(history, _ -> new BitSet())
                                    .set(state.number())));
            if (!missing.isEmpty()) {
                reasons.add(ExpectedStates.describe(missing, named.store()));
            }
        } catch (IOException e) {
            // A restore does not depend on these notes.
            reasons.add("it is not known whether states are missing in " + named.store() + ": " + Reason.of(e));
        }
    }

    private void failed(String store, Exception e) {
        errno = e.getCause() instanceof AccessDeniedException ? Errno.EACCES : Failures.errno(e);
        reasons.add("cannot read the catalog in " + store + ": " + Reason.of(e));
    }

    /** Verifies a catalog, and returns its latest sound state. */
    private Optional<CatalogState> findSound(Named named, @Nullable Long at) {
        try {
            named.catalog.forgetStates();
            Set<CatalogState> damaged = Set.copyOf(named.catalog.verify(_ -> {}));
            damagedStates.put(named.catalog, damaged);
            CatalogState sound = named.catalog.states().stream()
                    .filter(state -> !damaged.contains(state) && (at == null || state.unixSeconds() <= at))
                    .max(at == null ? Comparator.naturalOrder() : BY_TIME)
                    .orElse(null);
            if (sound != null
                    && !damaged.isEmpty()
                    && (leastDamaged == null || sound.unixSeconds() > leastDamaged.sound.unixSeconds())) {
                leastDamaged = new Damage(named.store(), named.catalog, sound);
            }
            return Optional.ofNullable(sound);
        } catch (IOException | FsException e) {
            // Only the first failure is reported.
            return Optional.empty();
        }
    }

    /** The states of a catalog that are known to be damaged. */
    Set<CatalogState> damaged(Catalog catalog) {
        return damagedStates.getOrDefault(catalog, Set.of());
    }

    /**
     * Returns the damaged catalog whose last sound state is the newest, after {@link #use} has failed; null if there is
     * none.
     */
    @Nullable
    Damage leastDamaged() {
        return leastDamaged;
    }
}
