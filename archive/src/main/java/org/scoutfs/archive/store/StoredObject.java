package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.Ahead;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.StoreLink;

/** An open object whose table of checksums has been verified. Not thread-safe. */
public final class StoredObject implements PartSource, AutoCloseable {
    private final ObjectBytes bytes;
    private final ObjectFooter footer;
    private final PartTable table;

    /** The last bytes of the object: its checksum table and its footer. */
    private final byte[] end;

    private final Ahead<MemorySegment> ahead;
    private long expectedEnd;
    private volatile Replacement replacement = () -> null;

    /** The verified contents, once {@link #loadIfOnePart} has read them. */
    private byte @Nullable [] loaded;

    private StoredObject(ObjectBytes bytes, ObjectFooter footer, byte[] end, StoreLink link) {
        this.bytes = bytes;
        this.footer = footer;
        this.table = parts(footer, end);
        this.end = end;
        this.ahead = new Ahead<>(link, new Parts());
    }

    /** The stored parts that are {@linkplain #expect expected}. */
    private final class Parts implements Ahead.Steps<MemorySegment> {
        @Override
        public long next(long from) {
            long part = from < expectedEnd ? table.next(from) : expectedEnd;
            return part < expectedEnd ? part : -1;
        }

        @Override
        public long bytes(long part) {
            return ArchiveStore.PART_BYTES;
        }

        @Override
        public MemorySegment run(long part, StoreLink.Slot slot) throws IOException {
            MemorySegment read = readStored(part, MemorySegment.ofArray(new byte[(int) footer.partBytes(part)]));
            slot.moved(table.storedBytes(part, read.byteSize()));
            return read;
        }
    }

