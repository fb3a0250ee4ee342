package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Ahead;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.PartBuffers;
import org.scoutfs.archive.backend.StoreLink;

/**
 * An open object whose table of checksums has been verified. Each failure of its bytes passes
 * {@link ArchiveStore#classify}. Not thread-safe.
 */
public final class StoredObject implements AutoCloseable {
    private final ArchiveStore store;
    private final ObjectBytes bytes;
    private final ObjectTable table;

    /** Fetches the parts that are expected. It is null until the caller expects more than the part that it reads. */
    private @Nullable Ahead<byte[]> ahead;

    /** The part that was fetched ahead and returned last. */
    private byte @Nullable [] lent;

    private long expectedEnd;
    private volatile Replacement replacement = () -> null;

    /** The verified contents, once {@link #loadIfOnePart} has read them. */
    private byte @Nullable [] loaded;

    private StoredObject(ArchiveStore store, ObjectBytes bytes, ObjectTable table) {
        this.store = store;
        this.bytes = bytes;
        this.table = table;
    }

    /** The stored parts that are {@linkplain #expect expected}. */
    private final class Parts implements Ahead.Steps<byte[]> {
        @Override
        public long next(long from) {
            long part = from < expectedEnd ? table.nextStored(from) : expectedEnd;
            return part < expectedEnd ? part : -1;
        }

        @Override
        public long bytes(long part) {
            return ArchiveStore.PART_BYTES;
        }

        @Override
        public byte[] run(long part, StoreLink.Slot slot) throws IOException {
            byte[] read = PartBuffers.take((int) table.partBytes(part));
            readStored(part, MemorySegment.ofArray(read));
            slot.moved(table.storedBytes(part));
            return read;
        }
    }

    /**
     * Opens an object and verifies its table against its name.
     *
     * @param bytes are closed with the object, or at once if it cannot be opened
     * @throws DamagedObjectException if the length or the table does not match the name
     * @throws IOException if the store cannot be read
     */
    static StoredObject open(ArchiveStore store, ObjectBytes bytes, ObjectName name) throws IOException {
        try {
            return new StoredObject(store, bytes, verifiedTable(store, bytes, name));
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    private static ObjectTable verifiedTable(ArchiveStore store, ObjectBytes bytes, ObjectName name)
            throws IOException {
        ObjectTable table;
        try {
            table = ObjectTable.read(bytes, name.ino(), name.version());
        } catch (IOException e) {
            throw store.classify(bytes.where(), e);
        }
        if (table == null) {
            throw ObjectTable.wrongEnd(bytes);
        }
        if (!table.name().equals(name)) {
            throw new DamagedObjectException("object " + bytes.where() + ": its table of checksums is damaged");
        }
        return table;
    }

    public ObjectTable table() {
        return table;
    }

    /** Returns where the object is, for messages. */
    public String where() {
        return bytes.where();
    }

    public long size() {
        return table.size();
    }

    public long endPart() {
        return table.endPart();
    }

    /** See {@link CopyReader#nextStored}. */
    public long nextStored(long part) {
        return table.nextStored(part);
    }

    /** See {@link CopyReader#expect}. */
    public void expect(long endPart) {
        expectedEnd = Math.min(endPart, table.endPart());
    }

    /**
     * Reads and verifies the contents if they are a single part, and returns whether they are. They then stay in
     * memory, also after the object is closed.
     */
    boolean loadIfOnePart() throws IOException {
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
    boolean isInMemory() {
        return bytes.isInMemory();
    }

    /** Whether a part is being fetched ahead, or has already been fetched. */
    boolean isFetchedAhead(long part) {
        return ahead != null && ahead.has(part);
    }

    /**
     * Reads a part into the beginning of a buffer.
     *
     * @return what was read, a slice of the buffer
     * @throws DamagedObjectException if it is not what was archived
     */
    public MemorySegment readPart(long part, MemorySegment buffer) throws IOException {
        return into(buffer, borrowPart(part, buffer));
    }

    /**
     * Reads a part like {@link #readPart}, but leaves one that was fetched ahead in its own memory. That is valid until
     * the next call.
     */
    MemorySegment borrowPart(long part, MemorySegment buffer) throws IOException {
        if (table.nextStored(part) != part) {
            return buffer.asSlice(0, table.partBytes(part)).fill((byte) 0);
        }
        if (loaded != null) {
            return MemorySegment.ofArray(loaded);
        }
        // A tape drive reads blocks in sequence, so its parts are not fetched in parallel.
        if (ahead == null && expectedEnd > part + 1 && !store.layout().needsDrives()) {
            ahead = new Ahead<>(store.links().down(), new Parts());
        }
        if (lent != null) {
            PartBuffers.give(lent);
            lent = null;
        }
        lent = ahead == null ? null : ahead.take(part);
        return lent == null ? readStored(part, buffer) : MemorySegment.ofArray(lent);
    }

    /** Copies a borrowed part to the start of a buffer, unless it is there already. */
    static MemorySegment into(MemorySegment buffer, MemorySegment part) {
        return buffer.asOverlappingSlice(part).isPresent()
                ? part
                : buffer.asSlice(0, part.byteSize()).copyFrom(part);
    }

    /** Reads and verifies a part that is not a hole. Thread-safe. */
    private MemorySegment readStored(long part, MemorySegment buffer) throws IOException {
        MemorySegment read = buffer.asSlice(0, table.partBytes(part));
        try {
            if (fetch(part, read) && table.matches(part, read)) {
                return read;
            }
            long from = part * ArchiveStore.PART_BYTES;
            throw new DamagedObjectException("object " + bytes.where() + ": bytes " + from + " to "
                    + (from + read.byteSize() - 1) + " are not those that were archived");
        } catch (DamagedObjectException e) {
            try (StoredObject other = replacement.open()) {
                if (other == null || other.size() != size() || !table.matches(part, other.readPart(part, buffer))) {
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
        long stored = table.storedBytes(part);
        try {
            return stored > 0
                    && stored <= to.byteSize()
                    && bytes.read(to.asSlice(0, stored).asByteBuffer(), table.position(part))
                    && (stored == to.byteSize() || DataBlocks.expand(to, stored));
        } catch (IOException e) {
            throw store.classify(bytes.where(), e);
        }
    }

    @Override
    public void close() throws IOException {
        if (ahead != null) {
            ahead.close();
        }
        bytes.close();
    }
}
