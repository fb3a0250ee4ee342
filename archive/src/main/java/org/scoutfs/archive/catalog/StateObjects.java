package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/** A state with the list of the storage objects that it consists of, for copying it to another storage. */
public final class StateObjects {
    private final CatalogState state;
    private final List<Segment> segments;

    private StateObjects(CatalogState state, List<Segment> segments) {
        this.state = state;
        this.segments = segments;
    }

    /**
     * Reads a state's list of segments.
     *
     * @throws DamagedObjectException if the state is damaged or was pruned
     */
    public static StateObjects read(ObjectStorage storage, CatalogState state) throws IOException {
        return new StateObjects(state, new StoredStates(storage).segments(state));
    }

    /**
     * Parses the text of a state's object.
     *
     * @param where where the text comes from, for messages
     */
    public static StateObjects parse(byte[] text, String where) throws DamagedObjectException {
        CatalogState state = CatalogState.parse(
                new String(text, ISO_8859_1).lines().skip(1).findFirst().orElse(""));
        if (state == null) {
            throw new DamagedObjectException(where + " is not a state of a catalog");
        }
        return new StateObjects(state, StateText.decode(state.name(), text, where));
    }

    /** Removes states. */
    public static void delete(ObjectStorage storage, List<CatalogState> states) throws IOException {
        storage.delete(states.stream().map(CatalogState::name).toList());
    }

    public CatalogState state() {
        return state;
    }

    public byte[] text() {
        return StateText.encode(state, segments);
    }

    /** Returns the length of each of the state's segments by its object name, the oldest first. */
    public Map<String, Long> segments() {
        Map<String, Long> bytes = new LinkedHashMap<>();
        segments.reversed().forEach(segment -> bytes.put(segment.name(), segment.bytes()));
        return bytes;
    }

    /** Writes the state's object into a storage, which must already have its segments. */
    public void write(ObjectStorage storage) throws IOException {
        storage.put(state.name(), text());
    }
}