    /**
     * Opens an object and verifies its table against its name.
     *
     * @param bytes are closed with the object, or at once if it cannot be opened
     * @param link fetches the parts that are {@linkplain #expect expected}
     * @throws DamagedObjectException if the length or the table does not match the name
     * @throws IOException if the store cannot be read
     */
    static StoredObject open(ObjectBytes bytes, ObjectName name, StoreLink link) throws IOException {
        try {
            return verified(bytes, name, link);
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    private static StoredObject verified(ObjectBytes bytes, ObjectName name, StoreLink link) throws IOException {
        ObjectFooter footer = footer(bytes, name.ino(), name.version());
        byte[] table = table(bytes, footer);
        if (!Digests.hex(Digests.sha256().digest(table)).equals(name.digest())) {
            throw new DamagedObjectException("object " + bytes.where() + ": its table of checksums is damaged");
        }
        return new StoredObject(bytes, footer, table, link);
    }

    /**
     * Computes the name of an object, which contains the digest of the checksum table at its end. Does not verify the
     * table.
     */
    static ObjectName name(ObjectBytes bytes, long ino, long version) throws IOException {
        byte[] table = table(bytes, footer(bytes, ino, version));
        return new ObjectName(ino, version, Digests.hex(Digests.sha256().digest(table)));
    }

    private static ObjectFooter footer(ObjectBytes bytes, long ino, long version) throws IOException {
        byte[] end = new byte[ObjectFooter.BYTES];
        ObjectFooter footer = bytes.size() >= end.length && bytes.read(ByteBuffer.wrap(end), bytes.size() - end.length)
                ? ObjectFooter.parse(end, ino, version)
                : null;
        if (footer == null) {
            throw wrongEnd(bytes);
        }
        return footer;
    }

    private static byte[] table(ObjectBytes bytes, ObjectFooter footer) throws IOException {
        long length = bytes.size();
        long tableBytes = tableBytes(bytes, length, footer);
        if (tableBytes < 0) {
            throw wrongEnd(bytes);
        }
        byte[] table = new byte[Math.toIntExact(tableBytes)];
        if (!bytes.read(ByteBuffer.wrap(table), length - tableBytes)) {
            throw wrongEnd(bytes);
        }
        return table;
    }

    private static DamagedObjectException wrongEnd(ObjectBytes bytes) throws IOException {
        return new DamagedObjectException("object " + bytes.where()
                + " has no valid footer and table at its end; its length is " + bytes.size()
                + ": it was cut short or overwritten");
    }

    /** Returns the length of the table with the footer, or a negative number if the object has the wrong length. */
    private static long tableBytes(ObjectBytes object, long length, ObjectFooter footer) throws IOException {
        if (footer.form() == ObjectFooter.Form.FULL) {
            long bytes = footer.parts() * Digests.BYTES + ObjectFooter.BYTES;
            return length == footer.size() + bytes ? bytes : -1;
        }
        ByteBuffer count = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long at = length - ObjectFooter.BYTES - Long.BYTES;
        if (at < 0 || !object.read(count, at)) {
            return -1;
        }
        long stored = count.getLong(0);
        int entryBytes = footer.form().entryBytes;
        long bytes = stored * entryBytes + Long.BYTES + ObjectFooter.BYTES;
        long contents = length - bytes;
        // Check that the contents are long enough for the number of parts. In the form SPARSE all parts but the last
        // have the full size.
        boolean enough = footer.form() == ObjectFooter.Form.BLOCKS || contents > (stored - 1) * ArchiveStore.PART_BYTES;
        boolean fits = stored >= 0
                && contents >= 0
                && stored <= Integer.MAX_VALUE / entryBytes
                && contents <= stored * ArchiveStore.PART_BYTES
                && enough;
        return fits ? bytes : -1;
    }

    private static PartTable parts(ObjectFooter footer, byte[] table) {
        int entryBytes = table.length - Long.BYTES - ObjectFooter.BYTES;
        return footer.form() == ObjectFooter.Form.FULL
                ? new PartTable.Full(table, footer.parts())
                : new PartTable.Sparse(footer.form(), table, entryBytes / footer.form().entryBytes, footer.parts());
    }

    /** Returns where the object is, for messages. */
    public String where() {
        return bytes.where();
    }

    @Override
    public long size() {
        return footer.size();
    }

    /** Returns the total size of the parts that are not holes. */
    public long storedBytes() {
        long sum = 0;
        for (long part = nextStored(0); part < endPart(); part = nextStored(part + 1)) {
            sum += footer.partBytes(part);
        }
        return sum;
    }

    /** Returns {@link #storedBytes} minus the blocks of zeros that the object leaves out within parts. */
    public long dataBytes() {
        long sum = 0;
        for (long part = nextStored(0); part < endPart(); part = nextStored(part + 1)) {
            sum += table.storedBytes(part, footer.partBytes(part));
        }
        return sum;
    }

    @Override
    public long endPart() {
        return footer.parts();
    }

    @Override
    public long nextStored(long part) {
        return table.next(part);
    }

    @Override
    public void expect(long endPart) {
        expectedEnd = Math.min(endPart, footer.parts());
    }

    /**
     * Reads and verifies the contents if they are a single part, and returns whether they are. They then stay in
     * memory, also after the object is closed.
     */
    public boolean loadIfOnePart() throws IOException {
        if (loaded == null && endPart() == 1) {
            byte[] contents = new byte[(int) size()];
            readPart(0, MemorySegment.ofArray(contents));
            loaded = contents;
        }
        return loaded != null;
    }

    /** Returns the contents that {@link #loadIfOnePart} has read; else null. The caller must not change them. */
    public byte @Nullable [] loaded() {
        return loaded;
    }

    /** Whether the whole object was read together with its table, as a short one is. */
    public boolean isInMemory() {
        return bytes.isInMemory();
    }

    /** Whether a part is being fetched ahead, or has already been fetched. */
    public boolean isFetchedAhead(long part) {
        return ahead.has(part);
    }

    @Override
    public MemorySegment readPart(long part, MemorySegment buffer) throws IOException {
        return into(buffer, borrowPart(part, buffer));
    }

    /**
     * Reads a part like {@link #readPart}, but leaves one that was fetched ahead in its own memory. That is valid until
     * the next call.
     */
    public MemorySegment borrowPart(long part, MemorySegment buffer) throws IOException {
        if (table.next(part) != part) {
            return buffer.asSlice(0, footer.partBytes(part)).fill((byte) 0);
        }
        MemorySegment fetched = loaded == null ? ahead.take(part) : MemorySegment.ofArray(loaded);
        return fetched == null ? readStored(part, buffer) : fetched;
    }

    /** Copies a borrowed part to the start of a buffer, unless it is there already. */
    public static MemorySegment into(MemorySegment buffer, MemorySegment part) {
        return buffer.asOverlappingSlice(part).isPresent()
                ? part
                : buffer.asSlice(0, part.byteSize()).copyFrom(part);
    }

    /** Reads and verifies a part that is not a hole. Thread-safe. */
    private MemorySegment readStored(long part, MemorySegment buffer) throws IOException {
        MemorySegment read = buffer.asSlice(0, footer.partBytes(part));
        try {
            if (fetch(part, read) && table.matches(part, Digests.of(read))) {
                return read;
            }
            long from = part * ArchiveStore.PART_BYTES;
            throw new DamagedObjectException("object " + bytes.where() + ": bytes " + from + " to "
                    + (from + read.byteSize() - 1) + " are not those that were archived");
        } catch (DamagedObjectException e) {
            try (StoredObject other = replacement.open()) {
                if (other == null || other.size() != size() || !matches(part, other.readPart(part, buffer))) {
                    throw e;
                }
                return read;
            }
        }
    }

    /** Opens the copy that has taken the place of an object; null if there is none. */
    @FunctionalInterface
    interface Replacement {
        @Nullable
        StoredObject open() throws IOException;
    }

    /** Says where to read the parts that turn out to be missing or damaged. Call it before the first read. */
    void replaceBy(Replacement other) {
        replacement = other;
    }

    /**
     * Checks that the parts can be read now.
     *
     * @throws UnloadedException if they are on a medium that the caller does not have in a drive
     */
    public void requireLoaded() throws IOException {
        bytes.requireLoaded();
    }

    /** Reads and verifies all parts that are not holes. */
    public void readAll() throws IOException {
        expect(endPart());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(ArchiveStore.PART_BYTES, size()));
            for (long part = nextStored(0); part < endPart(); part = nextStored(part + 1)) {
                readPart(part, buffer);
            }
        }
    }

    /**
     * Fills a buffer with a part, using one read. Returns false if the stored length or block map of the part is
     * invalid.
     */
    private boolean fetch(long part, MemorySegment to) throws IOException {
        long stored = table.storedBytes(part, to.byteSize());
        return stored > 0
                && stored <= to.byteSize()
                && bytes.read(to.asSlice(0, stored).asByteBuffer(), table.position(part))
                && (stored == to.byteSize() || DataBlocks.expand(to, stored));
    }

    /** Returns the last bytes of the object: its checksum table and its footer. The caller must not change them. */
    byte[] end() {
        return end;
    }

    /** Whether the given contents match the checksum of a part. Does not read the store. */
    public boolean matches(long part, MemorySegment contents) {
        return contents.byteSize() == footer.partBytes(part)
                && (table.next(part) == part ? table.matches(part, Digests.of(contents)) : Digests.isZero(contents));
    }

    /** Whether the contents are all zeros, like a hole. */
    public static boolean isZero(MemorySegment contents) {
        return Digests.isZero(contents);
    }

    @Override
    public void close() throws IOException {
        ahead.close();
        bytes.close();
    }
}
