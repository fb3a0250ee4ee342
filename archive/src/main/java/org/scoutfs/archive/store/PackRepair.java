package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Replaces damaged or missing copies of one pack. It writes them into a new pack, and lists them in {@code moved/}. The
 * old pack may hold other copies, and is never written. Not thread-safe.
 */
final class PackRepair {
    private final ArchiveStore store;
    private final ObjectStorage storage;
    private final String pack;
    /** The sound objects, by their offsets in the pack. */
    private final SortedMap<Long, PackWriter.Encoded> copies = new TreeMap<>();

    /**
     * Prepares the repair of one pack.
     *
     * @param sound the sound objects, by the locations that their records have, which must all be in one pack
     */
    PackRepair(ArchiveStore store, Map<CopyLocation, PackWriter.Encoded> sound) {
        this.store = store;
        this.storage = store.storage();
        this.pack = sound.keySet().iterator().next().object();
        sound.forEach((location, copy) -> {
            CopyLocation.Part part = Objects.requireNonNull(location.in());
            if (!part.object().equals(pack)
                    || !copy.name().equals(location.name())
                    || copy.bytes().length != part.bytes()) {
                throw new IllegalArgumentException(copy.name() + " does not belong at " + location + " of " + pack);
            }
            copies.put(part.offset(), copy);
        });
    }

    /** Writes the new pack and its list. */
    void run(long nowSeconds) throws IOException {
        SortedMap<Long, CopyLocation.Part> moved = new TreeMap<>();
        List<CopyLocation> written = new ArrayList<>();
        try (PackWriter writer = store.newPack(nowSeconds)) {
            for (Map.Entry<Long, PackWriter.Encoded> copy : copies.entrySet()) {
                written.add(writer.add(copy.getValue()));
                moved.put(
                        copy.getKey(), Objects.requireNonNull(written.getLast().in()));
            }
            writer.finish();
        }
        storage.makeDurable(written.getFirst().object());
        try {
            SmallObjects.readExactly(storage, written);
        } catch (ColdObjectException e) {
            // A cold pack cannot be read back. The server has checked its checksum.
        }
        boolean _ = store.moved().amend(pack, moved);
    }
}
