package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * A group of objects that are neighbours in a pack, and are read with one request. This class handles only the simple
 * case and leaves out any object that it cannot read. The caller opens those with {@link ArchiveStore#open}, which
 * reports what is wrong.
 *
 * @param locations the locations of the objects, in the order of their offsets
 */
public record SmallObjects(List<CopyLocation> locations) {
    /** The most bytes that one request reads, including the gaps between objects. */
    public static final int MAX_BYTES = 8 << 20;

    /**
     * The largest gap between two objects of a group. Reading that many unwanted bytes costs less than another request.
     */
    public static final int MAX_GAP_BYTES = 512 << 10;

    private static final int TABLE_BYTES = Digests.BYTES + ObjectFooter.BYTES;

    /** The contents of a file, verified against their checksum. */
    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
    public record Contents(CopyLocation location, byte[] bytes) {}

    /** Divides the locations that are in packs into groups, sorted by pack and offset. Other locations are left out. */
    public static List<SmallObjects> group(Collection<CopyLocation> locations) {
        List<CopyLocation> packed = locations.stream()
                .filter(SmallObjects::isGrouped)
                .sorted(Comparator.comparing(CopyLocation::object)
                        .thenComparingLong(location -> part(location).offset()))
                .toList();
        List<SmallObjects> groups = new ArrayList<>();
        int first = 0;
        for (int i = 1; i <= packed.size(); i++) {
            if (i == packed.size() || !joins(packed.get(first), packed.get(i - 1), packed.get(i))) {
                groups.add(new SmallObjects(packed.subList(first, i)));
                first = i;
            }
        }
        return groups;
    }

    /** Whether {@link #group} includes this location: a small object in a pack. */
    public static boolean isGrouped(CopyLocation location) {
        return location.in() != null
                && part(location).isInPack()
                && part(location).bytes() > TABLE_BYTES
                && part(location).bytes() <= PackWriter.FILE_BYTES + TABLE_BYTES;
    }

    private static boolean joins(CopyLocation first, CopyLocation last, CopyLocation next) {
        long gap = part(next).offset() - end(last);
        return next.object().equals(first.object())
                && gap >= 0
                && gap <= MAX_GAP_BYTES
                && end(next) - part(first).offset() <= MAX_BYTES;
    }

    private static CopyLocation.Part part(CopyLocation location) {
        return Objects.requireNonNull(location.in());
    }

    private static long end(CopyLocation location) {
        return part(location).offset() + part(location).bytes();
    }

    /** Returns how many bytes the request for this group reads, including the gaps. */
    public long bytes() {
        return end(locations.getLast()) - part(locations.getFirst()).offset();
    }

    /**
     * Reads the objects of this group, also if prune has moved them to other packs.
     *
     * @return the contents of the objects that are sound; none if the pack is cold
     * @throws IOException if the store does not answer
     */
    public List<Contents> read(ArchiveStore store) throws IOException {
        try {
            return readWarm(store);
        } catch (ColdObjectException e) {
            return List.of();
        }
    }

    /**
     * Reads the objects like {@link #read}, but reports a cold pack.
     *
     * @throws ColdObjectException if the pack is cold; no restore is ordered
     */
    public List<Contents> readWarm(ArchiveStore store) throws IOException {
        try {
            return readMoved(store);
        } catch (ColdObjectException e) {
            throw e;
        } catch (ObjectException e) {
            return List.of();
        } catch (IOException e) {
            store.checkPresent();
            return List.of();
        }
    }

    private List<Contents> readMoved(ArchiveStore store) throws IOException {
        Map<CopyLocation, Contents> sound = new LinkedHashMap<>();
        List<MovedObjects.Located> _ = store.moved().follow(locations, together -> {
            Map<CopyLocation, CopyLocation> named = new HashMap<>();
            together.forEach(one -> named.put(one.now(), one.named()));
            try {
                for (SmallObjects group : group(named.keySet())) {
                    group.readSound(store.storage(), (now, stored) -> {
                        CopyLocation location = Objects.requireNonNull(named.get(now));
                        sound.put(
                                location,
                                new Contents(location, contentsOf(stored).toArray(ValueLayout.JAVA_BYTE)));
                    });
                }
            } catch (NoSuchFileException e) {
                return false;
            }
            return true;
        });
        if (sound.size() < locations.size()) {
            store.moved().dropCache();
        }
        return List.copyOf(sound.values());
    }

    /**
     * Reads the objects at exactly these locations, without following moves, and returns them in the same order.
     *
     * @throws DamagedObjectException if an object does not match its name
     */
    public static List<PackWriter.Encoded> readExactly(ObjectStorage storage, List<CopyLocation> locations)
            throws IOException {
        Map<CopyLocation, byte[]> sound = new HashMap<>();
        try {
            sound.putAll(readStored(storage, locations));
        } catch (DamagedObjectException e) {
            // An encrypted pack also fails for damage between the wanted objects.
            for (CopyLocation location : locations) {
                sound.putAll(readStored(storage, List.of(location)));
            }
        }
        List<PackWriter.Encoded> all = new ArrayList<>();
        for (CopyLocation location : locations) {
            byte[] copy = sound.get(location);
            if (copy == null) {
                throw new DamagedObjectException(
                        "object " + Storages.where(storage.location(), String.valueOf(location.in()))
                                + " is not what was archived");
            }
            all.add(new PackWriter.Encoded(location.name(), copy));
        }
        return all;
    }

    /** Returns the objects that match their names, with the table that follows each. */
    private static Map<CopyLocation, byte[]> readStored(ObjectStorage storage, List<CopyLocation> locations)
            throws IOException {
        Map<CopyLocation, byte[]> sound = new HashMap<>();
        for (SmallObjects group : group(locations)) {
            group.readSound(storage, (location, stored) -> sound.put(location, stored.toArray(ValueLayout.JAVA_BYTE)));
        }
        return sound;
    }

    /** Reads this group with one request, and passes on the stored bytes of the objects that match their names. */
    private void readSound(ObjectStorage storage, BiConsumer<CopyLocation, MemorySegment> sound) throws IOException {
        long start = part(locations.getFirst()).offset();
        MemorySegment all = MemorySegment.ofArray(new byte[(int) bytes()]);
        storage.read(locations.getFirst().object(), start, all.asByteBuffer());
        for (CopyLocation location : locations) {
            MemorySegment stored =
                    all.asSlice(part(location).offset() - start, part(location).bytes());
            if (isSound(location.name(), stored)) {
                sound.accept(location, stored);
            }
        }
    }

    private static MemorySegment contentsOf(MemorySegment stored) {
        return stored.asSlice(0, stored.byteSize() - TABLE_BYTES);
    }

    /** Whether these stored bytes are the object with this name. */
    private static boolean isSound(ObjectName name, MemorySegment stored) {
        long size = stored.byteSize() - TABLE_BYTES;
        byte[] digest = Digests.of(contentsOf(stored));
        MemorySegment table = MemorySegment.ofArray(PackWriter.table(name.ino(), name.version(), size, digest));
        return table.mismatch(stored.asSlice(size)) < 0
                && Digests.hex(Digests.of(table)).equals(name.digest());
    }

    /** Reads a small object by itself, as a recall would, and returns it ready for a new pack. */
    public static PackWriter.Encoded readOne(ObjectName name, StoredObject object) throws IOException {
        return PackWriter.encode(name, object.readPart(0, MemorySegment.ofArray(new byte[(int) object.size()])));
    }
}
