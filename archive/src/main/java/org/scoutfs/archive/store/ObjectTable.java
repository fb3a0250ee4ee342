package org.scoutfs.archive.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SequencedMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.DamagedObjectException;

/**
 * The end of an object: a table with an entry for each stored part, and a footer. The digest of both is in the object's
 * name. Parts are counted from 0, and numbers are little-endian. Immutable.
 *
 * <pre>
 * entry:  part u64, except in FULL   digest, 32 bytes   end of the part in the object u64, only in BLOCKS
 * then:   number of entries u64, except in FULL
 * footer: magic u64 @0   part_bytes u64 @8   size u64 @16   ino u64 @24   version u64 @32
 * </pre>
 */
public final class ObjectTable {
    static final int FOOTER_BYTES = 40;

    private static final long PART = ArchiveStore.PART_BYTES;

    private final Form form;
    private final long size;
    private final byte[] bytes;
    private final ObjectName name;

    /** How an object is laid out. */
    enum Form {
        /** The contents as the file has them, holes included. A digest for each part follows. */
        FULL("SCOUTAR1", Digests.BYTES),
        /**
         * Only the parts that are not holes, back to back. The number and digest of each of these parts follow, and
         * then their count.
         */
        SPARSE("SCOUTAR2", Long.BYTES + Digests.BYTES),

        /**
         * Like {@link #SPARSE}, but a part may be stored as {@link DataBlocks}, so each entry also says where its part
         * ends.
         */
        BLOCKS("SCOUTAR3", Long.BYTES + Digests.BYTES + Long.BYTES);

        /** The length of an entry of the table. */
        final int entryBytes;

        private final long magic;

        Form(String magic, int entryBytes) {
            this.entryBytes = entryBytes;
            this.magic = ByteBuffer.wrap(magic.getBytes(StandardCharsets.US_ASCII))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .getLong();
        }
    }

    /** Collects the entries of an object that is being written, in the order of their parts. */
    static final class Builder {
        private final Form form;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Builder(Form form) {
            this.form = form;
        }

        /** @param end the offset in the object at which the part ends; only {@link Form#BLOCKS} needs it */
        void add(long part, byte[] digest, long end) {
            writeIf(form != Form.FULL, part);
            out.writeBytes(digest);
            writeIf(form == Form.BLOCKS, end);
        }

        private void writeIf(boolean wanted, long number) {
            if (wanted) {
                out.writeBytes(numbers(new byte[Long.BYTES]).putLong(number).array());
            }
        }

        /** Ends the table for a file of this size. */
        ObjectTable finish(long ino, long version, long size) {
            writeIf(form != Form.FULL, out.size() / form.entryBytes);
            out.writeBytes(numbers(new byte[FOOTER_BYTES])
                    .putLong(form.magic)
                    .putLong(PART)
                    .putLong(size)
                    .putLong(ino)
                    .putLong(version)
                    .array());
            return new ObjectTable(form, ino, version, size, out.toByteArray());
        }
    }

    private ObjectTable(Form form, long ino, long version, long size, byte[] bytes) {
        this.form = form;
        this.size = size;
        this.bytes = bytes;
        this.name = new ObjectName(ino, version, Digests.hex(Digests.sha256().digest(bytes)));
    }

    /**
     * Builds the table for a layout that keeps the checksums elsewhere.
     *
     * @param storedBytes the total size of the parts that are not holes
     * @param sums the SHA-256 of each of these parts, by its number
     */
    public ObjectTable(long ino, long version, long size, long storedBytes, SequencedMap<Long, String> sums) {
        Builder table = new Builder(storedBytes == size ? Form.FULL : Form.SPARSE);
        sums.forEach((part, sum) -> table.add(part, HexFormat.of().parseHex(sum), 0));
        this(table.form, ino, version, size, table.finish(ino, version, size).bytes);
    }

    /** Returns the table of a file of at most {@link PackWriter#FILE_BYTES}, which is the same in every store. */
    static ObjectTable ofSmall(long ino, long version, MemorySegment contents) {
        Builder table = new Builder(Form.FULL);
        table.add(0, Digests.of(contents), 0);
        return table.finish(ino, version, contents.byteSize());
    }

