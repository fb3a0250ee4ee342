package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.LaterFormatException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.StateWalk;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * The states that any store has, and when each has ended. Not thread-safe.
 *
 * <p>A state describes the volume until the next one begins. Its time comes from an agent's clock, which may have been
 * wrong. A time is implausible if it is in the future, well after a store received the state, or before the plausible
 * time of an earlier state. Such a state counts as being as young as the next plausible one, and is never thinned out.
 * No state counts as older than its object in the store that got it first.
 */
public final class Past {
    /** What an administrator can do about states that are missing or damaged. */
    public static final String LOST_ADVICE =
            "Put lost states back from a copy of the store. Prune removes nothing until they are back, are older than"
                    + " keep-past, or are given up with 'scoutfs archive prune --discard-lost-states'";

    private static final long HOUR = TimeUnit.HOURS.toSeconds(1);
    private static final long DAY = 24 * HOUR;
    private static final long MONTH = 30 * DAY;

    private final List<Catalog> catalogs = new ArrayList<>();
    private final List<ArchiveStore> stores;
    private final @Nullable Volume volume;
    private final ExpectedStates expected = new ExpectedStates();
    private final SortedMap<HistoryId, BitSet> missing;
    private final @Nullable CatalogMark mark;

    /** Each state, with the Unix time at which the first store got it. */
    private final NavigableMap<CatalogState, Long> stored = new TreeMap<>();

    /** Each state, with the Unix time at which it has surely begun. */
    private final NavigableMap<CatalogState, Long> begins = new TreeMap<>();

    private final Map<CatalogState, Long> ends = new HashMap<>();
    private final Map<ArchiveStore, CatalogState> latestOf = new HashMap<>();

    private final Set<CatalogState> plausible = new HashSet<>();

    /** The states that are not the last of their hour, or after a month of their day. */
    private final Set<CatalogState> dense = new HashSet<>();

    /** What {@link #read} has found. */
    private final SortedMap<CatalogState, ObjectException> damaged = new TreeMap<>();

    private final Set<CatalogState> thinned = new HashSet<>();
    private final Set<String> segments = new HashSet<>();
    private final Set<CatalogState> unread = new HashSet<>();
    private final Map<CatalogState, Catalog> compared = new HashMap<>();

    /** Lists the states of some stores. The volume may be null. */
    public Past(@Nullable Volume volume, List<ArchiveStore> stores, Host host, long now)
            throws FsException, IOException {
        this.volume = volume;
        this.stores = stores;
        // Agents add states and prune removes them meanwhile, so the notes are read before and after the listings.
        mark = volume == null ? null : CatalogMark.read(volume);
        if (mark != null && mark.number() >= 0) {
            expected.expect(mark.history(), mark.number());
        }
        for (ArchiveStore store : stores) {
            expected.add(store.catalogStorage());
        }
        Map<HistoryId, Integer> reached = expected.reached();
        for (ArchiveStore store : stores.stream()
                .sorted(Comparator.comparing(one -> one.storage().isRemote()))
                .toList()) {
            catalogs.add(store.catalog(host));
            Map<CatalogState, Long> own = catalogs.getLast().storedTimes();
            own.forEach((state, seconds) -> stored.merge(state, seconds, Math::min));
            own.keySet().stream()
                    .filter(state -> !state.thinned())
                    .max(Comparator.naturalOrder())
                    .ifPresent(state -> latestOf.put(store, state));
            expected.add(store.catalogStorage());
            if (volume != null) {
                expected.addOfVolume(CatalogMark.dropped(volume, store), own.keySet());
            }
            store.check(Need.READ);
        }
        stored.keySet().retainAll(Set.copyOf(CatalogState.current(stored.keySet())));
        missing = expected.missing(reached, stored.keySet());
        List<List<CatalogState>> histories = Catalog.histories(stored.keySet());
        histories.forEach(history -> findPlausible(history, now));
        histories.forEach(history -> date(history, now));
        for (List<CatalogState> history : histories) {
            CatalogState last = history.getLast();
            ends.put(last, isCurrent(last) ? Long.MAX_VALUE : beginAfter(last));
        }
    }

