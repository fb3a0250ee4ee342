package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;

/** A state as objects of a storage, to copy it elsewhere. */
public final class StateObjects {
    private final CatalogState state;
    private final List<Segment> segments;

    private StateObjects(CatalogState state, List<Segment> segments) {
        this.state = state;
        this.segments = segments;
    }

    /** @throws DamagedObjectException also if it was pruned */
    public static StateObjects read(ObjectStorage storage, CatalogState state) throws IOException {
        return new StateObjects(state, new StoredStates(storage).segments(state));
    }

    /** @param where for messages */
    public static StateObjects parse(byte[] text, String where) throws DamagedObjectException {
        CatalogState state = CatalogState.parse(
                new String(text, ISO_8859_1).lines().skip(1).findFirst().orElse(""));
        if (state == null) {
            throw new DamagedObjectException(where + " is no state of a catalog");
        }
        return new StateObjects(state, StateText.decode(state, text, where));
    }

    public static void delete(ObjectStorage storage, List<CatalogState> states) throws IOException {
        new StoredStates(storage).delete(states);
    }

    public CatalogState state() {
        return state;
    }

    public byte[] text() {
        return StateText.encode(state, segments);
    }

    /** The lengths of its segments by the names of their objects, the oldest first. */
    public Map<String, Long> segments() {
        Map<String, Long> bytes = new LinkedHashMap<>();
        segments.reversed().forEach(segment -> bytes.put(segment.name(), segment.bytes()));
        return bytes;
    }

    /** Into a storage that has its segments. */
    public void write(ObjectStorage storage) throws IOException {
        storage.put(state.name(), text());
    }
}