    private static ByteBuffer numbers(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Reads the table of an object. The caller compares its {@link #name} with the one that it expects.
     *
     * @return null if the object does not end with a table for this inode number and data version
     */
    static @Nullable ObjectTable read(ObjectBytes object, long ino, long version) throws IOException {
        long length = object.size();
        ByteBuffer footer = numbers(new byte[FOOTER_BYTES]);
        if (length < FOOTER_BYTES || !object.read(footer, length - FOOTER_BYTES)) {
            return null;
        }
        long size = footer.getLong(16);
        for (Form form : Form.values()) {
            if (footer.getLong(0) == form.magic
                    && footer.getLong(8) == PART
                    && size >= 0
                    && footer.getLong(24) == ino
                    && footer.getLong(32) == version) {
                long tableBytes = tableBytes(object, length, form, size);
                byte[] table = new byte[Math.toIntExact(Math.max(0, tableBytes))];
                return tableBytes >= 0 && object.read(ByteBuffer.wrap(table), length - tableBytes)
                        ? new ObjectTable(form, ino, version, size, table)
                        : null;
            }
        }
        return null;
    }

    /** Returns the length of the table with the footer, or a negative number if the object has the wrong length. */
    private static long tableBytes(ObjectBytes object, long length, Form form, long size) throws IOException {
        if (form == Form.FULL) {
            long bytes = Math.ceilDiv(size, PART) * Digests.BYTES + FOOTER_BYTES;
            return length == size + bytes ? bytes : -1;
        }
        ByteBuffer count = numbers(new byte[Long.BYTES]);
        long at = length - FOOTER_BYTES - Long.BYTES;
        if (at < 0 || !object.read(count, at)) {
            return -1;
        }
        long stored = count.getLong(0);
        int entryBytes = form.entryBytes;
        long bytes = stored * entryBytes + Long.BYTES + FOOTER_BYTES;
        long contents = length - bytes;
        // Check that the contents are long enough for the number of parts. In the form SPARSE all parts but the last
        // have the full size.
        boolean enough = form == Form.BLOCKS || contents > (stored - 1) * PART;
        boolean fits = stored >= 0
                && contents >= 0
                && stored <= Integer.MAX_VALUE / entryBytes
                && contents <= stored * PART
                && enough;
        return fits ? bytes : -1;
    }

    /** Returns the exception for an object in which {@link #read} has found no table. */
    static DamagedObjectException wrongEnd(ObjectBytes bytes) throws IOException {
        return new DamagedObjectException("object " + bytes.where()
                + " has no valid footer and table at its end; its length is " + bytes.size()
                + ": it was cut short or overwritten");
    }

    /** Returns the name of the object that ends with this table. */
    public ObjectName name() {
        return name;
    }

    public int length() {
        return bytes.length;
    }

    /** Fills a buffer with the bytes of the table, starting at an offset. */
    public void read(ByteBuffer to, int offset) {
        to.put(bytes, offset, to.remaining());
    }

    /** Returns the bytes of the table. The caller must not change them. */
    byte[] bytes() {
        return bytes;
    }

    /** Returns the size of the file in bytes. */
    public long size() {
        return size;
    }

    /** Returns the number of parts of the file, including holes. */
    long endPart() {
        return Math.ceilDiv(size, PART);
    }

    /** Returns the size of a part in the file. Only the last one may be shorter than a whole part. */
    long partBytes(long part) {
        return Math.min(PART, size - part * PART);
    }

    /** Returns the first part at or after {@code part} that is no hole, or {@link #endPart} if there is none. */
    long nextStored(long part) {
        if (form != Form.FULL) {
            int entry = entry(part);
            return entry < entries() ? number(entry, 0) : endPart();
        }
        // A whole part of zeros is recognised by its digest, and counts as a hole.
        long next = part;
        while (next < endPart() && Digests.isOfZeros(bytes, digestAt(next))) {
            next++;
        }
        return next;
    }

    /** Returns the offset in the object at which a stored part begins. */
    long position(long part) {
        int entry = entry(part);
        return form != Form.BLOCKS || entry == 0 ? entry * PART : number(entry, -Long.BYTES);
    }

    /** Returns how many bytes a stored part takes in the object. */
    long storedBytes(long part) {
        return form == Form.BLOCKS ? number(entry(part) + 1, -Long.BYTES) - position(part) : partBytes(part);
    }

    /** Returns the total size of the parts that are not holes. */
    public long storedBytes() {
        return storedParts().map(this::partBytes).sum();
    }

    /** Returns {@link #storedBytes()} minus the blocks of zeros that the object leaves out within parts. */
    public long dataBytes() {
        return storedParts().map(this::storedBytes).sum();
    }

    private LongStream storedParts() {
        return LongStream.iterate(nextStored(0), part -> part < endPart(), part -> nextStored(part + 1));
    }

    /** Whether the given contents are those of a part. */
    boolean matches(long part, MemorySegment contents) {
        if (contents.byteSize() != partBytes(part)) {
            return false;
        }
        return nextStored(part) == part
                ? Arrays.equals(
                        bytes, digestAt(part), digestAt(part) + Digests.BYTES, Digests.of(contents), 0, Digests.BYTES)
                : Digests.isZero(contents);
    }

    private int digestAt(long part) {
        return entry(part) * form.entryBytes + (form == Form.FULL ? 0 : Long.BYTES);
    }

    private int entries() {
        return (bytes.length - FOOTER_BYTES) / form.entryBytes;
    }

    private long number(int entry, int offset) {
        return numbers(bytes).getLong(entry * form.entryBytes + offset);
    }

    /** Returns the index of the entry for the first stored part at or after {@code part}. */
    private int entry(long part) {
        if (form == Form.FULL) {
            return Math.toIntExact(part);
        }
        int from = 0;
        int to = entries();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (number(middle, 0) < part) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
