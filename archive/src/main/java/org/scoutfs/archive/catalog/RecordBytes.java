package org.scoutfs.archive.catalog;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;

/**
 * Encodes the records of one block as bytes that compress well. Inodes have similar bytes at the same offsets, so those
 * bytes are stored next to each other.
 *
 * <pre>
 * number of records, width         numbers of 7 bits a byte, the lowest first; the top bit says that more follow
 * for each record                  kind, inode number less that of the record before, part, length of the value
 * for each i below width           byte i of each value of kind INODE; width is 0 or the length of the shortest
 * for each record                  the rest of its value
 * </pre>
 */
final class RecordBytes {
    private static final List<Kind> KINDS = List.of(Kind.values());

    /** An upper bound for the bytes that an encoded record takes in addition to its value. */
    static final int OVERHEAD = 32;

    private RecordBytes() {}

    static int code(Kind kind) {
        return KINDS.indexOf(kind);
    }

    /** @param inColumns false for a block that is not compressed, and so gains nothing by columns */
    static byte[] encode(List<CatalogRecord> records, boolean inColumns) {
        ByteBuffer numbers = ByteBuffer.allocate((records.size() + 1) * OVERHEAD);
        int width = records.stream()
                .filter(record -> inColumns && record.kind() == Kind.INODE)
                .mapToInt(record -> record.value().length)
                .min()
                .orElse(0);
        putNumber(numbers, records.size());
        putNumber(numbers, width);
        long ino = 0;
        int valueBytes = 0;
        for (CatalogRecord record : records) {
            putNumber(numbers, code(record.kind()));
            putNumber(numbers, record.ino() - ino);
            putNumber(numbers, record.part());
            putNumber(numbers, record.value().length);
            ino = record.ino();
            valueBytes += record.value().length;
        }
        ByteBuffer out = ByteBuffer.allocate(numbers.position() + valueBytes).put(numbers.flip());
        putColumns(out, records, width);
        for (CatalogRecord record : records) {
            int from = record.kind() == Kind.INODE ? width : 0;
            out.put(record.value(), from, record.value().length - from);
        }
        return out.array();
    }

    @SuppressWarnings("ByteBufferBackingArray") // The caller has allocated the buffer.
    private static void putColumns(ByteBuffer out, List<CatalogRecord> records, int width) {
        byte[][] inodes = records.stream()
                .filter(record -> record.kind() == Kind.INODE)
                .map(CatalogRecord::value)
                .toArray(byte[][]::new);
        byte[] bytes = out.array();
        int columns = out.position();
        for (int row = 0; row < inodes.length; row++) {
            for (int i = 0; i < width; i++) {
                bytes[columns + i * inodes.length + row] = inodes[row][i];
            }
        }
        out.position(columns + width * inodes.length);
    }

    private static void putNumber(ByteBuffer out, long number) {
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }

    /**
     * Decodes the records of a block.
     *
     * @throws RuntimeException if the bytes are malformed
     */
    static List<CatalogRecord> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int count = Math.toIntExact(number(in));
        int width = Math.toIntExact(number(in));
        List<CatalogRecord> records = new ArrayList<>(Math.min(count, bytes.length));
        int inodes = 0;
        long ino = 0;
        for (int i = 0; i < count; i++) {
            Kind kind = KINDS.get(Math.toIntExact(number(in)));
            ino += number(in);
            long part = number(in);
            int length = Math.toIntExact(number(in));
            if (length > bytes.length) {
                throw new IllegalArgumentException("a value of " + length + " bytes");
            }
            records.add(new CatalogRecord(ino, kind, part, new byte[length]));
            inodes += kind == Kind.INODE ? 1 : 0;
        }
        int columns = in.position();
        in.position(Math.addExact(columns, Math.multiplyExact(width, inodes)));
        int row = 0;
        for (CatalogRecord record : records) {
            int from = 0;
            if (record.kind() == Kind.INODE) {
                from = width;
                for (int i = 0; i < width; i++) {
                    record.value()[i] = bytes[columns + i * inodes + row];
                }
                row++;
            }
            in.get(record.value(), from, record.value().length - from);
        }
        return records;
    }

    private static long number(ByteBuffer in) {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
