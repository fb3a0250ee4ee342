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

/** States as objects of a storage. All threads. */
final class StoredStates {
    private final ObjectStorage storage;

    StoredStates(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Oldest first. */
    List<CatalogState> list() throws IOException {
        List<CatalogState> states = new ArrayList<>();
        storage.forEach(CatalogState.FOLDER, object -> {
            CatalogState state = CatalogState.parse(object.name());
            if (state != null) {
                states.add(state);
            }
            return true;
        });
        states.sort(null);
        return states;
    }

    private @Nullable CatalogState latest() throws IOException {
        List<CatalogState> all = list();
        return all.isEmpty() ? null : all.getLast();
    }

    /** The segments of a state, newest first. */
    List<Segment> segments(CatalogState state) throws IOException {
        try {
            return StateText.decode(state, storage.get(state.name()), storage.location());
        } catch (NoSuchFileException e) {
            throw missing(state);
        }
    }

    /** The segments of some states. */
    Set<Segment> named(List<CatalogState> by) throws IOException {
        Set<Segment> named = new LinkedHashSet<>();
        for (CatalogState state : by) {
            named.addAll(segments(state));
        }
        return named;
    }

    private DamagedObjectException missing(CatalogState state) {
        return new DamagedObjectException(
                "%s in %s is missing, it may have been pruned: begin again with the latest state"
                        .formatted(state.name(), storage.location()));
    }

    /**
     * Makes a new state, durable on return.
     *
     * @param base what it was made from, if anything
     * @param newestFirst are durable
     * @throws DamagedObjectException if the other one was pruned: segments may have gone with it
     */
    CatalogState publish(@Nullable CatalogState base, List<Segment> newestFirst, long seq, long unixSeconds)
            throws IOException {
        CatalogState before = base == null ? latest() : base;
        CatalogState state = new CatalogState(
                Math.max(0, unixSeconds),
                before == null ? 0 : before.number() + 1,
                seq,
                newestFirst.isEmpty() ? 0 : newestFirst.getFirst().id());
        storage.put(state.name(), StateText.encode(state, newestFirst));
        // prune removes states first, and then segments that no state names; so if the other one is still there, prune
        // sees this one in time
        if (base != null && storage.info(base.name()) == null) {
            storage.delete(List.of(state.name()));
            throw missing(base);
        }
        return state;
    }

    /**
     * Makes a state the latest once more, as if none of the volume's changes were known.
     *
     * @throws DamagedObjectException if it was pruned
     */
    CatalogState renew(CatalogState state, long unixSeconds) throws IOException {
        CatalogState renewed = publish(null, segments(state), 0, unixSeconds);
        if (storage.info(state.name()) == null) {
            delete(List.of(renewed));
            throw missing(state);
        }
        return renewed;
    }

    void delete(List<CatalogState> states) throws IOException {
        storage.delete(states.stream().map(CatalogState::name).toList());
    }
}
