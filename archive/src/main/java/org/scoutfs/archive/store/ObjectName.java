package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final Pattern FORM = Pattern.compile("(0|[1-9]\\d*)\\.(0|[1-9]\\d*)\\.([0-9a-f]{64})");

    /** Parses {@code INO.VERSION.DIGEST}. Returns null if the text does not have that form. */
    public static @Nullable ObjectName parse(String text) {
        Matcher name = FORM.matcher(text);
        try {
            return name.matches()
                    ? new ObjectName(
                            Long.parseUnsignedLong(name.group(1)), Long.parseUnsignedLong(name.group(2)), name.group(3))
                    : null;
        } catch (NumberFormatException e) {
            return null;
        }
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
        return equals(ObjectTable.ofSmall(ino, version, contents).name());
    }
}
