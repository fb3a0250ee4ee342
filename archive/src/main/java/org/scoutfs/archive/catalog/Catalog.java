package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.LaterFormatException;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;

/**
 * The catalog in a store: the names and inodes of a volume at many moments. Thread-safe, and any number of processes
 * may use it.
 */
public final class Catalog {
    static final String FOLDER = "catalog/";

    private static final String REBUILD = FOLDER + "rebuild";

    private final ObjectStorage storage;
    private final HostClock clock;
    private final StoredSegments segments;
    private final StoredStates states;
    private final CatalogMerger merger;
    private final @Nullable StateListing remembered;

    /** Receives inodes. */
    @FunctionalInterface
    public interface InodeVisitor {
        void inode(long ino, CatalogInode inode) throws FsException, IOException;
    }

    public Catalog(ObjectStorage storage, HostClock clock) {
        this(storage, clock, new SecureRandom()::nextLong);
    }

    /**
     * Opens the catalog with a given source of ids.
     *
     * @param ids returns random ids for new segments
     */
    public Catalog(ObjectStorage storage, HostClock clock, LongSupplier ids) {
        this(storage, clock, ids, null, null);
    }

    /** Opens a catalog for a writer of large segments, which other threads then compress. */
    public static Catalog forWriting(ObjectStorage storage, Host host) {
        return new Catalog(storage, host.clock(), host.random()::nextLong, null, host.threads());
    }

    private Catalog(
            ObjectStorage storage,
            HostClock clock,
            LongSupplier ids,
            @Nullable StateListing remembered,
            @Nullable HostThreads compressors) {
        this.remembered = remembered;
        this.storage = storage;
        this.clock = clock;
        this.segments = new StoredSegments(storage, ids, compressors);
        this.states = new StoredStates(storage, remembered);
        this.merger = new CatalogMerger(segments, states);
    }

