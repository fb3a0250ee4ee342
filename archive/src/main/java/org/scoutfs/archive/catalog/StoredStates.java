package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.transfer.OrderedRequests;

/** Lists, reads, writes and removes the states of a catalog in a storage. Thread-safe. */
final class StoredStates {
    private final ObjectStorage storage;

    private final @Nullable StateListing remembered;

    StoredStates(ObjectStorage storage) {
        this(storage, null);
    }

    /** @param remembered null if each call has to list the states */
    StoredStates(ObjectStorage storage, @Nullable StateListing remembered) {
        this.storage = storage;
        this.remembered = remembered;
    }

    /** Returns the whole states, oldest first. */
    List<CatalogState> list() throws IOException {
        return remembered == null ? list(storage, CatalogState.FOLDER, "") : remembered.whole();
    }

    List<CatalogState> listThinned() throws IOException {
        return remembered == null ? list(storage, CatalogState.ENDED_FOLDER, "") : remembered.thinned();
    }

    /** Returns the whole and the thinned states, oldest first. It misses none that is thinned meanwhile. */
    List<CatalogState> listAll() throws IOException {
        List<CatalogState> all = new ArrayList<>(list());
        all.addAll(listThinned());
        all.sort(null);
        return all;
    }

    /** Lists the states of a folder whose names sort after a name, oldest first. */
    static List<CatalogState> list(ObjectStorage storage, String folder, String after) throws IOException {
        List<CatalogState> states = new ArrayList<>();
        ObjectStorage.Visitor visitor = object -> {
            CatalogState state = CatalogState.parse(object.name());
            if (state != null) {
                states.add(state);
            }
            return true;
        };
        if (after.isEmpty()) {
            storage.forEach(folder, visitor);
        } else {
            storage.forEachAfter(folder, after, visitor);
        }
        states.sort(null);
        return states;
    }

    /** Reads the segments of many states, several at once. The newest segment of each is opened ahead, too. */
    OrderedRequests<CatalogState, List<Segment>> segmentsAhead(List<CatalogState> some, SegmentReaders readers) {
        return new OrderedRequests<>(storage.requestLink(), some, state -> {
            List<Segment> own = segments(state);
            own.stream().limit(1).forEach(readers::openAhead);
            return own;
        });
    }

    private @Nullable CatalogState latest() throws IOException {
        List<CatalogState> all = list();
        return all.isEmpty() ? null : all.getLast();
    }

    /** Returns the segments of a state, newest first. */
    List<Segment> segments(CatalogState state) throws IOException {
        try {
            return StateText.decode(state, storage.get(state.name()), storage.location());
        } catch (NoSuchFileException e) {
            throw missing(state);
        }
    }

    /** Returns all segments that the given states refer to. */
    Set<Segment> segmentsOf(List<CatalogState> by) throws IOException {
        Set<Segment> named = new LinkedHashSet<>();
        try (OrderedRequests<CatalogState, List<Segment>> read =
                new OrderedRequests<>(storage.requestLink(), by, this::segments)) {
            for (int i = 0; i < by.size(); i++) {
                named.addAll(read.get(i));
            }
        }
        return named;
    }

    private DamagedObjectException missing(CatalogState state) {
        return new DamagedObjectException(
                "%s in %s is missing, it may have been pruned: begin again with the latest state"
                        .formatted(state.name(), storage.location()));
    }

    /**
     * Writes a new state, which is durable on return.
     *
     * @param base the state that it builds on, or null
     * @param newestFirst its segments, which must already be durable
     * @throws DamagedObjectException if {@code base} was pruned, because its segments may be gone too
     */
    CatalogState publish(@Nullable CatalogState base, List<Segment> newestFirst, long seq, long unixSeconds)
            throws IOException {
        return publish(base == null ? latest() : base, base, newestFirst, seq, unixSeconds);
    }

    /**
     * @param before the state whose number the new one follows
     * @param base the state whose segments it shares
     */
    private CatalogState publish(
            @Nullable CatalogState before,
            @Nullable CatalogState base,
            List<Segment> newestFirst,
            long seq,
            long unixSeconds)
            throws IOException {
        ExpectedStates expected = new ExpectedStates(storage);
        CatalogState state = new CatalogState(
                Math.max(0, unixSeconds),
                expected.nextNumber(before == null ? 0 : before.number() + 1),
                seq,
                newestFirst.isEmpty() ? 0 : newestFirst.getFirst().id());
        storage.put(state.name(), StateText.encode(state, newestFirst));
        // Prune removes states first, and then the segments that no state refers to. So if the base still exists, prune
        // sees the new state in time.
        if (base != null && storage.info(base.name()) == null) {
            storage.withdraw(state.name());
            throw missing(base);
        }
        // If the put has hung for a day, prune has taken the new segment for the remains of a killed agent.
        for (Segment segment :
                newestFirst.subList(0, base == null ? newestFirst.size() : Math.min(1, newestFirst.size()))) {
            if (storage.info(segment.name()) == null) {
                storage.withdraw(state.name());
                throw missing(state);
            }
        }
        expected.published(state.number());
        return state;
    }

    /**
     * Publishes an existing state again as the latest, with seq 0, as if none of the volume's changes were known.
     *
     * @throws DamagedObjectException if the state was pruned
     */
    CatalogState republish(CatalogState state, long unixSeconds) throws IOException {
        return publish(latest(), state, segments(state), 0, unixSeconds);
    }

    /** Writes the thinned form of a state, whose first segment has the inodes that stay. */
    void writeThinned(CatalogState state, Segment ended) throws IOException {
        List<Segment> all = new ArrayList<>(segments(state));
        all.addFirst(ended);
        storage.put(state.asThinned().name(), StateText.encode(state.asThinned(), all));
    }

    void delete(List<CatalogState> states) throws IOException {
        storage.delete(states.stream().map(CatalogState::name).toList());
    }
}
