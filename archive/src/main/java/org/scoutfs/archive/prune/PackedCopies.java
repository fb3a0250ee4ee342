package org.scoutfs.archive.prune;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.format.Timespec;

/** Reads many copies of small files with few requests, and verifies them. */
final class PackedCopies {
    private static final int READ_BYTES = 8 << 20;

    /** What follows the contents of each. */
    private static final int TABLE_BYTES =
            encode(0, 0, MemorySegment.ofArray(new byte[0])).bytes().length;

    private PackedCopies() {}

    private static PackWriter.Encoded encode(long ino, long version, MemorySegment contents) {
        return PackWriter.encode(new FileVersion(ino, version, contents.byteSize(), 0, Timespec.ZERO), contents);
    }

    /**
     * Follows no moves.
     *
     * @param places best in the order of their bytes
     * @throws DamagedObjectException if one is not what its name says
     */
    static List<PackWriter.Encoded> read(ObjectStorage storage, List<Place> places) throws IOException {
        List<PackWriter.Encoded> copies = new ArrayList<>();
        for (int from = 0; from < places.size(); from = copies.size()) {
            Place.Part first = part(places.get(from));
            int to = from + 1;
            while (to < places.size() && isNear(first, part(places.get(to - 1)), part(places.get(to)))) {
                to++;
            }
            long length = end(part(places.get(to - 1))) - first.offset();
            if (length > READ_BYTES) {
                throw damaged(storage, first);
            }
            byte[] bytes = new byte[(int) length];
            storage.read(first.object(), first.offset(), ByteBuffer.wrap(bytes));
            for (Place place : places.subList(from, to)) {
                copies.add(verify(storage, place, bytes, (int) (part(place).offset() - first.offset())));
            }
        }
        return copies;
    }

    private static boolean isNear(Place.Part first, Place.Part last, Place.Part next) {
        return next.object().equals(first.object())
                && next.offset() >= end(last)
                && end(next) - first.offset() <= READ_BYTES;
    }

    private static PackWriter.Encoded verify(ObjectStorage storage, Place place, byte[] bytes, int at)
            throws DamagedObjectException {
        int length = (int) part(place).bytes();
        ObjectName name = place.name();
        MemorySegment contents = MemorySegment.ofArray(bytes).asSlice(at, Math.max(0, length - TABLE_BYTES));
        PackWriter.Encoded copy = encode(name.ino(), name.version(), contents);
        if (!copy.name().equals(name) || !Arrays.equals(copy.bytes(), 0, copy.bytes().length, bytes, at, at + length)) {
            throw damaged(storage, part(place));
        }
        return copy;
    }

    private static DamagedObjectException damaged(ObjectStorage storage, Place.Part part) {
        return new DamagedObjectException("object " + storage.location() + "/" + part + " is not what was archived");
    }

    static Place.Part part(Place place) {
        return Objects.requireNonNull(place.in());
    }

    private static long end(Place.Part part) {
        return part.offset() + part.bytes();
    }
}
