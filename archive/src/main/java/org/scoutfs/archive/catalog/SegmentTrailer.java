package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.scoutfs.format.Le;

/**
 * The end of a segment. Its last 8 bytes are the same in all versions of the format.
 *
 * <pre>
 * off len field, little-endian
 *   0   8 id of the segment
 *   8   8 position of the root block
 *  16   4 length of the root block
 *  20   4 level of the root block
 *  24   4 CRC-32C of what is before
 *  28   7 "scoutfs"
 *  35   1 version: 1
 * </pre>
 */
record SegmentTrailer(long id, long root, int rootLength, int rootLevel) {
    static final int SIZE = 36;
    private static final int VERSION = 1;
    private static final byte[] MAGIC = "scoutfs".getBytes(US_ASCII);
    private static final int CHECKSUM_AT = 24;
    private static final int MAGIC_AT = 28;

    byte[] encode() {
        byte[] bytes = new byte[SIZE];
        MemorySegment all = MemorySegment.ofArray(bytes);
        Le.put64(all, 0, id);
        Le.put64(all, 8, root);
        Le.put32(all, 16, rootLength);
        Le.put32(all, 20, rootLevel);
        Le.put32(all, CHECKSUM_AT, checksum(bytes));
        Le.putBytes(all, MAGIC_AT, MAGIC);
        Le.put8(all, SIZE - 1, VERSION);
        return bytes;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CHECKSUM_AT);
        return (int) crc.getValue();
    }

    /** Returns the format version in a trailer, or 0 if the bytes are not the trailer of a segment. */
    static int version(byte[] bytes) {
        return Arrays.equals(bytes, MAGIC_AT, SIZE - 1, MAGIC, 0, MAGIC.length)
                ? Byte.toUnsignedInt(bytes[SIZE - 1])
                : 0;
    }

    static boolean isKnown(int version) {
        return version == VERSION;
    }

    /** Whether the checksum of a trailer is correct. Only valid for a known format version. */
    static boolean isSound(byte[] bytes) {
        return Le.i32(MemorySegment.ofArray(bytes), CHECKSUM_AT) == checksum(bytes);
    }

    static SegmentTrailer decode(byte[] bytes) {
        MemorySegment all = MemorySegment.ofArray(bytes);
        return new SegmentTrailer(Le.u64(all, 0), Le.u64(all, 8), Le.i32(all, 16), Le.i32(all, 20));
    }
}
