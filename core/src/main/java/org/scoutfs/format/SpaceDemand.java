package org.scoutfs.format;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The mark of the root directory by which one mount or agent asks for room on the data device
 * (docs/dev/archive-store.md#space). Its owner renews it while the demand lasts, and then removes it.
 *
 * @param urgent whether a program has waited for space lately
 * @param bytes how much room is wanted at once
 * @param files the files that programs on that mount are using, of which a release would have to be undone
 */
public record SpaceDemand(boolean urgent, long bytes, List<Use> files) {
    public static final String PREFIX = SpaceOffer.FAMILY + "demand.";
    public static final SpaceDemand NONE = new SpaceDemand(false, 0, List.of());

    /** A demand stays urgent for so long after its last wait, so that agents keep working between two waits. */
    public static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** With so many files the text stays below the 4 KiB that agents read of a mark. */
    public static final int MAX_FILES = 110;

    private static final Pattern TEXT = Pattern.compile("serial=\\d+ urgent=([01]) bytes=(\\d{1,18}).*? files=(\\S*)");
    private static final Pattern USE = Pattern.compile("(\\p{XDigit}{1,16}):(\\p{XDigit}{1,16})");

    /**
     * A file that a program is using.
     *
     * @param position up to which the program has read, or {@link #WRITTEN}
     */
    public record Use(long ino, long position) {
        /** A write needs all of its file online. */
        public static final long WRITTEN = -1;

        public boolean isWritten() {
            return position < 0;
        }
    }

    public SpaceDemand {
        files = List.copyOf(files.subList(0, Math.min(files.size(), MAX_FILES)));
    }

    /** Whether it asks for room. Otherwise it only names files. */
    public boolean asks() {
        return urgent || bytes > 0;
    }

    /** Returns the name of the mark of the mount with this random id. */
    public static String nameOfMount(long rid) {
        return PREFIX + "mount." + HexFormat.of().toHexDigits(rid);
    }

    /** Returns null if the text is not that of a demand. */
    public static @Nullable SpaceDemand parse(String text) {
        Matcher words = TEXT.matcher(text);
        if (!words.matches()) {
            return null;
        }
        List<Use> files = new ArrayList<>();
        for (Matcher use = USE.matcher(words.group(3)); use.find(); ) {
            files.add(new Use(Long.parseUnsignedLong(use.group(1), 16), Long.parseUnsignedLong(use.group(2), 16)));
        }
        return new SpaceDemand(words.group(1).equals("1"), Long.parseLong(words.group(2)), files);
    }

    /** Returns the value of the mark without its serial number; nothing for {@link #NONE}. */
    public String text() {
        if (equals(NONE)) {
            return "";
        }
        return "urgent=" + (urgent ? 1 : 0) + " bytes=" + bytes
                + " files="
                + files.stream()
                        .map(use -> Long.toHexString(use.ino) + ":" + Long.toHexString(use.position))
                        .collect(Collectors.joining(","));
    }
}
