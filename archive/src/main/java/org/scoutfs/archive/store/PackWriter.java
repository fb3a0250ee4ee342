package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Writes many small objects into one storage object, a pack. The objects exist only after {@link #finish}; closing the
 * writer before that discards them. Not thread-safe, except for {@link #encode}.
 */
public final class PackWriter implements AutoCloseable {
    /** The prefix of the names of all packs. The rest of a name sorts the packs by time. */
    public static final String PREFIX = "packs/";

    /** The size at which a pack is full. */
    public static final long FULL_BYTES = 64L << 20;

    /** The size of the largest file that goes into a pack. */
    public static final int FILE_BYTES = 1 << 20;

    /** The number of objects at which a pack is full. A larger index would need a second read request. */
    private static final int FULL_OBJECTS = 16_000;

    static final long MAX_BYTES = FULL_BYTES + 2L * FILE_BYTES + (long) FULL_OBJECTS * PackIndex.ENTRY_BYTES;

    private final ObjectStorage storage;
    private final String name;
    private final ObjectStorage.Upload upload;
    private final List<CopyLocation> objects = new ArrayList<>();
    private final Reserve reserve;
    private long written;

    PackWriter(ObjectStorage storage, String name, Reserve reserve) throws IOException {
        this.reserve = reserve;
        this.storage = storage;
        this.name = name;
        this.upload = storage.create(name, MAX_BYTES);
    }

    /**
     * An object that is ready to be added to a pack.
     *
     * @param bytes the whole object: contents, digest and footer
     */
    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
    public record Encoded(ObjectName name, byte[] bytes) {
        /** Returns the file's {@link ContentsSum}, which is the only entry of the object's table. */
        public String sha256() {
            int end = bytes.length - ObjectTable.FOOTER_BYTES;
            return Digests.hex(Arrays.copyOfRange(bytes, end - Digests.BYTES, end));
        }
    }

    /**
     * Builds the object of a small file: the contents, their digest, and the footer. The form is the same in every
     * store.
     */
    public static Encoded encode(FileVersion file, MemorySegment contents) {
        return encode(new ObjectName(file.ino(), file.version(), ""), contents);
    }

    /**
     * Builds the object of a small file for the inode number and data version in {@code name}. The result has that name
     * only if the contents are the right ones.
     */
    public static Encoded encode(ObjectName name, MemorySegment contents) {
        ObjectTable table = ObjectTable.ofSmall(name.ino(), name.version(), contents);
        byte[] bytes = ByteBuffer.allocate((int) contents.byteSize() + table.length())
                .put(contents.asByteBuffer())
                .put(table.bytes())
                .array();
        return new Encoded(table.name(), bytes);
    }

    /**
     * Appends an object to the pack.
     *
     * @return the location that the object has once the pack is finished
     */
    public CopyLocation add(Encoded object) throws IOException {
        reserve.requireRoom(object.bytes.length);
        upload.write(ByteBuffer.wrap(object.bytes));
        CopyLocation location =
                new CopyLocation(object.name, new CopyLocation.Part(name, written, object.bytes.length));
        written += object.bytes.length;
        objects.add(location);
        return location;
    }

    public boolean isFull() {
        return written >= FULL_BYTES || objects.size() >= FULL_OBJECTS;
    }

    /** Appends the index, makes the pack durable, and writes the separate copy of the index. */
    public void finish() throws IOException {
        byte[] index = PackIndex.encode(objects);
        upload.write(ByteBuffer.wrap(index));
        upload.finish();
        new TableCopy(written + index.length, upload.checksum(), index).write(storage, name);
    }

    @Override
    public void close() throws IOException {
        upload.close();
    }
}
