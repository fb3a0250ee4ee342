package org.scoutfs.archive.catalog;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.format.Le;

/**
 * A block of a segment: compressed records with a checksum. The checksum also covers which segment it belongs to and
 * where in it, so that a block that was read from elsewhere counts as damaged.
 *
 * <pre>
 * off len field, little-endian
 *   0   4 CRC-32C of the segment's id, the block's position, and all that follows here
 *   4   4 length of the body
 *   8   4 length of the body when unpacked; the same: it is not compressed
 *  12   1 level: 0 has records, others say where the blocks of the level below are
 *  13     body: {@link RecordBytes}, by deflate with zlib's header
 * </pre>
 */
final class PackedBlock {
    static final int HEADER = 13;
    private static final int LENGTH = 4;
    private static final int UNPACKED = 8;
    private static final int LEVEL = 12;

    /** A block is damaged. The message says how, as words that follow "its block at N". */
    static final class DamagedBlockException extends Exception {
        private static final long serialVersionUID = 1L;

        DamagedBlockException(String message) {
            super(message, null, false, false);
        }
    }

    private PackedBlock() {}

    /**
     * Encodes records as a block that still needs its {@linkplain #seal checksum}.
     *
     * @param effort the compression level of {@link Deflater}; 0 does not compress
     */
    static byte[] pack(List<CatalogRecord> records, int level, int effort) {
        byte[] unpacked = RecordBytes.encode(records, effort != 0);
        byte[] block = new byte[HEADER + unpacked.length];
        int length = effort == 0 ? 0 : deflate(unpacked, block, effort);
        if (length == 0) {
            length = unpacked.length;
            System.arraycopy(unpacked, 0, block, HEADER, length);
        }
        block = Arrays.copyOf(block, HEADER + length);
        MemorySegment header = MemorySegment.ofArray(block);
        Le.put32(header, LENGTH, length);
        Le.put32(header, UNPACKED, unpacked.length);
        Le.put8(header, LEVEL, level);
        return block;
    }

    /** Gives a block the checksum for its place. */
    static void seal(byte[] block, long segment, long position) {
        Le.put32(MemorySegment.ofArray(block), 0, checksum(ByteBuffer.wrap(block), segment, position));
    }

    /** Compresses the body of a block. Returns its new length, or 0 if compression would not make it shorter. */
    private static int deflate(byte[] from, byte[] to, int effort) {
        Deflater deflater = new Deflater(effort);
        try {
            deflater.setInput(from);
            deflater.finish();
            int length = deflater.deflate(to, HEADER, from.length - 1);
            return deflater.finished() ? length : 0;
        } finally {
            deflater.end();
        }
    }

    private static int checksum(ByteBuffer block, long segment, long position) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(segment)
                .putLong(position)
                .flip());
        crc.update(block.slice(LENGTH, block.limit() - LENGTH));
        return (int) crc.getValue();
    }

    /**
     * Returns the length of a block according to its header, which may be damaged. The buffer needs only the header.
     */
    static long length(ByteBuffer block) {
        return HEADER + Le.u32(MemorySegment.ofBuffer(block), LENGTH);
    }

    /** Returns the level of a block. Call it only after {@link #unpack} has verified the block. */
    static int level(ByteBuffer block) {
        return Le.u8(MemorySegment.ofBuffer(block), LEVEL);
    }

    /**
     * Verifies a block and decodes its records.
     *
     * @param block holds the block between its position and its limit
     */
    static List<CatalogRecord> unpack(ByteBuffer block, long segment, long position) throws DamagedBlockException {
        ByteBuffer all = block.slice();
        MemorySegment header = MemorySegment.ofBuffer(all);
        if (all.limit() < HEADER
                || length(all) != all.limit()
                || Le.i32(header, 0) != checksum(all, segment, position)) {
            throw new DamagedBlockException("has a wrong checksum");
        }
        byte[] body = new byte[all.limit() - HEADER];
        all.get(HEADER, body);
        int unpacked = Le.i32(header, UNPACKED);
        try {
            return RecordBytes.decode(unpacked == body.length ? body : inflate(body, unpacked));
        } catch (DataFormatException | RuntimeException e) {
            throw new DamagedBlockException("cannot be unpacked: " + e);
        }
    }

    private static byte[] inflate(byte[] from, int length) throws DataFormatException {
        byte[] to = new byte[length];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(from);
            int count = inflater.inflate(to);
            if (count != length || !inflater.finished() && inflater.inflate(new byte[1]) != 0) {
                throw new DataFormatException(count + " bytes instead of " + length);
            }
            return to;
        } finally {
            inflater.end();
        }
    }
}
