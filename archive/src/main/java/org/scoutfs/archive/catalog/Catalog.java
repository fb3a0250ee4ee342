package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** The names and inodes of a volume in a store, as of many moments. All threads, and any number of processes. */
public final class Catalog {
    static final String FOLDER = "catalog/";

    private static final String REBUILD = FOLDER + "rebuild";

    private final ObjectStorage storage;
    private final HostClock clock;
    private final StoredSegments segments;
    private final StoredStates states;
    private final CatalogMerger merger;

    /** Receives inodes. */
    @FunctionalInterface
    public interface InodeVisitor {
        void inode(long ino, CatalogInode inode) throws FsException, IOException;
    }

    public Catalog(ObjectStorage storage, HostClock clock) {
        this(storage, clock, new SecureRandom()::nextLong);
    }

    /** @param ids random ones */
    public Catalog(ObjectStorage storage, HostClock clock, LongSupplier ids) {
        this.storage = storage;
        this.clock = clock;
        this.segments = new StoredSegments(storage, ids);
        this.states = new StoredStates(storage);
        this.merger = new CatalogMerger(segments, states);
    }

    /** Oldest first. */
    public List<CatalogState> states() throws IOException {
        return states.list();
    }

    /**
     * All states, oldest first, split where the volume went back or was restored. Only within one of these lists does
     * an inode number mean one file.
     */
    public List<List<CatalogState>> histories() throws IOException {
        StoreHistory history = StoreHistory.read(storage);
        List<List<CatalogState>> histories = new ArrayList<>();
        CatalogState before = null;
        for (CatalogState state : states.list()) {
            if (before == null || !isSameHistory(history, before, state)) {
                histories.add(new ArrayList<>());
            }
            histories.getLast().add(state);
            before = state;
        }
        return histories;
    }

    /** The states of the history that the store follows now, oldest first. */
    public List<CatalogState> lastHistory() throws IOException {
        List<List<CatalogState>> all = histories();
        StoreHistory history = StoreHistory.read(storage);
        int first = history == null ? 0 : history.firstState();
        return all.isEmpty() || all.getLast().getFirst().number() < first ? List.of() : all.getLast();
    }

    private static boolean isSameHistory(@Nullable StoreHistory history, CatalogState before, CatalogState next) {
        // earlier releases have kept no history: there only the seq shows it
        boolean wentBack = before.number() != next.number() && Long.compareUnsigned(next.seq(), before.seq()) < 0;
        return !wentBack
                && (history == null
                        || !history.equals(StoreHistory.DAMAGED) && history.isSame(before.number(), next.number()));
    }

    /** Null if there is none yet. */
    public @Nullable CatalogState latest() throws IOException {
        List<CatalogState> all = states.list();
        return all.isEmpty() ? null : all.getLast();
    }

