package org.scoutfs.archive.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The index that lists the objects in a pack. It follows the objects, and is little-endian. The last 48 bytes of a pack
 * say how long the index is.
 *
 * <pre>
 * entry, 64 bytes: ino u64 @0   version u64 @8   offset u64 @16   bytes u64 @24   digest @32
 * end, 48 bytes:   magic u64 @0   entries u64 @8   SHA-256 of all entries @16
 * </pre>
 */
public final class PackIndex {
    static final int ENTRY_BYTES = 64;
    static final int END_BYTES = 48;

    /** The number of bytes that are first read from the end of a pack. A usual index fits, so one request is enough. */
    public static final int READ_BYTES = 1 << 20;

    private static final long MAGIC = ByteBuffer.wrap("SCOUTPK1".getBytes(StandardCharsets.US_ASCII))
            .order(ByteOrder.LITTLE_ENDIAN)
            .getLong();

    private PackIndex() {}

    static byte[] encode(List<CopyLocation> objects) {
        ByteBuffer all =
                ByteBuffer.allocate(objects.size() * ENTRY_BYTES + END_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (CopyLocation object : objects) {
            CopyLocation.Part part = Objects.requireNonNull(object.in());
            all.putLong(object.name().ino())
                    .putLong(object.name().version())
                    .putLong(part.offset())
                    .putLong(part.bytes())
                    .put(HexFormat.of().parseHex(object.name().digest()));
        }
        byte[] digest = digest(all.array(), 0, all.position());
        all.putLong(MAGIC).putLong(objects.size()).put(digest);
        return all.array();
    }

    /** Returns the length of a pack that has only these copies. */
    public static long packBytes(List<CopyLocation> copies) {
        return copies.stream()
                        .mapToLong(copy -> Objects.requireNonNull(copy.in()).bytes() + ENTRY_BYTES)
                        .sum()
                + END_BYTES;
    }

    private static byte[] digest(byte[] bytes, int from, int count) {
        MessageDigest digest = Digests.sha256();
        digest.update(bytes, from, count);
        return digest.digest();
    }

    /**
     * Returns the locations of the copies in a pack, in the order of their offsets. Reads the separate copy of the
     * pack's index if that is sound, otherwise the pack itself.
     *
     * @throws DamagedObjectException if there is no sound index
     * @throws org.scoutfs.archive.backend.ColdObjectException if the pack is cold and its index has no sound copy
     */
    public static List<CopyLocation> read(ObjectStorage storage, ObjectStorage.Info pack) throws IOException {
        TableCopy copy = TableCopy.read(storage, pack.name());
        // The former index of a pack that was cut short lets prune move the copies that are left.
        if (copy != null
                && (pack.hasLength()
                        ? copy.bytes() >= pack.bytes()
                        : copy.checksum().equals(pack.checksum()))) {
            try {
                return decode(
                        storage,
                        new ObjectStorage.Info(pack.name(), copy.bytes(), pack.modifiedSeconds()),
                        copy.table());
            } catch (DamagedObjectException e) {
                // The copy of the index is damaged, so read the index from the pack.
            }
        }
        return readFromPack(storage, pack);
    }

    /** Reads the index like {@link #read}, but always from the pack itself. */
    public static List<CopyLocation> readFromPack(ObjectStorage storage, ObjectStorage.Info pack) throws IOException {
        if (pack.cold()) {
            throw new ColdObjectException(pack.name(), 0, 0);
        }
        return decode(storage, pack, tail(storage, pack, (int) Math.min(pack.bytes(), READ_BYTES)));
    }

    private static List<CopyLocation> decode(ObjectStorage storage, ObjectStorage.Info pack, byte[] known)
            throws IOException {
        byte[] tail = known;
        ByteBuffer end = tail.length < END_BYTES
                ? ByteBuffer.allocate(END_BYTES)
                : ByteBuffer.wrap(tail, tail.length - END_BYTES, END_BYTES)
                        .slice()
                        .order(ByteOrder.LITTLE_ENDIAN);
        long count = end.getLong(8);
        if (end.getLong(0) != MAGIC || count < 0 || count > (pack.bytes() - END_BYTES) / ENTRY_BYTES) {
            throw damaged(storage, pack, "it does not end with an index; it was cut short or overwritten");
        }
        int bytes = Math.toIntExact(count * ENTRY_BYTES);
        if (bytes + END_BYTES > tail.length) {
            tail = tail(storage, pack, bytes + END_BYTES);
        }
        int from = tail.length - END_BYTES - bytes;
        byte[] wanted = Arrays.copyOfRange(tail, tail.length - END_BYTES + 16, tail.length);
        if (!Arrays.equals(digest(tail, from, bytes), wanted)) {
            throw damaged(storage, pack, "its index is damaged");
        }
        return new Entries(
                pack.name(), ByteBuffer.wrap(tail, from, bytes).slice().order(ByteOrder.LITTLE_ENDIAN));
    }

    /** Decodes an entry when it is asked for, so an index that was read ahead waits in a quarter of the memory. */
    private static final class Entries extends AbstractList<CopyLocation> implements RandomAccess {
        private final String pack;
        private final ByteBuffer entries;

        Entries(String pack, ByteBuffer entries) {
            this.pack = pack;
            this.entries = entries;
        }

        @Override
        public int size() {
            return entries.limit() / ENTRY_BYTES;
        }

        @Override
        public CopyLocation get(int index) {
            int at = Objects.checkIndex(index, size()) * ENTRY_BYTES;
            byte[] digest = new byte[Digests.BYTES];
            entries.get(at + 32, digest);
            return new CopyLocation(
                    new ObjectName(entries.getLong(at), entries.getLong(at + 8), Digests.hex(digest)),
                    new CopyLocation.Part(pack, entries.getLong(at + 16), entries.getLong(at + 24)));
        }
    }

    private static byte[] tail(ObjectStorage storage, ObjectStorage.Info pack, int bytes) throws IOException {
        ByteBuffer tail = ByteBuffer.allocate(bytes);
        try {
            storage.read(pack.name(), pack.bytes() - bytes, tail);
        } catch (EOFException e) {
            throw damaged(storage, pack, "it is shorter than it was a moment ago");
        }
        return tail.array();
    }

    private static DamagedObjectException damaged(ObjectStorage storage, ObjectStorage.Info pack, String how) {
        return new DamagedObjectException("pack " + Storages.where(storage.location(), pack.name()) + ": " + how);
    }
}
