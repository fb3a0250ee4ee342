package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * Removes states, and then the segments that no state refers to. The order matters: see the package page. Between these
 * steps it can visit the inodes of the states that stay. Not thread-safe.
 */
public final class CatalogPruner {
    private final ObjectStorage storage;
    private final StoredSegments segments;
    private final StoredStates states;
    private final EndedNames ended;
    private final ExpectedStates expected;
    private final long now;
    private final boolean dryRun;

    private final Set<CatalogState> removed = new TreeSet<>();
    private LatestState.@Nullable Previous previous;

    /** The states that a dry run would thin out without removing them. */
    private final Set<CatalogState> wouldThin = new HashSet<>();

    /** The kept states that were read, and their segments. A state never changes, so it is not read again. */
    private final Set<CatalogState> known = new HashSet<>();

    private final Set<String> named = new HashSet<>();

    private @Nullable Thinning thinning;
    private @Nullable IOException thinningFailure;

    /** The arguments of {@link EndedNames#find}, which a dry run has to repeat because it writes nothing. */
    private record Thinning(NavigableSet<CatalogState> all, NavigableSet<CatalogState> due, List<Integer> begins) {}

    /** The numbers of the states that are to be kept, and are not there. */
    private BitSet missing = new BitSet();

    /** Receives the number of states that were examined for thinning, and of all that are due. */
    @FunctionalInterface
    public interface Progress {
        void at(long done, long all);
    }

    /** A state that is to be kept cannot be read, so it is unknown which copies and segments it needs. */
    public static final class DamagedStateException extends Exception {
        private static final long serialVersionUID = 1L;

        private final long unixSeconds;
        private final boolean latest;

        private DamagedStateException(CatalogState state, boolean latest, String why, Exception cause) {
            super(why, cause);
            this.unixSeconds = state.unixSeconds();
            this.latest = latest;
        }

        /** Returns the time of the damaged state. */
        public long unixSeconds() {
            return unixSeconds;
        }

        public boolean isLatest() {
            return latest;
        }
    }

    CatalogPruner(
            ObjectStorage storage,
            StoredSegments segments,
            StoredStates states,
            long now,
            boolean dryRun,
            BiPredicate<Long, CatalogInode> archived) {
        this.ended = new EndedNames(segments, states, archived);
        this.storage = storage;
        this.expected = new ExpectedStates(storage);
        this.segments = segments;
        this.states = states;
        this.now = now;
        this.dryRun = dryRun;
    }

    /**
     * Removes the states that are older than {@code keepSeconds}, and thins out old ones that are close together. The
     * latest state always stays. If a state of that time is {@linkplain #missing missing}, nothing is removed.
     */
    public void removeStates(long keepSeconds) throws IOException {
        removeStates(keepSeconds, null, (_, _) -> {});
    }

