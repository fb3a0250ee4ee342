package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.Place;

/**
 * Finds the copies whose objects are missing or cut, or are cold and have another checksum. Reads no contents, and asks
 * once for a sound pack, however many files it has. One thread.
 */
final class ObjectSearch {
    private static final int MAX_KNOWN_OBJECTS = 10_000;

    private final ArchiveStore store;
    private final LinkedHashMap<String, ObjectStorage.Info> sound = new LinkedHashMap<>();
    private long objects;

    /** A copy that is not sound. */
    record Lost(CurrentCopy copy, ObjectException why) {}

    /** The copies that were asked for, each in one list. */
    record Found(List<CurrentCopy> warm, List<CurrentCopy> cold, List<Lost> lost) {}

    /** A copy, and where prune may have moved it. */
    private record Sought(CurrentCopy copy, Place place) {
        long end() {
            Place.Part part = place.in();
            return part == null ? 0 : part.offset() + part.bytes();
        }

        boolean isInPack() {
            return place.in() != null && place.in().isInPack();
        }
    }

    ObjectSearch(ArchiveStore store) {
        this.store = store;
    }

    /** How many the store was asked for. */
    long objects() {
        return objects;
    }

    /** @throws IOException if the store does not answer */
    Found find(Collection<CurrentCopy> copies) throws IOException {
        Found found = new Found(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        if (store.isTape()) {
            findOnTape(copies, found);
        } else {
            find(copies.stream().map(copy -> new Sought(copy, copy.place())).toList(), 0, found);
        }
        return found;
    }

    /** They count as cold. In the order of archives, so that each index is read once. */
    private void findOnTape(Collection<CurrentCopy> copies, Found found) throws IOException {
        String last = "";
        for (CurrentCopy copy : copies.stream()
                .sorted(Comparator.comparing(one -> one.place().object()))
                .toList()) {
            objects += copy.place().object().equals(last) ? 0 : 1;
            last = copy.place().object();
            try {
                store.inspect(copy.place());
                found.cold.add(copy);
            } catch (ObjectException e) {
                found.lost.add(new Lost(copy, e));
            }
        }
    }

    private void find(List<Sought> copies, int hops, Found found) throws IOException {
        Map<String, List<Sought>> byObject = new LinkedHashMap<>();
        copies.forEach(one -> byObject.computeIfAbsent(one.place.object(), _ -> new ArrayList<>())
                .add(one));
        for (List<Sought> together : byObject.values()) {
            findInOne(together, hops, found);
        }
    }

    private void findInOne(List<Sought> copies, int hops, Found found) throws IOException {
        Sought last = Collections.max(copies, Comparator.comparingLong(Sought::end));
        String name = last.place.object();
        ObjectStorage.Info info = sound.get(name);
        try {
            if (info == null || info.bytes() < last.end()) {
                objects++;
                info = store.inspect(last.place);
            }
        } catch (ObjectException e) {
            if (last.isInPack() && e instanceof DamagedObjectException) {
                findInDamagedPack(copies, last, e, hops, found);
            } else {
                copies.forEach(one -> found.lost.add(new Lost(one.copy, e)));
            }
            return;
        }
        if (last.isInPack() && !info.name().equals(name)) {
            findMoved(copies, hops, found);
            return;
        }
        sound.put(name, info);
        if (sound.size() > MAX_KNOWN_OBJECTS) {
            sound.pollFirstEntry();
        }
        List<CurrentCopy> list = info.cold() ? found.cold : found.warm;
        copies.forEach(one -> list.add(one.copy));
    }

    /** What lies before the cut of a warm pack can still be read. */
    private void findInDamagedPack(List<Sought> copies, Sought last, ObjectException why, int hops, Found found)
            throws IOException {
        ObjectStorage.Info info = store.storage().info(last.place.object());
        if (info == null) {
            findMoved(copies, hops, found);
            return;
        }
        for (Sought one : copies) {
            if (info.cold() || one.end() > info.bytes()) {
                found.lost.add(new Lost(one.copy, why));
            } else {
                found.warm.add(one.copy);
            }
        }
    }

    private void findMoved(List<Sought> copies, int hops, Found found) throws IOException {
        String pack = copies.getFirst().place.object();
        Map<Long, Place.Part> places =
                hops < MovedObjects.MAX_HOPS ? store.moved().read(pack) : Map.of();
        store.checkPresent();
        ObjectException missing = new DamagedObjectException("object " + store.location() + "/" + pack + " is missing");
        List<Sought> moved = new ArrayList<>();
        for (Sought one : copies) {
            Place.Part now = places.get(Objects.requireNonNull(one.place.in()).offset());
            if (now == null) {
                found.lost.add(new Lost(one.copy, missing));
            } else {
                moved.add(new Sought(one.copy, new Place(one.place.name(), now)));
            }
        }
        find(moved, hops + 1, found);
    }
}
