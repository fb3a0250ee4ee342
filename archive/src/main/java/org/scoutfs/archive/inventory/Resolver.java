package org.scoutfs.archive.inventory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CombinedMoves;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackIndex;

/**
 * Says where a store has the copy that a record names. It follows the lists of an {@link Inheritance} from a retired
 * store to its heir, and those in {@code moved/} from pack to pack. A list that is lost or damaged leaves a copy
 * unresolved, never unneeded. It caches the lists that were read last. Not thread-safe.
 */
public final class Resolver {
    private static final int MAX_LISTS = 32;
    private static final int MAX_INDEXES = 8;

    private final ArchiveStore store;
    private final Map<Long, Inheritance> inherited = new TreeMap<>();
    private final SequencedMap<String, Pack> packs = new LinkedHashMap<>(MAX_LISTS, 0.75f, true);

    /**
     * The cached indexes of packs that contents have moved to: the digest at each location. The map of a pack without
     * an index is empty.
     */
    private final SequencedMap<String, Map<CopyLocation.Part, String>> indexes =
            new LinkedHashMap<>(MAX_INDEXES, 0.75f, true);

    /** The packs and lists of the store, as it has them now. */
    private final View present = new View() {
        @Override
        public ObjectStorage.@Nullable Info info(String pack) throws IOException {
            return pack(pack).info;
        }

        @Override
        public CopyLocation.@Nullable Part next(CopyLocation.Part part) throws IOException {
            return list(part.object()).get(part.offset());
        }
    };

    private interface View {
        ObjectStorage.@Nullable Info info(String pack) throws IOException;

        /** Returns where a copy has moved next; null if no list says that. */
        CopyLocation.@Nullable Part next(CopyLocation.Part part) throws IOException;
    }

    /** The packs as a listing has them, and the lists of whole folders. It makes no request for a former pack. */
    private static final class Listed implements View {
        private final Listing contents;
        private final CombinedMoves moves;
        private final Map<String, Optional<ObjectStorage.Info>> found = new HashMap<>();

        Listed(Listing contents, CombinedMoves moves) throws IOException {
            this.contents = contents;
            this.moves = moves;
            // The first search sorts the listing.
            ObjectStorage.Info _ = contents.find("");
        }

        @Override
        public ObjectStorage.@Nullable Info info(String pack) throws IOException {
            if (found.size() > MAX_LISTS) {
                found.clear();
            }
            if (!found.containsKey(pack)) {
                found.put(pack, Optional.ofNullable(contents.find(pack)));
            }
            return Objects.requireNonNull(found.get(pack)).orElse(null);
        }

        @Override
        public CopyLocation.@Nullable Part next(CopyLocation.Part part) throws IOException {
            return moves.next(part);
        }
    }

    private record Pack(ObjectStorage.@Nullable Info info, SortedMap<Long, CopyLocation.Part> moved) {}

    public Resolver(ArchiveStore store) throws IOException {
        this.store = store;
        Inheritance.in(store).forEach(one -> inherited.put(one.retired(), one));
    }

    ArchiveStore store() {
        return store;
    }

    public List<Inheritance> inheritances() {
        return List.copyOf(inherited.values());
    }

    @Nullable
    Inheritance inheritance(long retired) {
        return inherited.get(retired);
    }

    /** Returns the heir's record for that of a retired store; null if no readable list has it. */
    static @Nullable ArchiveRecord inHeir(Inheritance from, ArchiveRecord record) throws IOException {
        try {
            return from.find(record);
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    /**
     * Joins an inventory with the listings of the store. It adds the locations that needed copies have moved to, and
     * marks the copies that are not found as unresolved.
     *
     * @param inventory in the order {@link Inventory#BY_LOCATION}
     * @param lists the listing of {@code moved/}
     */
    public void locate(Inventory inventory, Listing contents, Listing lists) throws IOException {
        View view = new Listed(contents, new CombinedMoves(store));
        Listing.Names objects = contents.names();
        Listing.Names listed = lists.names();
        Inventory.Cursor needs = inventory.cursor();
        for (Need need = needs.next(); need != null; need = needs.next()) {
            String object = need.location().object();
            if (!need.resolved() || !ObjectStorage.isContents(object)) {
                continue;
            }
            boolean found = objects.contains(object);
            CopyLocation.Part first = need.location().in();
            if (first != null && listed.contains(MovedObjects.PREFIX + object)) {
                List<CopyLocation.Part> chain = chainFrom(first, view);
                addMoves(need, chain, inventory);
                found = leadsTo(chain, need.record().object().digest(), view);
            } else if (found && first != null) {
                needs.skipRestOf(object);
            }
            if (!found) {
                inventory.add(need.unresolved());
            }
        }
    }

    private static void addMoves(Need need, List<CopyLocation.Part> chain, Inventory inventory) throws IOException {
        for (CopyLocation.Part part : chain.subList(1, chain.size())) {
            inventory.add(need.movedTo(part));
        }
    }

    /**
     * Returns whether a record leads to a copy in a pack, or leads nowhere, so that this copy of its contents may be
     * the only one.
     */
    public boolean mayLeadTo(ArchiveRecord record, CopyLocation packed) throws IOException {
        CopyLocation.Part named = record.location().in();
        if (named == null || !named.isInPack() || !record.object().equals(packed.name())) {
            return false;
        }
        return named.equals(packed.in())
                || chainFrom(named, present).contains(packed.in())
                || !leadsTo(chainFrom(named, present), packed.name().digest(), present);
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
    private SortedMap<Long, CopyLocation.Part> list(String pack) throws IOException {
        return pack(pack).moved;
    }

    /**
     * Returns a location and all locations that its contents were moved to afterwards. After a killed prune, more than
     * one of them may exist.
     */
    private static List<CopyLocation.Part> chainFrom(CopyLocation.Part first, View view) throws IOException {
        List<CopyLocation.Part> chain = new ArrayList<>();
        for (CopyLocation.Part part = first;
                part != null && chain.size() <= MovedObjects.MAX_HOPS;
                part = view.next(part)) {
            chain.add(part);
        }
        return chain;
    }

    /** Returns whether the list of a pack's moves still leads to any pack that exists. */
    public boolean leadsToPack(String from) throws IOException {
        for (CopyLocation.Part first : list(from).values()) {
            for (CopyLocation.Part part : chainFrom(first, present)) {
                if (present.info(part.object()) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether following the moves from a location leads to the expected contents. A damaged move list may point
     * to the wrong bytes of a pack, which the pack's index reveals.
     */
    private boolean leadsTo(List<CopyLocation.Part> chain, String digest, View view) throws IOException {
        for (CopyLocation.Part part : chain) {
            ObjectStorage.Info pack = view.info(part.object());
            if (pack != null) {
                Map<CopyLocation.Part, String> index = part.equals(chain.getFirst()) ? Map.of() : index(pack);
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
                    .forEach(location -> index.put(
                            Objects.requireNonNull(location.in()),
                            location.name().digest()));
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
    public void clearCaches() {
        packs.clear();
        indexes.clear();
    }
}
