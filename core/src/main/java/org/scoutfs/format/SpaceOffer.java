package org.scoutfs.format;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The mark of the root directory by which an archive agent with watermarks offers to make room on the data device
 * (docs/dev/archive-store.md#space). While it is there, writers on all mounts wait for space instead of failing.
 *
 * @param timeoutSeconds how long writers wait while {@code progress} stays the same; 0 if they do not wait
 * @param serial rises with each change, so that no text comes twice
 * @param progress rises every few seconds while there is demand and some agent is making room
 * @param active whether there is demand; mounts then name the files that their programs are using
 * @param obstacle why no room can be made, as a phrase for people; empty while it can be
 */
public record SpaceOffer(long timeoutSeconds, long serial, long progress, boolean active, String obstacle) {
    /** How the names of all marks about space begin. */
    public static final String FAMILY = Marks.PLAIN + "space.";

    public static final String NAME = FAMILY + "offer";

    private static final int MAX_OBSTACLE_CHARS = 800;

    /** Further words before the obstacle are skipped. */
    private static final Pattern TEXT = Pattern.compile(
            "timeout=(\\d{1,18}) serial=(\\d{1,18}) progress=(\\d{1,18}) active=([01]).*? obstacle=(.*)",
            Pattern.DOTALL);

    public SpaceOffer {
        obstacle = asObstacle(obstacle);
    }

    /** Returns a text as an offer has it: on one line, and not too long. */
    public static String asObstacle(String text) {
        return text.substring(0, Math.min(text.length(), MAX_OBSTACLE_CHARS)).replaceAll("\\p{Cntrl}", " ");
    }

    /** Returns null if there is no mark, or if its text is not that of an offer. */
    public static @Nullable SpaceOffer parse(@Nullable String text) {
        Matcher words = TEXT.matcher(text == null ? "" : text);
        return words.matches()
                ? new SpaceOffer(
                        Long.parseLong(words.group(1)),
                        Long.parseLong(words.group(2)),
                        Long.parseLong(words.group(3)),
                        words.group(4).equals("1"),
                        words.group(5))
                : null;
    }

    public String text() {
        return "timeout=" + timeoutSeconds + " serial=" + serial + " progress=" + progress + " active="
                + (active ? 1 : 0) + " obstacle=" + obstacle;
    }

    /**
     * Returns the part of a data device that waiting writers leave free on each mount: a fiftieth, from 2 to 128 MiB.
     * Recalls need it, and so does the write-back of mapped pages, which cannot wait.
     */
    public static long reserveBytes(long totalBytes) {
        return Math.min(totalBytes / 8, Math.clamp(totalBytes / 50, 2L << 20, 128L << 20));
    }
}
