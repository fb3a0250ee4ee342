package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;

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
        return listAll().stream().filter(state -> !state.thinned()).toList();
    }

    /** Returns the whole and the thinned states, oldest first. */
    List<CatalogState> listAll() throws IOException {
        return remembered == null ? list(storage, "") : remembered.all();
    }

    /** Lists the states whose names sort after a name, oldest first. */
    static List<CatalogState> list(ObjectStorage storage, String after) throws IOException {
        return CatalogState.current(listWithReplaced(storage, after));
    }

    static List<CatalogState> listWithReplaced(ObjectStorage storage, String after) throws IOException {
        List<CatalogState> states = new ArrayList<>();
        storage.forEachAfter(CatalogState.FOLDER, after, object -> {
            CatalogState state = CatalogState.parse(object.name());
            return state == null || states.add(state);
        });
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

    /** Returns the segments of a state, newest first. */
    List<Segment> segments(CatalogState state) throws IOException {
        try {
            return StateText.decode(state.name(), storage.get(state.name()), storage.location());
        } catch (NoSuchFileException e) {
            throw missing(state);
        }
    }

    private DamagedObjectException missing(CatalogState state) {
        return new DamagedObjectException(
                "%s in %s is missing, it may have been pruned: begin again with the latest state"
                        .formatted(state.name(), storage.location()));
    }

    /**
     * Writes a new state, which is durable on return. It never gets the number of a lost latest state, which would hide
     * the loss.
     *
     * @param base the state whose segments it shares, which may be of another history; or null
     * @param newestFirst its segments, which must already be durable
     * @throws DamagedObjectException if {@code base} was pruned, because its segments may be gone too
     */
    CatalogState publish(
            HistoryId history, @Nullable CatalogState base, List<Segment> newestFirst, long seq, long unixSeconds)
            throws IOException {
        return publish(history, base, newestFirst, base == null ? newestFirst.size() : 1, seq, unixSeconds);
    }

    /** @param fresh the number of the newest segments among which are all that {@code base} lacks */
    CatalogState publish(
            HistoryId history,
            @Nullable CatalogState base,
            List<Segment> newestFirst,
            int fresh,
            long seq,
            long unixSeconds)
            throws IOException {
        int before = (base != null && base.history().equals(history) ? List.of(base) : listAll())
                .stream()
                        .filter(one -> one.history().equals(history))
                        .mapToInt(CatalogState::number)
                        .max()
                        .orElse(-1);
        CatalogState state = new CatalogState(
                history,
                Math.max(0, unixSeconds),
                Math.max(before, ExpectedStates.last(storage, history)) + 1,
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
        for (Segment segment : newestFirst.subList(0, Math.min(fresh, newestFirst.size()))) {
            if (storage.info(segment.name()) == null) {
                storage.withdraw(state.name());
                throw missing(state);
            }
        }
        ExpectedStates.published(storage, state);
        return state;
    }
}
