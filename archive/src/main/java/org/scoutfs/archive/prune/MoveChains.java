package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackIndex;

/**
 * Follows copies that prune has moved from pack to pack, through the move lists ({@link MovedObjects}) that give their
 * new locations. It caches the lists that were read last. Not thread-safe.
 */
final class MoveChains {
    private static final int MAX_LISTS = 32;
    private static final int MAX_INDEXES = 8;

    private final ArchiveStore store;
    private final SequencedMap<String, Pack> packs = new LinkedHashMap<>(MAX_LISTS, 0.75f, true);

    /**
     * The cached indexes of packs that contents have moved to: the first digits of the digest at each location. The map
     * of a pack without an index is empty.
     */
    private final SequencedMap<String, Map<CopyLocation.Part, String>> indexes =
            new LinkedHashMap<>(MAX_INDEXES, 0.75f, true);

    private record Pack(ObjectStorage.@Nullable Info info, SortedMap<Long, CopyLocation.Part> moved) {}

    MoveChains(ArchiveStore store) {
        this.store = store;
    }

    private Pack pack(String name) throws IOException {
        Pack pack = packs.get(name);
        if (pack == null) {
            pack = new Pack(store.storage().info(name), read(name));
            packs.put(name, pack);
            if (packs.size() > MAX_LISTS) {
                packs.pollFirstEntry();
            }
        }
        return pack;
    }

    private SortedMap<Long, CopyLocation.Part> read(String pack) throws IOException {
        try {
            return store.moved().read(pack);
        } catch (ObjectException e) {
            // A damaged move list is treated as empty. The contents that were moved from this pack then count as lost,
            // so all their copies stay.
            return new TreeMap<>();
        }
    }

    /** Returns the new locations of a pack's moved objects, keyed by their old offsets. */
    SortedMap<Long, CopyLocation.Part> list(String pack) throws IOException {
        return pack(pack).moved;
    }

    /**
     * Returns a location and all locations that its contents were moved to afterwards. After a killed prune, more than
     * one of them may exist.
     */
    List<CopyLocation.Part> chainFrom(CopyLocation.Part first) throws IOException {
        List<CopyLocation.Part> chain = new ArrayList<>();
        for (CopyLocation.Part part = first;
                part != null && chain.size() <= MovedObjects.MAX_HOPS;
                part = list(part.object()).get(part.offset())) {
            chain.add(part);
        }
        return chain;
    }

    /** Returns whether a location, or one that prune has moved its contents to, is in a pack that exists. */
    boolean leadsToPack(CopyLocation.Part first) throws IOException {
        for (CopyLocation.Part part : chainFrom(first)) {
            if (pack(part.object()).info != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether following the moves from a location leads to the expected contents. A damaged move list may point
     * to the wrong bytes of a pack, which the pack's index reveals.
     *
     * @param digest the digest of the contents, as {@link StateNeeds#digest} returns it
     */
    boolean leadsTo(CopyLocation.Part first, String digest) throws IOException {
        for (CopyLocation.Part part : chainFrom(first)) {
            ObjectStorage.Info pack = pack(part.object()).info;
            if (pack != null) {
                Map<CopyLocation.Part, String> index = part.equals(first) ? Map.of() : index(pack);
                return index.isEmpty() || digest.equals(index.get(part));
            }
        }
        return false;
    }

    private Map<CopyLocation.Part, String> index(ObjectStorage.Info pack) throws IOException {
        Map<CopyLocation.Part, String> known = indexes.get(pack.name());
        if (known != null) {
            return known;
        }
        Map<CopyLocation.Part, String> index = new HashMap<>();
        try {
            PackIndex.read(store.storage(), pack)
                    .forEach(location ->
                            index.put(Objects.requireNonNull(location.in()), StateNeeds.digest(location.name())));
        } catch (IOException e) {
            // The pack's index cannot be read, so the move list that leads to this pack is assumed to be right. Sweep
            // reports the unreadable index.
            store.checkPresent();
        }
        indexes.put(pack.name(), index);
        if (indexes.size() > MAX_INDEXES) {
            indexes.pollFirstEntry();
        }
        return index;
    }

    /** Clears the caches. Call it after packs or move lists have changed. */
    void clearCaches() {
        packs.clear();
        indexes.clear();
    }
}
