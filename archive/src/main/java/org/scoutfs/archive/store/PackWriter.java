package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.format.Timespec;

/**
 * Writes many small objects into one object of the storage, a pack. One thread, but for {@link #encode}. What was added
 * is there after {@link #finish}; closing it before leaves nothing behind.
 */
public final class PackWriter implements AutoCloseable {
    /** How the names of all packs begin. What follows sorts them by time. */
    public static final String PREFIX = "packs/";

    /** A pack that has so many bytes is full. */
    public static final long FULL_BYTES = 64L << 20;

    /** The largest file that is packed. */
    public static final int FILE_BYTES = 1 << 20;

    /** An index that is larger than that of a usual pack is read with a second request. */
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
     * An object that is ready to be added.
     *
     * @param bytes of the object
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Encoded(ObjectName name, byte[] bytes) {
        /** The {@link ContentsSum}, which is the only entry of its table. */
        public String sha256() {
            int end = bytes.length - ObjectFooter.BYTES;
            return Digests.hex(Arrays.copyOfRange(bytes, end - Digests.BYTES, end));
        }
    }

    /** Makes the object of a small file: contents, their digest, and the footer, as in every store. */
    public static Encoded encode(FileVersion file, MemorySegment contents) {
        int size = (int) contents.byteSize();
        byte[] bytes = new byte[size + Digests.BYTES + ObjectFooter.BYTES];
        MemorySegment.copy(contents, 0, MemorySegment.ofArray(bytes), 0, size);
        System.arraycopy(Digests.of(contents), 0, bytes, size, Digests.BYTES);
        byte[] footer = new ObjectFooter(ObjectFooter.Form.FULL, size, file.ino(), file.version()).bytes();
        System.arraycopy(footer, 0, bytes, size + Digests.BYTES, footer.length);
        MessageDigest table = Digests.sha256();
        table.update(bytes, size, bytes.length - size);
        return new Encoded(new ObjectName(file.ino(), file.version(), Digests.hex(table.digest())), bytes);
    }

    /** As the other, for the inode and the version of a name. The result has that name only if the contents are its. */
    public static Encoded encode(ObjectName name, MemorySegment contents) {
        return encode(new FileVersion(name.ino(), name.version(), contents.byteSize(), 0, Timespec.ZERO), contents);
    }

    /** @return where it will be */
    public CopyLocation add(Encoded object) throws IOException {
        reserve.allow(object.bytes.length);
        upload.write(ByteBuffer.wrap(object.bytes));
        CopyLocation place = new CopyLocation(object.name, new CopyLocation.Part(name, written, object.bytes.length));
        written += object.bytes.length;
        objects.add(place);
        return place;
    }

    public boolean isFull() {
        return written >= FULL_BYTES || objects.size() >= FULL_OBJECTS;
    }

    public int objects() {
        return objects.size();
    }

    /** Makes all of it durable. */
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