    private void findPlausible(List<CatalogState> history, long now) {
        long time = plausible.stream()
                .filter(history.getFirst()::follows)
                .mapToLong(CatalogState::unixSeconds)
                .max()
                .orElse(0);
        for (CatalogState state : history) {
            if (state.unixSeconds() >= time
                    && state.unixSeconds() <= Math.min(now, stored.getOrDefault(state, 0L) + HOUR)) {
                plausible.add(state);
                time = state.unixSeconds();
            }
        }
    }

    private void date(List<CatalogState> history, long now) {
        CatalogState last = history.getLast();
        long time = plausible.stream()
                .filter(later -> !isCurrent(last) && later.follows(last))
                .mapToLong(CatalogState::unixSeconds)
                .min()
                .orElse(Math.max(now, last.unixSeconds()));
        CatalogState next = null;
        long plausibleStored = 0;
        for (CatalogState state : history.reversed()) {
            if (next != null) {
                long end = Math.max(
                        Math.max(time, plausible.contains(next) ? 0 : plausibleStored), stored.getOrDefault(next, now));
                long unit = now - end < MONTH ? HOUR : DAY;
                ends.put(state, end);
                if (now - end >= DAY
                        && plausible.containsAll(List.of(state, next))
                        && state.unixSeconds() / unit == time / unit) {
                    dense.add(state);
                }
            }
            time = plausible.contains(state) ? state.unixSeconds() : time;
            plausibleStored = plausible.contains(state) ? stored.getOrDefault(state, now) : plausibleStored;
            begins.put(state, Math.max(time, stored.getOrDefault(state, now)));
            next = state;
        }
    }

    private boolean isCurrent(CatalogState state) {
        return mark != null && mark.history().equals(state.history());
    }

