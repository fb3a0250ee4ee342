package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The name of an object: {@code INO.VERSION.DIGEST}, two unsigned decimal numbers and 64 hexadecimal digits.
 *
 * @param ino the inode number of the file. A volume may reuse it after a restore or after going back to snapshots.
 * @param version the file's data version when it was copied
 * @param digest the SHA-256 of the object's table, in lower case
 */
public record ObjectName(long ino, long version, String digest) {
    private static final int GROUP_BITS = 10;

    /** Parses {@code INO.VERSION.DIGEST}. Returns null if the text does not have that form. */
    public static @Nullable ObjectName parse(String text) {
        return of(new TextRange(text));
    }

    /** Parses a part of a text, like {@link #parse}. */
    public static @Nullable ObjectName of(TextRange text) {
        TextRange ino = text.before('.');
        TextRange version = text.after(ino).before('.');
        TextRange digest = text.after(version);
        if (!isPlainNumber(ino)
                || !isPlainNumber(version)
                || digest.length() != 2 * Digests.BYTES
                || !digest.consistsOf(Alphabet.HEX)) {
            return null;
        }
        try {
            return new ObjectName(unsigned(ino), unsigned(version), digest.toString());
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Whether a text has only ASCII digits, and no leading zero. */
    private static boolean isPlainNumber(TextRange text) {
        return text.consistsOf(Alphabet.DIGITS) && (text.length() == 1 || !text.startsWith('0'));
    }

    private static long unsigned(TextRange digits) {
        return digits.length() > TextRange.SAFE_DIGITS ? Long.parseUnsignedLong(digits.toString()) : digits.toLong();
    }

    /** Returns the folder below {@code objects} for the group of 1024 inodes that an inode belongs to. */
    static Path folder(long ino) {
        long group = ino >>> GROUP_BITS;
        return Path.of(
                String.format(Locale.ROOT, "%03x", group >>> 12 & 0xfff),
                String.format(Locale.ROOT, "%03x", group & 0xfff));
    }

    /** Returns the prefix that the names of all objects of one data version of a file share. */
    static String prefix(long ino, long version) {
        return Long.toUnsignedString(ino) + "." + Long.toUnsignedString(version) + ".";
    }

    @Override
    public String toString() {
        return prefix(ino, version) + digest;
    }

    /** Whether the given contents produce this name. Only for files of at most {@link PackWriter#FILE_BYTES}. */
    public boolean isOf(MemorySegment contents) {
        return equals(PackWriter.encode(this, contents).name());
    }
}
