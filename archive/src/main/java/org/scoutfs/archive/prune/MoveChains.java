package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.Place;

/** Follows the lists of {@link MovedObjects}, and remembers those that were read last. One thread. */
final class MoveChains {
    private static final int MAX_LISTS = 32;

    private final ArchiveStore store;
    private final SequencedMap<String, Pack> packs = new LinkedHashMap<>(MAX_LISTS, 0.75f, true);

    private record Pack(boolean exists, SortedMap<Long, Place.Part> moved) {}

    MoveChains(ArchiveStore store) {
        this.store = store;
    }

    private Pack pack(String name) throws IOException {
        Pack pack = packs.get(name);
        if (pack == null) {
            pack = new Pack(store.storage().info(name) != null, read(name));
            packs.put(name, pack);
            if (packs.size() > MAX_LISTS) {
                packs.pollFirstEntry();
            }
        }
        return pack;
    }

    private SortedMap<Long, Place.Part> read(String pack) throws IOException {
        try {
            return store.moved().read(pack);
        } catch (ObjectException e) {
            // its contents then count as lost, and all their copies stay
            return new TreeMap<>();
        }
    }

    /** Where the objects of a pack went, by their offsets. */
    SortedMap<Long, Place.Part> list(String pack) throws IOException {
        return pack(pack).moved;
    }

    /** A place and all that follow it. After a killed prune, more than one of them exists. */
    List<Place.Part> from(Place.Part first) throws IOException {
        List<Place.Part> chain = new ArrayList<>();
        for (Place.Part part = first;
                part != null && chain.size() <= MovedObjects.MAX_HOPS;
                part = list(part.object()).get(part.offset())) {
            chain.add(part);
        }
        return chain;
    }

    /** Whether a reader that begins at a place finds a pack. */
    boolean leadsToPack(Place.Part first) throws IOException {
        for (Place.Part part : from(first)) {
            if (pack(part.object()).exists) {
                return true;
            }
        }
        return false;
    }

    /** After packs or lists have changed. */
    void forget() {
        packs.clear();
    }
}
