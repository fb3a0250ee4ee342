package org.scoutfs.format;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of the attribute {@link #NAME}: which version of a file its offline blocks belong to, after the file has
 * changed elsewhere (spec/filesystem/archive.md#the-version-of-offline-blocks). One line of text. Numbers are unsigned.
 *
 * @param ino of the file, since attributes can be copied to others
 * @param version of the file before its first change with offline blocks
 * @param size of the file at that version
 * @param mtime of the file then
 * @param offlineBlocks how many it had then
 * @param until last version of which this is known
 */
public record OfflineVersion(long ino, long version, long size, Timespec mtime, long offlineBlocks, long until) {
    public static final String NAME = "scoutfs.hide.offline_version";

    private static final Pattern TEXT = Pattern.compile(
            "ino=(\\d+) version=(\\d+) size=(\\d+) mtime=(-?\\d+)\\.(\\d{9}) offline_blocks=(\\d+) until=(\\d+)");

    /**
     * The value for a file whose version is about to rise by one.
     *
     * @param before the value that the file has
     */
    public static OfflineVersion next(long ino, InodeItem item, @Nullable OfflineVersion before) {
        long until = item.dataVersion() + 1;
        return before != null && before.isValid(ino, item.dataVersion(), item.offlineBlocks())
                ? new OfflineVersion(ino, before.version, before.size, before.mtime, before.offlineBlocks, until)
                : new OfflineVersion(ino, item.dataVersion(), item.size(), item.mtime(), item.offlineBlocks(), until);
    }

    /**
     * Whether it is true of a file as it is now. The kernel module leaves the attribute as it is: a change there shows
     * in the version, and a release of the whole file in the number of offline blocks.
     */
    public boolean isValid(long fileIno, long fileVersion, long fileOfflineBlocks) {
        return fileIno == ino
                && Long.compareUnsigned(fileVersion - version, until - version) <= 0
                && Long.compareUnsigned(fileOfflineBlocks, offlineBlocks) <= 0;
    }

    public String text() {
        return String.format(
                Locale.ROOT,
                "ino=%s version=%s size=%s mtime=%d.%09d offline_blocks=%s until=%s",
                Long.toUnsignedString(ino),
                Long.toUnsignedString(version),
                Long.toUnsignedString(size),
                mtime.seconds(),
                mtime.nanos(),
                Long.toUnsignedString(offlineBlocks),
                Long.toUnsignedString(until));
    }

    /** Null if there is no text, or it has another form. */
    public static @Nullable OfflineVersion parse(@Nullable String text) {
        Matcher words = TEXT.matcher(text == null ? "" : text);
        if (!words.matches()) {
            return null;
        }
        try {
            return new OfflineVersion(
                    Long.parseUnsignedLong(words.group(1)),
                    Long.parseUnsignedLong(words.group(2)),
                    Long.parseUnsignedLong(words.group(3)),
                    new Timespec(Long.parseLong(words.group(4)), Integer.parseInt(words.group(5))),
                    Long.parseUnsignedLong(words.group(6)),
                    Long.parseUnsignedLong(words.group(7)));
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