    /**
     * Opens a catalog for reading that remembers its states, and so may return some that were pruned. See
     * {@link #forgetStates}.
     */
    public static Catalog remembering(ObjectStorage storage, HostClock clock) {
        return new Catalog(storage, clock, new SecureRandom()::nextLong, new StateListing(storage), null);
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

    /** Returns the states that can be restored as a whole, oldest first. */
    public List<CatalogState> states() throws IOException {
        return states.list();
    }

    /** Returns the whole and the {@linkplain CatalogState#thinned thinned} states, oldest first. */
    public List<CatalogState> allStates() throws IOException {
        return states.listAll();
    }

    /**
     * Returns {@link #allStates} in one list per history. A new history begins where the volume went back or was
     * restored. Only within one list does an inode number always mean the same file.
     */
    public List<List<CatalogState>> histories() throws IOException {
        StoreHistory history = StoreHistory.read(storage);
        List<List<CatalogState>> histories = new ArrayList<>();
        CatalogState before = null;
        for (CatalogState state : states.listAll()) {
            if (before == null || !isSameHistory(history, before, state)) {
                histories.add(new ArrayList<>());
            }
            histories.getLast().add(state);
            before = state;
        }
        return histories;
    }

    /** Returns the states of the store's current history, oldest first. */
    public List<CatalogState> lastHistory() throws IOException {
        List<List<CatalogState>> all = histories();
        StoreHistory history = StoreHistory.read(storage);
        int first = history == null ? 0 : history.firstState();
        return all.isEmpty() || all.getLast().getFirst().number() < first ? List.of() : all.getLast();
    }

    private static boolean isSameHistory(@Nullable StoreHistory history, CatalogState before, CatalogState next) {
        // A store may have no record of its histories, so a falling seq also counts as the start of a new history.
        boolean wentBack = before.number() != next.number() && Long.compareUnsigned(next.seq(), before.seq()) < 0;
        return !wentBack
                && (history == null
                        || !history.equals(StoreHistory.DAMAGED)
                                && history.inSameHistory(before.number(), next.number()));
    }

    /** Returns the latest state, or null if there is none yet. */
    public @Nullable CatalogState latest() throws IOException {
        List<CatalogState> all = states.list();
        return all.isEmpty() ? null : all.getLast();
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
        for (CatalogState state : states.listThinned().reversed()) {
            if (state.unixSeconds() <= unixSeconds && (whole == null || state.number() > whole.number())) {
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
     * Publishes an existing state again as the latest, for a volume that was restored from it. That volume counts its
     * changes from the start, so the next update reads all of it.
     *
     * @throws org.scoutfs.archive.store.DamagedObjectException if the state was pruned
     */
    public CatalogState republish(CatalogState state) throws IOException {
        return states.republish(state, clock.wallTime().seconds());
    }

    /**
     * Publishes an existing state again as the latest, like {@link #republish}, but keeps its original time. The state
     * may lag behind the volume, and must not seem newer than that of another store.
     */
    public CatalogState republishWithItsTime(CatalogState state) throws IOException {
        return states.republish(state, state.unixSeconds());
    }

    /**
     * Starts collecting the changes for a new state.
     *
     * @param base the state that the changes apply to; null if they describe the whole volume
     */
    public CatalogUpdate update(@Nullable CatalogState base) {
        return new CatalogUpdate(this, base);
    }

    /** Writes records as a segment. Returns null if there are none. */
    @Nullable
    Segment write(RecordSorter records) throws FsException, IOException {
        return segments.write(visitor -> RecordCursor.forEach(records.sorted(), visitor), records.unpacked());
    }

    /** Publishes a new state that consists of a base state and the segments with the changes since. */
    CatalogState publish(@Nullable CatalogState base, List<Segment> newestFirst, long seq, long unixSeconds)
            throws IOException {
        List<Segment> all = new ArrayList<>(newestFirst);
        all.addAll(base == null ? List.of() : states.segments(base));
        return states.publish(base, all, seq, unixSeconds);
    }

    /**
     * Publishes a state of the same moment with fewer segments, if this one has many: each segment makes reading
     * slower. A merge of all segments also drops the inodes that no longer exist.
     *
     * @return the new state, or {@code state} if nothing was merged
     */
    public CatalogState merge(CatalogState state) throws FsException, IOException {
        CatalogMerger.Merged merged = merger.merge(state, List.of(), _ -> {});
        return merged == null ? state : merger.replace(state, merged);
    }

    public ExpectedStates expected() {
        return new ExpectedStates(storage);
    }

    CatalogMerger merger() {
        return merger;
    }

    /** Returns all records that existed at a state, sorted, each key once. The result is not thread-safe. */
    public CatalogSource source(CatalogState state) throws IOException {
        return segments.existing(states.segments(state));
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
     * Returns a pruner, which removes old states and the segments that only they need.
     *
     * @param nowSeconds the current Unix time
     * @param dryRun if true, the pruner only reports what it would remove
     */
    public CatalogPruner pruner(long nowSeconds, boolean dryRun) {
        return pruner(nowSeconds, dryRun, (_, _) -> true);
    }

    /**
     * Returns a pruner like {@link #pruner(long, boolean)}, which is told whether a file has a copy of exactly its
     * contents.
     */
    public CatalogPruner pruner(long nowSeconds, boolean dryRun, BiPredicate<Long, CatalogInode> archived) {
        return new CatalogPruner(storage, segments, states, nowSeconds, dryRun, archived);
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
        return verify(some, problems, _ -> {});
    }

    /** Verifies some states, and reports how many of them it has read. */
    public List<CatalogState> verify(List<CatalogState> some, Consumer<String> problems, IntConsumer progress)
            throws FsException, IOException {
        return new CatalogCheck(this, segments, states).failing(some, _ -> true, problems, progress);
    }

    /**
     * Verifies all states like {@link #verify(Consumer)}, but leaves out those that are only cold, unreadable for now,
     * or of a later format.
     */
    public List<CatalogState> destroyed(Consumer<String> problems) throws FsException, IOException {
        return new CatalogCheck(this, segments, states)
                .failing(
                        states.listAll(),
                        why -> why instanceof DamagedObjectException && !(why instanceof LaterFormatException),
                        problems,
                        _ -> {});
    }

    /** Receives inodes, each with a state that contains the inode in that form. */
    @FunctionalInterface
    public interface StateInodeVisitor {
        void inode(CatalogState state, long ino, CatalogInode inode) throws FsException, IOException;
    }

    /**
     * Visits each inode that any state keeps, in each form that it has had, with the latest state that has that form.
     * Some are visited more than once. States that are damaged, or are pruned meanwhile, are skipped.
     *
     * @return a sentence for each reason why inodes may have been left out: states are damaged or missing
     */
    public List<String> forEachInode(StateInodeVisitor visitor) throws FsException, IOException {
        CatalogState[] reading = new CatalogState[1];
        InodeVisitor ofState = (ino, inode) -> visitor.inode(reading[0], ino, inode);
        SegmentReaders readers = readers();
        StateInodes inodes = new StateInodes(segments, readers, ofState);
        CatalogCheck check = new CatalogCheck(this, segments, states);
        List<String> gaps = new ArrayList<>();
        boolean failed = false;
        List<CatalogState> whole = states.list().reversed();
        try (OrderedRequests<CatalogState, List<Segment>> read = states.segmentsAhead(whole, readers)) {
            for (int i = 0; i < whole.size(); i++) {
                CatalogState state = whole.get(i);
                reading[0] = state;
                try {
                    List<Segment> own = read.get(i);
                    // After a failure, verify the segments first: many states may share a damaged one, and each would
                    // be read from its beginning.
                    if (!failed || check.failures(state).isEmpty()) {
                        inodes.readEarlier(state, own);
                        continue;
                    }
                } catch (ObjectException | CorruptionException e) {
                    failed = true;
                    inodes = new StateInodes(segments, readers, ofState);
                }
                addGap(state, gaps);
            }
        }
        // These are listed last, because a prune may have thinned some of the states above meanwhile.
        EndedNames ended = new EndedNames(segments, states);
        List<CatalogState> thinned = states.listThinned();
        try (OrderedRequests<CatalogState, List<Segment>> read = ended.ahead(thinned)) {
            for (int i = 0; i < thinned.size(); i++) {
                try {
                    ended.forEachInode(thinned.get(i), read.get(i), visitor);
                } catch (ObjectException | CorruptionException e) {
                    addGap(thinned.get(i), gaps);
                }
            }
        }
        BitSet missing = expected().missing();
        if (!missing.isEmpty()) {
            gaps.add(expected().describe(missing));
        }
        return gaps;
    }

    private void addGap(CatalogState unread, List<String> gaps) throws IOException {
        if (gaps.isEmpty() && has(unread)) {
            gaps.add(unread.name() + " in " + storage.location() + " cannot be read");
        }
    }

    /**
     * Whether a state still exists. Prune removes a state before it removes the contents that only this state needs.
     */
    public boolean has(CatalogState state) throws IOException {
        return storage.info(state.name()) != null;
    }

    /** Returns when a state was written, by the clock of the store; the far future if it is gone. */
    public long storedSeconds(CatalogState state) throws IOException {
        ObjectStorage.Info object = storage.info(state.name());
        return object == null ? Long.MAX_VALUE : object.modifiedSeconds();
    }

    /** Returns the total size of the segments that this instance has written, including those of merges. */
    public long writtenBytes() {
        return segments.writtenBytes();
    }
}
