package org.scoutfs.archive.catalog;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One moment for which the catalog has all names and inodes. All values are in the name of the state's object, so
 * listing the objects lists the states.
 *
 * @param unixSeconds the time of the moment, by a clock that may have been wrong
 * @param number one more than that of the previous state of its history
 * @param seq the last of the volume's changes that the state includes; unsigned
 * @param id distinguishes states that two agents published at the same time
 * @param thinned whether only the inodes in its first segment have their contents. Only a migration adds such states
 * @param storedSeconds when a migrated state was first written, by the clock of its store; else 0
 */
public record CatalogState(
        HistoryId history, long unixSeconds, int number, long seq, long id, boolean thinned, long storedSeconds)
        implements Comparable<CatalogState> {
    /** Orders states by the moment that they describe, newest first. */
    public static final Comparator<CatalogState> NEWEST_FIRST = Comparator.comparingLong(CatalogState::unixSeconds)
            .thenComparingLong(CatalogState::seq)
            .reversed();

    public static final String FOLDER = Catalog.FOLDER + "histories/";

    private static final String THINNED = ".thinned";
    private static final Pattern NAME = Pattern.compile(
            FOLDER
                    + "([0-9a-f]{16}-[0-9a-f]{16})/(\\d{12})-([0-9a-f]{8})-([0-9a-f]{16})-([0-9a-f]{16})(?:-(\\d{1,12}))?(\\.thinned)?");

    /** Creates a state as an agent writes it. */
    public CatalogState(HistoryId history, long unixSeconds, int number, long seq, long id) {
        this(history, unixSeconds, number, seq, id, false, 0);
    }

    /** Parses the name of a state's object. Returns null if it is not such a name. */
    public static @Nullable CatalogState parse(String name) {
        Matcher m = NAME.matcher(name);
        return m.matches()
                ? new CatalogState(
                        HistoryId.parse(m.group(1)),
                        Long.parseLong(m.group(2)),
                        HexFormat.fromHexDigits(m.group(3)),
                        HexFormat.fromHexDigitsToLong(m.group(4)),
                        HexFormat.fromHexDigitsToLong(m.group(5)),
                        m.group(7) != null,
                        m.group(6) == null ? 0 : Long.parseLong(m.group(6)))
                : null;
    }

    public String name() {
        HexFormat hex = HexFormat.of();
        return FOLDER + history + String.format(Locale.ROOT, "/%012d-", unixSeconds) + hex.toHexDigits(number) + "-"
                + hex.toHexDigits(seq) + "-" + hex.toHexDigits(id) + (storedSeconds == 0 ? "" : "-" + storedSeconds)
                + (thinned ? THINNED : "");
    }

    /** Returns whether this state was written after another one, by their numbers. */
    public boolean follows(CatalogState other) {
        return history.equals(other.history) ? number > other.number : history.follows(other.history);
    }

    @Override
    public int compareTo(CatalogState other) {
        if (!history.equals(other.history)) {
            return history.compareTo(other.history);
        }
        return number != other.number ? Integer.compare(number, other.number) : name().compareTo(other.name());
    }
}