    /**
     * Removes states like {@link #removeStates(long)}, and may give lost ones up.
     *
     * @param damaged if not null, these states are removed too, except the latest, and the missing ones are no longer
     *     expected
     */
    public void removeStates(long keepSeconds, @Nullable List<CatalogState> damaged, Progress progress)
            throws IOException {

        // The listing comes first, so that no state can vanish unnoticed between the two.
        List<Retention.Stored> all = list();
        BitSet lost = expected.missing();
        missing = damaged == null ? Retention.unexpired(lost, all, keepSeconds, now) : new BitSet();
        if (!missing.isEmpty()) {
            return;
        }
        StoreHistory history = StoreHistory.read(storage);
        NavigableSet<CatalogState> staying = new TreeSet<>(states.listThinned());
        Set<CatalogState> unneeded = expired(all, staying, keepSeconds);
        if (damaged != null && !all.isEmpty()) {
            damaged.stream()
                    .filter(state -> !state.equals(all.getLast().state()))
                    .forEach(unneeded::add);
        }
        all.forEach(one -> staying.add(one.state()));
        staying.removeIf(unneeded::contains);
        List<Integer> begins = history == null ? List.of() : history.begins();
        NavigableSet<CatalogState> due = new TreeSet<>(Retention.unneeded(all, begins, keepSeconds, now));
        due.retainAll(staying);
        thinning = new Thinning(new TreeSet<>(staying), due, begins);

        ThinningQueue queue = new ThinningQueue(storage.requestLink(), segments, states);
        long[] done = {0};
        ended.find(thinning.all, due, begins, (state, inodes) -> {
            progress.at(++done[0], due.size());
            if (inodes == null) {
                staying.remove(state);
                unneeded.add(state);
            } else if (dryRun) {
                wouldThin.add(state);
            } else {
                queue.add(state, inodes);
            }
        });
        queue.flush();
        thinningFailure = queue.failure();
        unneeded.addAll(dryRun ? wouldThin : queue.written());
        previous = previous(all, history == null ? 0 : history.firstState());
        if (!dryRun) {
            BitSet numbers = ExpectedStates.numbers(staying);
            expected.keepOnly(Math.max(numbers.length(), lost.length()) - 1, numbers);
            if (!unneeded.isEmpty()) {
                states.delete(List.copyOf(unneeded));
            }
        }
        removed.addAll(unneeded);
    }

    /** Returns the number of states that {@link #removeStates} has removed or thinned out. */
    public int removedStates() {
        return removed.size();
    }

    /** Call it after the loss of the lock. See {@link ExpectedStates#withdrawLateNote}. */
    public void withdrawLateNote() throws IOException {
        expected.withdrawLateNote();
    }

    /**
     * Returns the numbers of the missing states that {@link #removeStates} would have kept. It is unknown which copies
     * and segments they need.
     */
    public BitSet missing() {
        return missing;
    }

    /** Returns the states that are too old for {@code keepSeconds}. It reads only listings. */
    public Set<CatalogState> expired(long keepSeconds) throws IOException {
        return expired(list(), new TreeSet<>(states.listThinned()), keepSeconds);
    }

    /** A thinned state expires when the next whole state is too old, because its files were removed before that. */
    private Set<CatalogState> expired(List<Retention.Stored> whole, Set<CatalogState> thinned, long keepSeconds) {
        Set<CatalogState> expired = new TreeSet<>(Retention.expired(whole, keepSeconds, now));
        BitSet unexpired = Retention.unexpired(ExpectedStates.numbers(thinned), whole, keepSeconds, now);
        thinned.stream().filter(state -> !unexpired.get(state.number())).forEach(expired::add);
        return expired;
    }

    /** Returns why {@link #removeStates} has kept states whole that it would have thinned out; null if it has not. */
    public @Nullable IOException thinningFailure() {
        return thinningFailure;
    }

    private List<Retention.Stored> list() throws IOException {
        List<Retention.Stored> all = new ArrayList<>();
        storage.forEach(CatalogState.FOLDER, object -> {
            CatalogState state = CatalogState.parse(object.name());
            if (state != null) {
                all.add(new Retention.Stored(state, object.modifiedSeconds()));
            }
            return true;
        });
        all.sort(Comparator.comparing(Retention.Stored::state));
        return all;
    }

    /**
     * Returns the state that precedes the latest read of the volume: the one with the last seq below that of the latest
     * state, or null. Merges publish states that repeat a seq, so the first state with that seq is taken.
     */
    private LatestState.@Nullable Previous previous(List<Retention.Stored> all, int firstState) throws IOException {
        Retention.Stored found = null;
        for (Retention.Stored one : all) {
            if (one.state().number() >= firstState
                    && Long.compareUnsigned(
                                    one.state().seq(), all.getLast().state().seq())
                            < 0
                    && (found == null || found.state().seq() != one.state().seq())) {
                found = one;
            }
        }
        try {
            return found == null
                    ? null
                    : new LatestState.Previous(states.segments(found.state()), found.storedSeconds());
        } catch (ObjectException e) {
            return null;
        }
    }

