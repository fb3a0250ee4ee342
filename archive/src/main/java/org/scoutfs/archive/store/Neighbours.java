package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.store.BatchReader.Item;

/**
 * Lets the {@link CopyReader}s of small files that are neighbours in a pack share one request. With it, staging small
 * files is several times as fast ({@code bench/run archive local}).
 *
 * <p>The first reader that opens a copy fetches its neighbours too. The others then find their contents in memory, or
 * learn that the pack is cold or the store is down. Any other failure may concern only some of the copies, and a repair
 * may have replaced those. So each copy that the request has not delivered is opened by itself.
 *
 * <p>One thread runs all the readers. Only {@link #open} is also called on the threads that they start.
 */
public final class Neighbours {
    /** The largest gap between two copies of a request. Reading that many bytes costs less than another request. */
    public static final int MAX_GAP_BYTES = 512 << 10;

    /** The most bytes that one request reads, including the gaps. */
    private static final int MAX_BYTES = 8 << 20;

    /** The most bytes of a copy that shares a request. No pack has a larger one, unless its record is wrong. */
    private static final int MAX_COPY_BYTES = 2 << 20;

    private final List<Item> items;

    /** For each store that was asked, the request that has each copy. A request is removed when it begins. */
    private final Map<ArchiveStore, Map<CopyLocation, List<CopyLocation>>> requests = new ConcurrentHashMap<>();

    private final Map<Copy, StoredObject> sound = new ConcurrentHashMap<>();
    private final Map<Copy, IOException> failures = new ConcurrentHashMap<>();

    /** The copies that the answer to their request has not delivered. */
    private final Set<Copy> suspect = ConcurrentHashMap.newKeySet();

    private final Set<ArchiveStore> down = new HashSet<>();
    private final Set<ColdObjectException> ordered = new HashSet<>();

    /**
     * Items that one request can read.
     *
     * @param bytes how many bytes that request reads, including the gaps
     */
    public record Group<K>(List<K> keys, long bytes) {}

    Neighbours(List<Item> items) {
        this.items = items;
    }

    /** Divides items into groups by the best store that has them in a pack. Items that are in no pack are left out. */
    public static <K> List<Group<K>> group(StoreSet stores, Map<K, Item> items) {
        Map<K, Item> left = new LinkedHashMap<>(items);
        List<Group<K>> groups = new ArrayList<>();
        for (ArchiveStore store : stores.bestFirst(stores.all())) {
            Map<CopyLocation, List<K>> keys = new LinkedHashMap<>();
            left.forEach((key, item) -> {
                CopyLocation location = packedIn(store, item);
                if (location != null) {
                    keys.computeIfAbsent(location, _ -> new ArrayList<>(1)).add(key);
                }
            });
            for (List<CopyLocation> request : divide(keys.keySet())) {
                List<K> members = new ArrayList<>();
                request.forEach(location -> members.addAll(Objects.requireNonNull(keys.get(location))));
                members.forEach(left::remove);
                groups.add(new Group<>(members, bytes(request.getFirst(), request.getLast())));
            }
        }
        return groups;
    }

    /** Whether a copy is in a pack, so that it can share a request. */
    public static boolean isPacked(CopyLocation location) {
        return location.isInPack() && part(location).bytes() <= MAX_COPY_BYTES;
    }

    /** Returns the length of an item's first copy in a pack; 0 if it has none. */
    static long packedBytes(Item item) {
        CopyLocation location = packedIn(null, item);
        return location == null ? 0 : part(location).bytes();
    }

    /** Returns an item's first copy in a pack of a store, or of any store if that is null. */
    private static @Nullable CopyLocation packedIn(@Nullable ArchiveStore store, Item item) {
        for (Copy copy : item.copies()) {
            if ((store == null || copy.store().equals(store)) && isPacked(copy.location())) {
                return copy.location();
            }
        }
        return null;
    }

    private static CopyLocation.Part part(CopyLocation location) {
        return Objects.requireNonNull(location.in());
    }

    /** Returns the number of bytes from the start of one copy to the end of another one. */
    private static long bytes(CopyLocation first, CopyLocation last) {
        return part(last).offset() + part(last).bytes() - part(first).offset();
    }

    /** Divides the copies in packs of one store into requests, each in the order of the offsets. */
    private static List<List<CopyLocation>> divide(Collection<CopyLocation> locations) {
        List<CopyLocation> sorted = new ArrayList<>(locations);
        sorted.removeIf(location -> !isPacked(location));
        sorted.sort(Comparator.comparing(CopyLocation::object)
                .thenComparingLong(location -> part(location).offset()));
        List<List<CopyLocation>> requests = new ArrayList<>();
        for (CopyLocation next : sorted) {
            if (requests.isEmpty() || !joins(requests.getLast(), next)) {
                requests.add(new ArrayList<>());
            }
            requests.getLast().add(next);
        }
        return requests;
    }

    private static boolean joins(List<CopyLocation> request, CopyLocation next) {
        CopyLocation.Part last = part(request.getLast());
        long gap = part(next).offset() - last.offset() - last.bytes();
        return next.object().equals(last.object())
                && gap >= 0
                && gap <= MAX_GAP_BYTES
                && bytes(request.getFirst(), next) <= MAX_BYTES;
    }

    /** Whether {@link #open} answers for a copy without asking its store. */
    boolean isKnown(Copy copy) {
        return sound.containsKey(copy) || failures.containsKey(copy);
    }

