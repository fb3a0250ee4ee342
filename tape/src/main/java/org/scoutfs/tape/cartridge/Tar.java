package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.WallTime;

/**
 * Builds and parses tar headers in the pax format. Strings have one character for each byte. Only keywords that GNU tar
 * knows are used, because it warns about others.
 *
 * <pre>off len field      off len field      off len field
 *   0 100 name       116   8 gid        148   8 checksum
 * 100   8 mode       124  12 size       156   1 type
 * 108   8 uid        136  12 mtime      257   8 "ustar\0" "00"</pre>
 */
final class Tar {
    static final int RECORD = 512;
    static final int END_BYTES = 2 * RECORD;

    private static final int NAME_BYTES = 100;
    private static final int SIZE = 124;
    private static final int CHECKSUM = 148;

    private Tar() {}

    static int padding(long bytes) {
        return (int) (-bytes & (RECORD - 1));
    }

    /**
     * Returns a complete member with one of ScoutFS's own texts, using a single tar header. Only root may read the
     * extracted file, because an index lists all paths.
     */
    static byte[] textMember(String name, String text, WallTime time) {
        return withText(header(name, '0', 0600, 0, 0, text.length(), time), text);
    }

    /** Returns the length of the text if a {@link #textMember} of this name begins at {@code at}, otherwise -1. */
    static long textBytes(MemorySegment block, long at, String name) {
        if (block.byteSize() - at < RECORD) {
            return -1;
        }
        for (int i = 0; i <= name.length(); i++) {
            if (block.get(ValueLayout.JAVA_BYTE, at + i) != (i < name.length() ? name.charAt(i) : 0)) {
                return -1;
            }
        }
        byte[] header = block.asSlice(at, RECORD).toArray(ValueLayout.JAVA_BYTE);
        return number(header, CHECKSUM, 6) == checksum(header) ? number(header, SIZE, 11) : -1;
    }

    /** Returns the text if the block begins with a {@link #textMember} of this name, otherwise null. */
    static @Nullable String firstText(MemorySegment block, String name) {
        long bytes = textBytes(block, 0, name);
        if (bytes < 0 || bytes > block.byteSize() - RECORD) {
            return null;
        }
        return new String(block.asSlice(RECORD, bytes).toArray(ValueLayout.JAVA_BYTE), ISO_8859_1);
    }

    /** Returns the tar headers that precede the parts of a piece. A piece with holes uses GNU's sparse format 1.0. */
    static byte[] headers(Piece piece) {
        SourceFile file = piece.file();
        String name = piece.name();
        StringBuilder records = new StringBuilder();
        String map = "";
        if (piece.storedBytes() < piece.to() - piece.from()) {
            record(records, "GNU.sparse.major", "1");
            record(records, "GNU.sparse.minor", "0");
            record(records, "GNU.sparse.name", name);
            record(records, "GNU.sparse.realsize", Long.toString(piece.to() - piece.from()));
            map = sparseMap(piece);
            name = "GNUSparseFile.0/" + Long.toUnsignedString(file.inode()) + "." + piece.number();
        } else {
            record(records, "path", name);
        }
        record(records, "uid", Integer.toUnsignedString(file.uid()));
        record(records, "gid", Integer.toUnsignedString(file.gid()));
        record(records, "mtime", decimal(file.mtime()));
        record(records, "atime", decimal(file.atime()));
        record(
                records,
                "comment",
                "inode=" + Long.toUnsignedString(file.inode()) + " data_version="
                        + Long.toUnsignedString(file.dataVersion()));
        long size = map.length() + padding(map.length()) + piece.storedBytes();
        ByteArrayOutputStream all = new ByteArrayOutputStream(3 * RECORD);
        all.writeBytes(
                withText(header("PaxHeader", 'x', 0600, 0, 0, records.length(), file.mtime()), records.toString()));
        all.writeBytes(withText(header(name, '0', file.mode(), file.uid(), file.gid(), size, file.mtime()), map));
        return all.toByteArray();
    }

    /**
     * Returns the sparse map of a piece: one extent for each part, and an empty extent at the end, from which tar takes
     * the size.
     */
    private static String sparseMap(Piece piece) {
        StringBuilder map = new StringBuilder().append(piece.parts().size() + 1).append('\n');
        for (long part : piece.parts()) {
            map.append(part * piece.partBytes() - piece.from()).append('\n');
            map.append(piece.bytesOf(part)).append('\n');
        }
        return map.append(piece.to() - piece.from()).append("\n0\n").toString();
    }

    private static String decimal(WallTime time) {
        return time.seconds() >= 0
                ? Line.ofTime(time)
                : BigDecimal.valueOf(time.nanos(), 9)
                        .add(BigDecimal.valueOf(time.seconds()))
                        .toPlainString();
    }

    /** Appends a pax record. The length at its start includes the digits of that length. */
    private static void record(StringBuilder records, String key, String value) {
        int rest = key.length() + value.length() + 3;
        int length = rest + digits(rest + digits(rest));
        records.append(length).append(' ').append(key).append('=').append(value).append('\n');
    }

    private static int digits(int number) {
        return Integer.toString(number).length();
    }

    private static byte[] withText(byte[] header, String text) {
        byte[] all = Arrays.copyOf(header, RECORD + text.length() + padding(text.length()));
        put(all, RECORD, text);
        return all;
    }

    private static byte[] header(String name, char type, int mode, int uid, int gid, long size, WallTime mtime) {
        byte[] header = new byte[RECORD];
        // A long name is replaced, not truncated: a name such as "..x" could otherwise become "..".
        put(header, 0, name.length() <= NAME_BYTES ? name : "LongName");
        putOctal(header, 100, 7, mode);
        putOctal(header, 108, 7, Integer.toUnsignedLong(uid));
        putOctal(header, 116, 7, Integer.toUnsignedLong(gid));
        putOctal(header, SIZE, 11, size);
        putOctal(header, 136, 11, mtime.seconds());
        header[156] = (byte) type;
        put(header, 257, "ustar");
        put(header, 263, "00");
        putOctal(header, CHECKSUM, 6, checksum(header));
        header[CHECKSUM + 7] = ' ';
        return header;
    }

    private static int checksum(byte[] header) {
        int sum = 8 * ' ';
        for (byte b : header) {
            sum += b & 0xff;
        }
        for (int i = CHECKSUM; i < CHECKSUM + 8; i++) {
            sum -= header[i] & 0xff;
        }
        return sum;
    }

    private static void put(byte[] into, int at, String text) {
        System.arraycopy(text.getBytes(ISO_8859_1), 0, into, at, text.length());
    }

    /** Writes an octal field. A value that does not fit is clamped; a pax record holds the real value. */
    private static void putOctal(byte[] into, int at, int digits, long value) {
        long left = Math.clamp(value, 0, (1L << 3 * digits) - 1);
        for (int i = digits - 1; i >= 0; i--) {
            into[at + i] = (byte) ('0' + (left & 7));
            left >>= 3;
        }
    }

    private static long number(byte[] header, int at, int digits) {
        long value = 0;
        for (int i = at; i < at + digits; i++) {
            if (header[i] < '0' || header[i] > '7') {
                return -1;
            }
            value = value * 8 + header[i] - '0';
        }
        return value;
    }
}
