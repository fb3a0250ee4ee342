package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.format.Timespec;

/**
 * Objects that are neighbours in a pack, and are read with one request. Only what is simple is done here: those that
 * are left out are for {@link ArchiveStore#open}, which also says what is wrong.
 *
 * @param places in the order of their bytes
 */
public record SmallObjects(List<Place> places) {
    /** Of one request, with the gaps. */
    public static final int MAX_BYTES = 8 << 20;

    /** To read so much that is not wanted costs less than another request. */
    public static final int MAX_GAP_BYTES = 512 << 10;

    private static final int TABLE_BYTES = Digests.BYTES + ObjectFooter.BYTES;

    /** The contents of a file, which were compared with their checksum. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Contents(Place place, byte[] bytes) {}

    /** Groups those of some places that are in packs, in the order of the store. */
    public static List<SmallObjects> group(Collection<Place> places) {
        List<Place> packed = places.stream()
                .filter(SmallObjects::isGrouped)
                .sorted(Comparator.comparing(Place::object)
                        .thenComparingLong(place -> part(place).offset()))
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

    /** Whether {@link #group} takes it. */
    public static boolean isGrouped(Place place) {
        return place.in() != null
                && part(place).isInPack()
                && part(place).bytes() > TABLE_BYTES
                && part(place).bytes() <= PackWriter.FILE_BYTES + TABLE_BYTES;
    }

    private static boolean joins(Place first, Place last, Place next) {
        long gap = part(next).offset() - end(last);
        return next.object().equals(first.object())
                && gap >= 0
                && gap <= MAX_GAP_BYTES
                && end(next) - part(first).offset() <= MAX_BYTES;
    }

    private static Place.Part part(Place place) {
        return Objects.requireNonNull(place.in());
    }

    private static long end(Place place) {
        return part(place).offset() + part(place).bytes();
    }

    /**
     * Reads them, also from where prune has moved them.
     *
     * @return the sound ones
     * @throws IOException if the store does not answer
     */
    public List<Contents> read(ArchiveStore store) throws IOException {
        try {
            return readWarm(store);
        } catch (ColdObjectException e) {
            return List.of();
        }
    }

    /** As {@link #read}. @throws ColdObjectException if the pack is cold; no restore is ordered */
    public List<Contents> readWarm(ArchiveStore store) throws IOException {
        try {
            return read(store, 0);
        } catch (ColdObjectException e) {
            throw e;
        } catch (ObjectException e) {
            return List.of();
        } catch (IOException e) {
            store.checkPresent();
            return List.of();
        }
    }

    private List<Contents> read(ArchiveStore store, int hops) throws IOException {
        long start = part(places.getFirst()).offset();
        ByteBuffer all = ByteBuffer.allocate((int) (end(places.getLast()) - start));
        try {
            store.storage().read(places.getFirst().object(), start, all);
        } catch (NoSuchFileException e) {
            return hops < MovedObjects.MAX_HOPS ? readMoved(store, hops + 1) : List.of();
        }
        List<Contents> sound = new ArrayList<>();
        for (Place place : places) {
            int from = (int) (part(place).offset() - start);
            int to = (int) (end(place) - start);
            byte[] bytes = Arrays.copyOfRange(all.array(), from, to - TABLE_BYTES);
            ObjectName name = place.name();
            PackWriter.Encoded expected = PackWriter.encode(
                    new FileVersion(name.ino(), name.version(), bytes.length, 0, Timespec.ZERO),
                    MemorySegment.ofArray(bytes));
            if (expected.name().equals(name) && Arrays.equals(expected.bytes(), 0, to - from, all.array(), from, to)) {
                sound.add(new Contents(place, bytes));
            }
        }
        return sound;
    }

    private List<Contents> readMoved(ArchiveStore store, int hops) throws IOException {
        Map<Long, Place.Part> moved = store.moved().read(places.getFirst().object());
        Map<Place, Place> before = new HashMap<>();
        for (Place place : places) {
            Place.Part now = moved.get(part(place).offset());
            if (now != null) {
                before.put(new Place(place.name(), now), place);
            }
        }
        List<Contents> sound = new ArrayList<>();
        for (SmallObjects group : group(before.keySet())) {
            for (Contents contents : group.read(store, hops)) {
                sound.add(new Contents(Objects.requireNonNull(before.get(contents.place)), contents.bytes));
            }
        }
        return sound;
    }
}