    /** Whether a copy was requested and not delivered. Its reader tries it first, so that damage is reported. */
    boolean isSuspect(Copy copy) {
        return suspect.contains(copy);
    }

    /** Notes a failure if it shows that a store is down, so that not each reader waits for that store again. */
    void failed(ArchiveStore store, IOException why) {
        if (!(why instanceof ObjectException) && down.add(store)) {
            items.stream()
                    .flatMap(item -> item.copies().stream())
                    .filter(copy -> copy.store().equals(store))
                    .forEach(copy -> failures.put(copy, why));
        }
    }

    /** Orders the restore of a cold copy, unless a neighbour that has met the same refusal has done that. */
    void orderOnce(Copy copy, ColdObjectException cold, StoreSet stores, CopyAccess access) throws IOException {
        try {
            if (!ordered.contains(cold)) {
                stores.run(copy.store(), () -> access.orderRestore(copy, cold));
                ordered.add(cold);
            }
        } catch (IOException e) {
            failed(copy.store(), e);
            throw e;
        }
    }

    /** Opens a copy, after fetching it together with its neighbours if nobody has done that yet. */
    StoredObject open(Copy copy, CopyAccess access) throws IOException {
        if (!isKnown(copy)) {
            Map<CopyLocation, List<CopyLocation>> unasked = requests.computeIfAbsent(copy.store(), this::plan);
            List<CopyLocation> request = unasked.remove(copy.location());
            if (request != null && request.size() > 1) {
                request.forEach(unasked::remove);
                fetch(copy.store(), request, access);
            }
        }
        StoredObject object = sound.get(copy);
        IOException failure = failures.get(copy);
        if (object == null && failure != null) {
            throw failure;
        }
        return object == null ? access.open(copy) : object;
    }

    /** Plans the requests to a store, for the items that no other store has delivered. */
    private Map<CopyLocation, List<CopyLocation>> plan(ArchiveStore store) {
        List<CopyLocation> wanted = items.stream()
                .filter(item -> item.copies().stream().noneMatch(sound::containsKey))
                .map(item -> packedIn(store, item))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        Map<CopyLocation, List<CopyLocation>> planned = new ConcurrentHashMap<>();
        divide(wanted).forEach(request -> request.forEach(location -> planned.put(location, request)));
        return planned;
    }

    /** Reads copies from where they are now. It throws only if the store is down. */
    private void fetch(ArchiveStore store, List<CopyLocation> locations, CopyAccess access) throws IOException {
        try {
            Map<CopyLocation, CopyLocation> sought = new LinkedHashMap<>();
            locations.forEach(location -> sought.put(location, location));
            if (!fetchFromPack(store, sought) && !access.equals(CopyAccess.EXACT)) {
                store.table().follow(sought, moved -> fetchFromPack(store, moved));
            }
        } catch (ObjectException e) {
            // An encrypted pack also fails for damage in a gap, so the copies may be sound.
        } catch (IOException e) {
            store.check(Need.READ);
        }
        List<Copy> lacking = locations.stream()
                .map(location -> new Copy(store, location))
                .filter(copy -> !isKnown(copy))
                .toList();
        suspect.addAll(lacking);
    }

    /**
     * Reads copies from one pack, and returns false if it is missing.
     *
     * @param named the copies as their items name them, by their locations in this pack
     */
    private boolean fetchFromPack(ArchiveStore store, Map<CopyLocation, CopyLocation> named) throws IOException {
        try {
            for (List<CopyLocation> request : divide(named.keySet())) {
                CopyLocation.Part first = part(request.getFirst());
                byte[] answer = new byte[(int) bytes(request.getFirst(), request.getLast())];
                store.storage().read(first.object(), first.offset(), ByteBuffer.wrap(answer));
                for (CopyLocation now : request) {
                    int at = (int) (part(now).offset() - first.offset());
                    Fetched own = new Fetched(
                            ByteBuffer.wrap(answer).slice(at, (int) part(now).bytes()));
                    verify(new Copy(store, Objects.requireNonNull(named.get(now))), own);
                }
            }
        } catch (ColdObjectException e) {
            named.values().forEach(location -> failures.put(new Copy(store, location), e));
        } catch (NoSuchFileException e) {
            return false;
        }
        return true;
    }

    private void verify(Copy copy, Fetched bytes) throws IOException {
        try (StoredObject object = copy.store().openAt(copy.location(), _ -> bytes)) {
            if (object.loadIfOnePart()) {
                sound.put(copy, object);
            }
        } catch (DamagedObjectException e) {
            // The copy's reader opens it by itself, and then finds its replacement or reports the damage.
        }
    }

    /** The bytes of one copy within an answer. Closing them lets go of the answer, which also has the gaps. */
    private static final class Fetched implements ObjectBytes {
        private ByteBuffer bytes;

        Fetched(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        @Override
        public String where() {
            return "in a pack";
        }

        @Override
        public long size() {
            return bytes.limit();
        }

        @Override
        public boolean read(ByteBuffer to, long position) {
            boolean fits = position >= 0 && position + to.remaining() <= size();
            if (fits) {
                to.put(bytes.slice((int) position, to.remaining()));
            }
            return fits;
        }

        @Override
        public void close() {
            bytes = ByteBuffer.allocate(0);
        }
    }
}
