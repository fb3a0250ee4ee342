package org.scoutfs.app.bulk;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * One entry of a tar archive: the block of POSIX.1-1988 with what pax records and GNU's long names say besides.
 *
 * <p>Offsets in the block: name 0 (100 bytes), mode 100, uid 108, gid 116, size 124 (12), mtime 136 (12), checksum 148,
 * type 156, link 157 (100), "ustar" 257, major 329, minor 337, prefix 345 (155).
 *
 * @param path as {@link NameText} has it, as {@code link}
 * @param type as it stands in the block; {@link #SPARSE} for all kinds of sparse files
 */
record TarHeader(String path, char type, String link, FileStat stat, List<Xattr> xattrs) {
    static final int BLOCK = 512;
    static final char HARD_LINK = '1';
    static final char SPARSE = 'S';

    private static final int MAX_EXTRA_BYTES = 16 << 20;
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{0,18})?");
    private static final String XATTR = "SCHILY.xattr.";

    /**
     * Reads the next one.
     *
     * @param global records for all entries from here on. Keys and values are bytes, a character for each
     * @return null at the end of the archive
     */
    static @Nullable TarHeader read(InputStream in, Map<String, String> global) throws IOException {
        Map<String, String> extra = new HashMap<>(global);
        while (true) {
            byte[] block = in.readNBytes(BLOCK);
            if (block.length == 0 || Arrays.equals(block, new byte[block.length])) {
                return null;
            }
            check(block);
            char type = (char) (block[156] & 0xff);
            switch (type) {
                case 'x' -> records(contents(in, block), extra);
                case 'g' -> {
                    records(contents(in, block), global);
                    extra.putAll(global);
                }
                case 'L' -> extra.put("path", upToNul(contents(in, block)));
                case 'K' -> extra.put("linkpath", upToNul(contents(in, block)));
                default -> {
                    return of(block, type, extra);
                }
            }
        }
    }

    private static void check(byte[] block) throws IOException {
        if (block.length < BLOCK) {
            throw new EOFException("the archive ends in the middle of an entry");
        }
        int sum = 0;
        for (int i = 0; i < BLOCK; i++) {
            sum += i >= 148 && i < 156 ? ' ' : block[i] & 0xff;
        }
        if (number(block, 148, 8) != sum) {
            throw new IOException(
                    "this is no tar archive, or it is damaged (compressed ones have to be unpacked first: zcat X |"
                            + " scoutfs copy - DIR)");
        }
    }

    private static String contents(InputStream in, byte[] block) throws IOException {
        long size = number(block, 124, 12);
        if (size < 0 || size > MAX_EXTRA_BYTES) {
            throw new IOException("the archive has an extended header of " + size + " bytes");
        }
        byte[] contents = in.readNBytes((int) size);
        in.skipNBytes(padding(size));
        return new String(contents, StandardCharsets.ISO_8859_1);
    }

    static long padding(long size) {
        return -size & BLOCK - 1;
    }

    /** {@code LENGTH KEY=VALUE\n}, the length that of all of it. */
    private static void records(String all, Map<String, String> into) throws IOException {
        try {
            for (int at = 0; at < all.length(); ) {
                int blank = all.indexOf(' ', at);
                int end = at + Integer.parseInt(all, at, blank, 10);
                int equals = all.indexOf('=', blank);
                into.put(all.substring(blank + 1, equals), all.substring(equals + 1, end - 1));
                at = end;
            }
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IOException("the archive has an extended header that cannot be read", e);
        }
    }

    private static TarHeader of(byte[] block, char type, Map<String, String> extra) throws IOException {
        String path = extra.getOrDefault("path", name(block));
        int kind = switch (type) {
            case '2' -> Modes.S_IFLNK;
            case '3' -> Modes.S_IFCHR;
            case '4' -> Modes.S_IFBLK;
            case '5' -> Modes.S_IFDIR;
            case '6' -> Modes.S_IFIFO;
            default -> path.endsWith("/") ? Modes.S_IFDIR : Modes.S_IFREG;
        };
        long size = Modes.isRegular(kind) && type != HARD_LINK ? value(extra, "size", number(block, 124, 12)) : 0;
        if (size < 0) {
            throw new IOException("the archive has an entry of " + size + " bytes");
        }
        int mode = kind | (int) number(block, 100, 8) & Modes.PERMISSIONS;
        int uid = (int) value(extra, "uid", number(block, 108, 8));
        int gid = (int) value(extra, "gid", number(block, 116, 8));
        int rdev = (int) (number(block, 329, 8) << 20 | number(block, 337, 8));
        Timespec mtime = time(extra.get("mtime"), new Timespec(number(block, 136, 12), 0));
        Timespec atime = time(extra.get("atime"), mtime);
        FileStat stat = new FileStat(mode, uid, gid, rdev, atime, mtime, 1, size, 0, 0, 0, 0);
        List<Xattr> xattrs = extra.entrySet().stream()
                .filter(record -> record.getKey().startsWith(XATTR))
                .map(record -> new Xattr(bytes(record.getKey().substring(XATTR.length())), bytes(record.getValue())))
                .toList();
        boolean sparse = extra.keySet().stream().anyMatch(key -> key.startsWith("GNU.sparse."));
        String link = NameText.decode(bytes(extra.getOrDefault("linkpath", text(block, 157, 100))));
        return new TarHeader(NameText.decode(bytes(path)), sparse ? SPARSE : type, link, stat, KeptXattrs.of(xattrs));
    }

    private static String name(byte[] block) {
        // GNU's own form has other things in place of the prefix
        String prefix = text(block, 257, 8).equals("ustar") ? text(block, 345, 155) : "";
        return prefix.isEmpty() ? text(block, 0, 100) : prefix + "/" + text(block, 0, 100);
    }

    private static String text(byte[] block, int at, int most) {
        return upToNul(new String(block, at, most, StandardCharsets.ISO_8859_1));
    }

    private static String upToNul(String text) {
        int end = text.indexOf('\0');
        return end < 0 ? text : text.substring(0, end);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Octal digits, or if the highest bit is set the number itself, most significant byte first. */
    private static long number(byte[] block, int at, int length) {
        if ((block[at] & 0x80) != 0) {
            byte[] bytes = Arrays.copyOfRange(block, at, at + length);
            bytes[0] = (byte) ((bytes[0] & 0x40) != 0 ? -1 : 0);
            return new BigInteger(bytes).longValue();
        }
        long value = 0;
        for (int i = at; i < at + length; i++) {
            if (block[i] >= '0' && block[i] <= '7') {
                value = value << 3 | block[i] - '0';
            }
        }
        return value;
    }

    private static long value(Map<String, String> extra, String key, long otherwise) throws IOException {
        String text = extra.get(key);
        return text == null ? otherwise : decimal(text).longValue();
    }

    private static Timespec time(@Nullable String text, Timespec otherwise) throws IOException {
        if (text == null) {
            return otherwise;
        }
        BigDecimal time = decimal(text);
        long seconds = time.setScale(0, RoundingMode.FLOOR).longValue();
        int nanos = time.subtract(BigDecimal.valueOf(seconds)).movePointRight(9).intValue();
        return new Timespec(seconds, nanos);
    }

    private static BigDecimal decimal(String text) throws IOException {
        if (!DECIMAL.matcher(text).matches()) {
            throw new IOException("the archive has '" + text + "' in place of a number");
        }
        return new BigDecimal(text);
    }
}
