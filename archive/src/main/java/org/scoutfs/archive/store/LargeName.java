package org.scoutfs.archive.store;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a storage object that holds a single file, in a store of version 3, 4 or 6:
 * {@code objects/HHH/LLL/INO.VERSION.SIZE.MTIME}. A unique suffix follows, except for a large object in a bucket, so
 * that the upload of a killed agent can be resumed. The name does not identify contents.
 *
 * @param ino the inode number, unsigned
 * @param version the data version, unsigned
 * @param tag the file's size and modification time
 */
public record LargeName(long ino, long version, String tag) {
    /** The prefix of all such names. */
    public static final String PREFIX = "objects/";

    private static final Pattern FORM =
            Pattern.compile(PREFIX + "[0-9a-f]{3}/[0-9a-f]{3}/(\\d{1,20})\\.(\\d{1,20})\\.([0-9a-f.-]+)");

    static LargeName of(FileVersion file) {
        return new LargeName(
                file.ino(),
                file.version(),
                String.format(
                        Locale.ROOT,
                        "%x.%x-%x",
                        file.size(),
                        file.mtime().seconds(),
                        file.mtime().nanos()));
    }

    /** Parses the name of a storage object. Returns null if it does not have this form. */
    public static @Nullable LargeName parse(String text) {
        Matcher m = FORM.matcher(text);
        try {
            return m.matches()
                    ? new LargeName(Long.parseUnsignedLong(m.group(1)), Long.parseUnsignedLong(m.group(2)), m.group(3))
                    : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Returns the folder for the objects of an inode. Each group of 1024 inode numbers shares one folder. */
    public static String folder(long ino) {
        return PREFIX + ObjectName.folder(ino) + "/";
    }

    @Override
    public String toString() {
        return folder(ino) + ObjectName.prefix(ino, version) + tag;
    }
}
