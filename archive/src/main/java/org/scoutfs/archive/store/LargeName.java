package org.scoutfs.archive.store;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of the object that a file has for itself in a store of version 3, 4 or 6:
 * {@code objects/HHH/LLL/INO.VERSION.SIZE.MTIME}. An upload goes on under it where a killed agent ended. It does not
 * identify contents: if an object of the name exists, the next one gets a suffix.
 *
 * @param ino unsigned
 * @param version unsigned
 * @param tag size and time of modification
 */
public record LargeName(long ino, long version, String tag) {
    /** How all of them begin. */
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

    /** Null if it is none. */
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

    /** The part of all names that the files of a group of inodes share. */
    static String folder(long ino) {
        return PREFIX + ObjectName.folder(ino) + "/";
    }

    @Override
    public String toString() {
        return folder(ino) + ObjectName.prefix(ino, version) + tag;
    }
}