    /**
     * Returns the whole states that stay. Lists them again, because other processes may have published more meanwhile.
     */
    private List<Retention.Stored> kept() throws IOException {
        return list().stream().filter(one -> !removed.contains(one.state())).toList();
    }

    private List<CatalogState> keptThinned() throws IOException {
        return states.listThinned().stream()
                .filter(state -> !removed.contains(state))
                .toList();
    }

    /**
     * Visits each inode that exists in a state that stays, in each form that it has had. The order is undefined, and
     * some are visited more than once.
     *
     * @return the latest state, or null if there is no state
     */
    public @Nullable LatestState forEachKeptInode(Catalog.StateInodeVisitor visitor)
            throws IOException, DamagedStateException {
        CatalogState[] reading = new CatalogState[1];
        SegmentReaders readers = new SegmentReaders(segments);
        StateInodes inodes = new StateInodes(segments, readers, (ino, inode) -> visitor.inode(reading[0], ino, inode));
        LatestState latest = null;
        List<Retention.Stored> whole = kept().reversed();
        try (OrderedRequests<CatalogState, List<Segment>> read =
                states.segmentsAhead(whole.stream().map(Retention.Stored::state).toList(), readers)) {
            for (int i = 0; i < whole.size(); i++) {
                reading[0] = whole.get(i).state();
                List<Segment> own = remember(reading[0], read.get(i));
                if (latest == null) {
                    InodeSet existing = new InodeSet();
                    inodes.readAll(reading[0], own, existing);
                    latest = new LatestState(whole.get(i), own, existing, previous, readers);
                } else {
                    inodes.readEarlier(reading[0], own);
                }
            }
            List<CatalogState> thinned = keptThinned();
            try (OrderedRequests<CatalogState, List<Segment>> readThinned = ended.ahead(thinned)) {
                for (int i = 0; i < thinned.size(); i++) {
                    reading[0] = thinned.get(i);
                    ended.forEachInode(reading[0], remember(reading[0], readThinned.get(i)), visitor);
                }
            }
            if (thinning != null && !wouldThin.isEmpty()) {
                ended.find(thinning.all, thinning.due, thinning.begins, (state, records) -> {
                    if (records != null) {
                        EndedNames.forEachInode(state, records.sorted(), visitor);
                    }
                });
            }
            return latest;
        } catch (ObjectException e) {
            throw new DamagedStateException(reading[0], latest == null, String.valueOf(e.getMessage()), e);
        } catch (FsException e) {
            throw new DamagedStateException(reading[0], latest == null, Failures.reason(e), e);
        }
    }

    private List<Segment> remember(CatalogState state, List<Segment> own) {
        known.add(state);
        own.forEach(segment -> named.add(segment.name()));
        return own;
    }

    /**
     * Removes the segments that no kept state refers to and that are older than a day. Removes none if a kept state
     * cannot be read.
     */
    public Pruned removeSegments() throws IOException {
        if (!missing.isEmpty()) {
            return new Pruned(List.copyOf(removed), List.of(), 0);
        }
        List<Segment> unfinished = FirstState.segments(storage);
        List<CatalogState> staying = new ArrayList<>(wouldThin);
        kept().forEach(one -> staying.add(one.state()));
        staying.addAll(keptThinned());
        staying.removeIf(known::contains);
        try {
            Stream.concat(unfinished.stream(), states.segmentsOf(staying).stream())
                    .forEach(segment -> named.add(segment.name()));
        } catch (ObjectException e) {
            return new Pruned(List.copyOf(removed), List.of(), 0);
        }
        List<ObjectStorage.Info> others = segments.unreferenced(named, now - Retention.DAY);
        List<String> names = others.stream().map(ObjectStorage.Info::name).toList();
        if (!dryRun && !names.isEmpty()) {
            segments.delete(names);
        }
        return new Pruned(
                List.copyOf(removed),
                names,
                others.stream().mapToLong(ObjectStorage.Info::bytes).sum());
    }
}