    /**
     * The state whose time is the last one up to a moment; null if there is none. A state with a wrong time is found at
     * that time, and hides no other one.
     */
    public @Nullable CatalogState at(long unixSeconds) throws IOException {
        return states.list().stream()
                .filter(state -> state.unixSeconds() <= unixSeconds)
                .max(Comparator.comparingLong(CatalogState::unixSeconds).thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    /** Asks the agent that keeps the catalog for a complete state that needs no segment of the states before. */
    public void requestRebuild() throws IOException {
        storage.put(REBUILD, new byte[0]);
    }

    public boolean isRebuildRequested() throws IOException {
        return storage.info(REBUILD) != null;
    }

    /** The state that was asked for is there. */
    public void rebuilt() throws IOException {
        storage.delete(List.of(REBUILD));
    }

    /**
     * Makes a state the latest once more, for a volume that was made of it: that counts its changes anew, so the next
     * update reads all of it.
     *
     * @throws org.scoutfs.archive.store.DamagedObjectException if it was pruned
     */
    public CatalogState renew(CatalogState state) throws IOException {
        return states.renew(state, clock.wallTime().seconds());
    }

    /** As {@link #renew}, but it keeps its time: it may be older than the volume. */
    public CatalogState renewWithItsTime(CatalogState state) throws IOException {
        return states.renew(state, state.unixSeconds());
    }

    /** @param base what the changes are of; null if they are everything */
    public CatalogUpdate update(@Nullable CatalogState base) {
        return new CatalogUpdate(this, base);
    }

    /** Makes a state of another one and what has changed since. */
    CatalogState publish(@Nullable CatalogState base, RecordSorter changes, long seq, long unixSeconds)
            throws FsException, IOException {
        List<Segment> all = new ArrayList<>(base == null ? List.of() : states.segments(base));
        Segment newest = segments.write(visitor -> RecordCursor.forEach(changes.sorted(), visitor), changes.unpacked());
        if (newest != null) {
            all.addFirst(newest);
        }
        return states.publish(base, all, seq, unixSeconds);
    }

    /**
     * Makes a state of the same moment that has fewer segments, if it has gathered many: each makes reading slower.
     * What does not exist any more is left out now and then.
     *
     * @return the state to go on with
     */
    public CatalogState merge(CatalogState state) throws FsException, IOException {
        CatalogMerger.Merged merged = merger.merge(state);
        return merged == null ? state : merger.replace(state, merged);
    }

    CatalogMerger merger() {
        return merger;
    }

    /** All that existed at a state, sorted, each key once. One thread. */
    public CatalogSource source(CatalogState state) throws IOException {
        return segments.existing(states.segments(state));
    }

    /** Single inodes and paths of a state, without reading all of it. */
    public CatalogLookup lookup(CatalogState state) throws IOException {
        return lookup(state, readers());
    }

    /** As {@link #lookup(CatalogState)}, sharing the cache of another one, and so its thread. */
    public CatalogLookup lookup(CatalogState state, CatalogLookup sharing) throws IOException {
        return lookup(state, sharing.readers());
    }

    /** For lookups in several states. */
    SegmentReaders readers() {
        return new SegmentReaders(segments);
    }

    CatalogLookup lookup(CatalogState state, SegmentReaders readers) throws IOException {
        return new CatalogLookup(states.segments(state), readers);
    }

    /**
     * Begins to remove old states, and the segments that only they need.
     *
     * @param nowSeconds Unix time
     * @param dryRun only finds out what it would remove
     */
    public CatalogPruner pruner(long nowSeconds, boolean dryRun) {
        return new CatalogPruner(storage, segments, states, nowSeconds, dryRun);
    }

    /**
     * Reads all states and segments, and compares their checksums.
     *
     * @param problems gets a sentence for each damaged one
     * @return the states that cannot be read whole
     */
    public List<CatalogState> verify(Consumer<String> problems) throws FsException, IOException {
        Map<Segment, Boolean> sound = new HashMap<>();
        List<CatalogState> damaged = new ArrayList<>();
        for (CatalogState state : states.list()) {
            List<String> found = new ArrayList<>();
            boolean whole;
            try {
                whole = areSound(states.segments(state), sound, found);
            } catch (ObjectException e) {
                found.add(String.valueOf(e.getMessage()));
                whole = false;
            }
            // else it was pruned meanwhile
            if (!whole && has(state)) {
                found.forEach(problems);
                damaged.add(state);
            }
        }
        return damaged;
    }

    /** @param known the segments that were read before, and whether they are sound */
    private boolean areSound(List<Segment> some, Map<Segment, Boolean> known, List<String> problems)
            throws FsException, IOException {
        boolean all = true;
        for (Segment segment : some) {
            if (!known.containsKey(segment)) {
                known.put(segment, verify(segment, problems));
            }
            all &= known.get(segment);
        }
        return all;
    }

    private boolean verify(Segment segment, List<String> problems) throws FsException, IOException {
        try {
            segments.all(List.of(segment)).forEach(_ -> {});
            return true;
        } catch (ObjectException e) {
            problems.add(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** Receives inodes, each with a state in which it has that form. */
    @FunctionalInterface
    public interface StateInodeVisitor {
        void inode(CatalogState state, long ino, CatalogInode inode) throws FsException, IOException;
    }

    /**
     * Gives each inode that exists in some state, in each of its forms and with the latest state that has that form.
     * Some come more than once. States that are damaged, or are pruned meanwhile, are left out.
     */
    public void forEachInode(StateInodeVisitor visitor) throws FsException, IOException {
        CatalogState[] reading = new CatalogState[1];
        InodeVisitor ofState = (ino, inode) -> visitor.inode(reading[0], ino, inode);
        StateInodes inodes = new StateInodes(segments, ofState);
        Map<Segment, Boolean> sound = new HashMap<>();
        boolean failed = false;
        for (CatalogState state : states.list().reversed()) {
            reading[0] = state;
            try {
                List<Segment> own = states.segments(state);
                // Many states share a damaged segment, and each would be read from its beginning.
                if (!failed || areSound(own, sound, new ArrayList<>())) {
                    inodes.readEarlier(state, own);
                }
            } catch (ObjectException | CorruptionException e) {
                failed = true;
                inodes = new StateInodes(segments, ofState);
            }
        }
    }

    /** Whether a state is still there. Prune removes a state before the contents that only it needs. */
    public boolean has(CatalogState state) throws IOException {
        return storage.info(state.name()) != null;
    }

    /** Bytes of segments that were written through this object, also by merges. */
    public long writtenBytes() {
        return segments.writtenBytes();
    }
}