    private long beginAfter(CatalogState state) {
        return begins.tailMap(state, false).entrySet().stream()
                .filter(later -> later.getKey().follows(state))
                .mapToLong(Map.Entry::getValue)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    List<ArchiveStore> stores() {
        return stores;
    }

    /** Returns the copies of the catalog, the cheapest to read first. */
    List<Catalog> catalogs() {
        return catalogs;
    }

    /** Returns a Unix time at which a state was not yet in any store, even if its agent's clock was ahead. */
    long before(CatalogState state) {
        return Math.min(state.unixSeconds(), stored.getOrDefault(state, 0L)) - 1;
    }

    /** Returns each state with the Unix time at which the first store got it. */
    NavigableMap<CatalogState, Long> stored() {
        return stored;
    }

    /** Returns the Unix time until which a state describes the volume. */
    long endOf(CatalogState state) {
        return ends.getOrDefault(state, Long.MAX_VALUE);
    }

    /** Returns the Unix time at which the latest state of a store has ended. It has not unless the store is behind. */
    long endOfLatest(ArchiveStore store) {
        CatalogState latest = latestOf.get(store);
        return latest == null ? Long.MAX_VALUE : endOf(latest);
    }

    /** Returns the states that describe a moment after a Unix time. */
    NavigableSet<CatalogState> after(long cutOff) {
        return begins.keySet().stream()
                .filter(state -> endOf(state) > cutOff)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the state to which the volume's changes are added; null if the volume's history has none. */
    @Nullable
    CatalogState latest() {
        return begins.descendingKeySet().stream()
                .filter(this::isCurrent)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a prune has begun to delete a state, or has given it up. */
    boolean isDropped(CatalogState state) {
        return expected.isDropped(state);
    }

    /** Returns the numbers of a history that the note of any store has dropped. */
    BitSet dropped(HistoryId history) {
        return expected.dropped(history);
    }

    /** Adds what the states after a cut-off want. */
    public void read(long cutOff, Wants wants) throws FsException, IOException {
        // A want goes by the latest state that has it, and a dropped one promises nothing. So those are read apart.
        for (boolean dropped : List.of(false, true)) {
            NavigableSet<CatalogState> some = after(cutOff);
            some.removeIf(state -> isDropped(state) != dropped);
            new StateWalk(catalogs, new Reader(wants, null)).run(some);
        }
    }

    /**
     * Also finds the states to thin out, for each of which the witness has to agree. No store's latest state is one.
     */
    void read(long cutOff, Wants wants, Witness witness) throws FsException, IOException {
        unread.addAll(after(cutOff));
        new StateWalk(catalogs, new Reader(wants, witness)).run(after(cutOff));
    }

    /** Gets the states from the latest backwards. */
    private final class Reader implements StateWalk.Visitor {
        private final Wants wants;
        private final @Nullable Witness witness;
        private Map.@Nullable Entry<CatalogState, CatalogLookup> next;
        private boolean somethingEnds;

        Reader(Wants wants, @Nullable Witness witness) {
            this.wants = wants;
            this.witness = witness;
        }

        @Override
        public void inode(CatalogState state, long ino, CatalogInode inode, @Nullable CatalogLookup later)
                throws FsException, IOException {
            wants.add(state, ino, inode);
            if (witness != null && !somethingEnds && dense.contains(state)) {
                somethingEnds = hasEnded(ino, inode, later == null ? null : later.inode(ino));
            }
        }

        @Override
        public void read(CatalogState state, CatalogLookup lookup) throws FsException, IOException {
            if (witness != null
                    && !somethingEnds
                    && dense.contains(state)
                    && !latestOf.containsValue(state)
                    && next != null
                    && witness.losesNothing(state, lookup, next.getKey(), next.getValue())) {
                thinned.add(state);
            } else {
                lookup.segments().forEach(segment -> segments.add(segment.name()));
            }
            unread.remove(state);
            next = state.thinned() ? next : Map.entry(state, lookup);
            somethingEnds = false;
        }

        @Override
        public void compared(CatalogState state, Catalog catalog) {
            compared.put(state, catalog);
        }

        @Override
        public void failed(CatalogState state, ObjectException why) {
            unread.remove(state);
            damaged.put(state, why);
        }
    }

    /**
     * Returns whether an inode is gone from the next state, or has lost a copy, or the contents that it had a copy of.
     */
    private static boolean hasEnded(long ino, CatalogInode was, @Nullable CatalogInode is) {
        if (is == null) {
            return true;
        }
        // The record of a store that is behind or retired may still have the name, but keeps no copy in the others.
        Set<Map.Entry<Long, ObjectName>> left = ArchiveRecord.valid(ino, is).keySet().stream()
                .map(record -> Map.entry(record.store(), record.object()))
                .collect(Collectors.toSet());
        return ArchiveRecord.valid(ino, was).keySet().stream()
                .anyMatch(record -> !left.contains(Map.entry(record.store(), record.object()))
                        || record.covers(was.item())
                                && was.item().dataVersion() != is.item().dataVersion());
    }

    /**
     * Returns the states that one store does not need for the past after a cut-off. Call it after {@link #read}. A
     * store that has yet to copy the next kept state keeps the one before, so that it can still restore the volume. An
     * expired state that it lacks is spare, or it would be copied after its contents have gone.
     */
    List<CatalogState> spareAmong(Set<CatalogState> own, long cutOff) {
        List<CatalogState> spare = new ArrayList<>();
        boolean hasNext = false;
        for (CatalogState state : begins.descendingKeySet()) {
            if (damaged.containsKey(state) && isDropped(state)) {
                spare.add(state);
            } else if (endOf(state) > cutOff && !thinned.contains(state)) {
                hasNext = own.contains(state) || hasNext && isDropped(state);
            } else if (hasNext || !own.contains(state)) {
                spare.add(state);
            } else {
                hasNext = true;
            }
        }
        return spare.reversed();
    }

    /** Returns whether a state was listed, and was in no store any more when {@link #read} got to it. */
    boolean hasVanishedStates() {
        return !unread.stream().allMatch(this::isDropped);
    }

    /** Returns whether {@link #read} has read all of a state in one store, but for what a later kept state shares. */
    boolean wasCompared(CatalogState state, Catalog in) {
        Catalog source = compared.get(state);
        return source != null && source.location().equals(in.location());
    }

    /** Stops expecting the states that no store has, and returns whether there were any. */
    boolean dropMissing() {
        boolean any = !missing.isEmpty();
        missing.forEach(expected::drop);
        missing.clear();
        return any;
    }

    /** Returns whether a state that {@link #read} has kept has a segment. */
    boolean needsSegment(String name) {
        return segments.contains(name);
    }

    /** Returns a sentence about the states after a cut-off that no store has or can read; empty if there are none. */
    public String lost(long cutOff) {
        List<String> parts = new ArrayList<>();
        SortedMap<HistoryId, BitSet> gaps = missing(missing, cutOff);
        if (!gaps.isEmpty()) {
            parts.add(ExpectedStates.describe(
                    gaps, catalogs.stream().map(Catalog::location).collect(Collectors.joining(" and "))));
        }
        damaged.entrySet().stream()
                .filter(state -> endOf(state.getKey()) > cutOff && !isDropped(state.getKey()))
                .findFirst()
                .ifPresent(state -> parts.add(
                        "the state of " + LocalTimes.text(state.getKey().unixSeconds()) + " cannot be read ("
                                + state.getValue().getMessage() + ")"));
        return String.join(", and ", parts);
    }

    /** Returns those of some missing states that may describe a moment after a cut-off. */
    SortedMap<HistoryId, BitSet> missing(SortedMap<HistoryId, BitSet> all, long cutOff) {
        SortedMap<HistoryId, BitSet> left = new TreeMap<>();
        all.forEach((history, numbers) -> numbers.stream()
                .filter(number -> beginAfter(new CatalogState(history, 0, number, 0, 0)) > cutOff)
                .forEach(number ->
                        left.computeIfAbsent(history, _ -> new BitSet()).set(number)));
        return left;
    }

    /** Returns whether the latest state of the volume is missing, or {@link #read} has found it damaged. */
    boolean lacksLatest() {
        CatalogState latest = latest();
        return mark != null
                && mark.number() >= 0
                && (latest == null
                        || damaged.containsKey(latest)
                        || missing.getOrDefault(mark.history(), new BitSet()).length() > latest.number());
    }

    /** Stops missing the states that a store has got since it was listed. */
    void found(List<CatalogState> states) {
        states.stream()
                .filter(state -> missing.containsKey(state.history()))
                .forEach(state ->
                        Objects.requireNonNull(missing.get(state.history())).clear(state.number()));
        missing.values().removeIf(BitSet::isEmpty);
    }

    /** Gives up the states that are missing or damaged. Those that are only cold, or of a later format, stay. */
    void discardLost() {
        boolean _ = dropMissing();
        damaged.forEach((state, why) -> {
            if (why instanceof DamagedObjectException && !(why instanceof LaterFormatException)) {
                drop(state);
            }
        });
    }

    /** Stops expecting a state. That lasts once it is {@linkplain #saveNote saved}. */
    void drop(CatalogState state) {
        expected.drop(state);
    }

    /** Notes in the volume and a store which states are expected. Missing ones that have ended by a cut-off are not. */
    void saveNote(ArchiveStore store, long cutOff) throws FsException, IOException {
        SortedMap<HistoryId, BitSet> unexpired = missing(missing, cutOff);
        expected.dropOthers(begins.keySet(), unexpired);
        CatalogMark.saveDropped(Objects.requireNonNull(volume), store, expected);
        expected.save(store.storage());
    }

    /** Returns the states that a cut-off gives up, as words that complete "it loses ..."; empty if there are none. */
    public String expiring(long cutOff) throws IOException {
        LongSummaryStatistics times = begins.keySet().stream()
                .filter(state -> endOf(state) <= cutOff)
                .mapToLong(CatalogState::unixSeconds)
                .summaryStatistics();
        if (times.getCount() == 0 && !missing.isEmpty()) {
            throw new IOException(
                    ExpectedStates.describe(missing, catalogs.getFirst().location()));
        }
        return times.getCount() == 0
                ? ""
                : Counted.of(times.getCount(), "state") + " from " + LocalTimes.text(times.getMin()) + " to "
                        + LocalTimes.text(times.getMax()) + ", with the removed and overwritten files of that time";
    }

    /** Returns whether {@link #read} has found that nothing ends with a state, and that it is too close to the next. */
    boolean isThinned(CatalogState state) {
        return thinned.contains(state);
    }
}
