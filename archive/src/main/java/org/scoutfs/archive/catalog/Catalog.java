package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;

/**
 * One store's copy of the catalog: the names and inodes of a volume at many moments. Thread-safe, and any number of
 * processes may use it.
 */
public final class Catalog {
    static final String FOLDER = "catalog/";

    private static final String REBUILD = FOLDER + "rebuild";

    private final ObjectStorage storage;

    private final StoredSegments segments;
    private final StoredStates states;
    private final CatalogMerger merger;
    private final @Nullable StateListing remembered;

    public Catalog(ObjectStorage storage) {
        this(storage, new SecureRandom()::nextLong);
    }

    /**
     * Opens the catalog with a given source of ids.
     *
     * @param ids returns random ids for new segments
     */
    public Catalog(ObjectStorage storage, LongSupplier ids) {
        this(storage, ids, null, null);
    }

    /** Opens a catalog for a writer of large segments, which other threads then compress. */
    public static Catalog forWriting(ObjectStorage storage, Host host) {
        return new Catalog(storage, host.random()::nextLong, null, host.threads());
    }

    private Catalog(
            ObjectStorage storage,
            LongSupplier ids,
            @Nullable StateListing remembered,
            @Nullable HostThreads compressors) {
        this.remembered = remembered;
        this.storage = storage;

        this.segments = new StoredSegments(storage, ids, compressors);
        this.states = new StoredStates(storage, remembered);
        this.merger = new CatalogMerger(segments, states);
    }

    /**
     * Opens a catalog for reading that remembers its states, and so may return some that were pruned. See
     * {@link #forgetStates}.
     *
     * @param follows whether each call looks for new states; a command needs only those that it has seen first
     */
    public static Catalog remembering(ObjectStorage storage, HostClock clock, boolean follows) {
        return new Catalog(storage, new SecureRandom()::nextLong, new StateListing(storage, clock, follows), null);
    }

    /** Makes the next call list all states again. Call it when a state cannot be read. */
    public void forgetStates() {
        if (remembered != null) {
            remembered.forget();
        }
    }

    ObjectStorage storage() {
        return storage;
    }

    StoredSegments storedSegments() {
        return segments;
    }

    StoredStates storedStates() {
        return states;
    }

    /** Returns the place of this copy, for messages. */
    public String location() {
        return StorageKinds.withoutOptions(storage.location());
    }

    /** Returns the states that can be restored as a whole, oldest first. */
    public List<CatalogState> states() throws IOException {
        return states.list();
    }

    /** Returns the whole and the {@linkplain CatalogState#thinned thinned} states, oldest first. */
    public List<CatalogState> allStates() throws IOException {
        return states.listAll();
    }

    /** Returns {@link #allStates} in one list for each history. */
    public List<List<CatalogState>> histories() throws IOException {
        return histories(states.listAll());
    }

    /** Divides sorted states into one list for each history. */
    public static List<List<CatalogState>> histories(Collection<CatalogState> sorted) {
        return List.copyOf(sorted.stream()
                .collect(Collectors.groupingBy(CatalogState::history, TreeMap::new, Collectors.toList()))
                .values());
    }

    /** Returns all states, each with the time at which this store got it. */
    public Map<CatalogState, Long> storedTimes() throws IOException {
        Map<CatalogState, Long> times = new HashMap<>();
        storage.forEach(CatalogState.FOLDER, object -> {
            CatalogState state = CatalogState.parse(object.name());
            if (state != null) {
                times.put(state, state.storedSeconds() == 0 ? object.modifiedSeconds() : state.storedSeconds());
            }
            return true;
        });
        times.keySet().retainAll(Set.copyOf(CatalogState.current(times.keySet())));
        return times;
    }

    /** Returns the latest state, or null if there is none yet. */
    public @Nullable CatalogState latest() throws IOException {
        return latest(states.list());
    }

    /** Returns the latest of some sorted states, or null if there are none. */
    public static @Nullable CatalogState latest(List<CatalogState> sorted) {
        List<CatalogState> ends = histories(sorted).stream().map(List::getLast).toList();
        // Among the histories that stores wrote side by side, the time decides.
        return ends.stream()
                .filter(end -> ends.stream().noneMatch(other -> other.follows(end)))
                .min(CatalogState.NEWEST_FIRST)
                .orElse(null);
    }

    /**
     * Returns the state with the latest time at or before a moment, or null if there is none. A state with a wrong time
     * is found at that time, and hides no other state.
     */
    public @Nullable CatalogState at(long unixSeconds) throws IOException {
        return states.list().stream()
                .filter(state -> state.unixSeconds() <= unixSeconds)
                .max(Comparator.comparingLong(CatalogState::unixSeconds).thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    /** Returns a state like {@link #at(long)}, or a later, thinned one that keeps a path. */
    public @Nullable CatalogState at(long unixSeconds, List<byte[]> path) throws FsException, IOException {
        CatalogState whole = at(unixSeconds);
        SegmentReaders readers = readers();
        for (CatalogState state : states.listAll().stream()
                .filter(CatalogState::thinned)
                .sorted(CatalogState.NEWEST_FIRST)
                .toList()) {
            if (state.unixSeconds() <= unixSeconds
                    && (whole == null || state.follows(whole) || state.unixSeconds() > whole.unixSeconds())) {
                CatalogLookup lookup = lookup(state, readers);
                List<CatalogEntries.Entry> found = lookup.path(path);
                if (!found.isEmpty()
                        && found.size() == path.size()
                        && lookup.keeps(found.getLast().ino())) {
                    return state;
                }
            }
        }
        return whole;
    }

    /** Asks the agent that keeps the catalog to write a complete state, which needs no segment of earlier states. */
    public void requestRebuild() throws IOException {
        storage.put(REBUILD, new byte[0]);
    }

    public boolean isRebuildRequested() throws IOException {
        return storage.info(REBUILD) != null;
    }

    /** Withdraws the request for a rebuild. Call it once the complete state has been written. */
    public void clearRebuildRequest() throws IOException {
        storage.delete(List.of(REBUILD));
    }

    /**
     * Begins a history with the records of an existing state.
     *
     * @param seq 0 for a volume that was restored from the state. It counts its changes from the start, so the next
     *     update reads all of it
     * @throws DamagedObjectException if the state was pruned
     */
    public CatalogState republish(CatalogState state, HistoryId history, long seq, long unixSeconds)
            throws IOException {
        return states.publish(history, state, states.segments(state), seq, unixSeconds);
    }

    /**
     * Starts collecting the changes for a new state.
     *
     * @param base the state that the changes apply to; null if they describe the whole volume
     */
    public CatalogUpdate update(HistoryId history, @Nullable CatalogState base) {
        return new CatalogUpdate(this, history, base);
    }

    /** Returns the numbers of the states that this copy should have, and lacks. Agents and prune may run meanwhile. */
    public SortedMap<HistoryId, BitSet> missing() throws IOException {
        ExpectedStates expected = new ExpectedStates().add(storage);
        Map<HistoryId, Integer> reached = expected.reached();
        List<CatalogState> listed = StoredStates.list(storage, "");
        return expected.add(storage).missing(reached, listed);
    }

    /** Reads which segments some states have, several at once. */
    public OrderedRequests<CatalogState, List<Segment>> segments(List<CatalogState> some) {
        return new OrderedRequests<>(storage.requestLink(), some, states::segments);
    }

    /** Returns the segments that a state which is still being read has written so far. */
    public List<Segment> unfinishedSegments() throws IOException {
        return FirstState.segments(storage);
    }

    CatalogMerger merger() {
        return merger;
    }

    /** Returns all records that existed at a state, sorted, each key once. The result is not thread-safe. */
    public CatalogSource source(CatalogState state) throws IOException {
        return segments.existing(states.segments(state));
    }

    /** Returns all records of one segment, also those that no state uses any more. */
    public RecordCursor records(Segment segment) throws IOException {
        return readers().merged(List.of(segment), 0);
    }

    /** Returns the size of the segments of a state without compression. */
    public long unpackedBytes(CatalogState state) throws IOException {
        return states.segments(state).stream().mapToLong(Segment::unpacked).sum();
    }

    /** Returns a lookup for single inodes and paths of a state, which does not read all of the state. */
    public CatalogLookup lookup(CatalogState state) throws IOException {
        return lookup(state, readers());
    }

    /** Returns a lookup that shares the cache of another lookup, and so must be used on the same thread. */
    public CatalogLookup lookup(CatalogState state, CatalogLookup sharing) throws IOException {
        return lookup(state, sharing.readers());
    }

    /** Returns a new cache of open segments, for lookups in several states to share. */
    SegmentReaders readers() {
        return new SegmentReaders(segments);
    }

    /** Returns a cache like {@link #readers} that takes little memory, for an agent to keep. */
    SegmentReaders smallReaders() {
        return new SegmentReaders(segments, BlockCache.BLOCKS / 16);
    }

    CatalogLookup lookup(CatalogState state, SegmentReaders readers) throws IOException {
        return new CatalogLookup(states.segments(state), readers, state.thinned());
    }

    /**
     * Reads all states and segments, and verifies their checksums.
     *
     * @param problems receives a message for each damaged state or segment
     * @return the states that cannot be read completely
     */
    public List<CatalogState> verify(Consumer<String> problems) throws FsException, IOException {
        return verify(states.listAll(), problems);
    }

    /** Verifies some states like {@link #verify(Consumer)}. */
    public List<CatalogState> verify(List<CatalogState> some, Consumer<String> problems)
            throws FsException, IOException {
        return new CatalogCheck(this).failing(some, problems);
    }

    /**
     * Whether a state still exists. Prune removes a state before it removes the contents that only this state needs.
     */
    public boolean has(CatalogState state) throws IOException {
        return storage.info(state.name()) != null;
    }
}
