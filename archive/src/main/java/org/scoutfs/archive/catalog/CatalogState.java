package org.scoutfs.archive.catalog;

import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
 * @param storedSeconds when a migrated or purged state was first written, by the clock of its store; else 0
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

    /** How often a state can be purged. The random ids of two other states are almost never this close. */
    private static final int MAX_PURGES = 1 << 16;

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

    /**
     * Returns the state that a purge writes in place of this one.
     *
     * @param seconds the Unix time at which the first store got this state, so that it expires as it would have
     */
    public CatalogState purged(long seconds) {
        return new CatalogState(history, unixSeconds, number, seq, id + 1, thinned, Math.max(1, seconds));
    }

    /** Returns whether one or more purges have written this state in place of another. */
    public boolean replaces(@Nullable CatalogState other) {
        return other != null
                && storedSeconds != 0
                && number == other.number
                && history.equals(other.history)
                && seq == other.seq
                && id - other.id > 0
                && id - other.id < MAX_PURGES;
    }

    /** Returns those of some states that none of the others {@linkplain #replaces replaces}, oldest first. */
    public static List<CatalogState> current(Collection<CatalogState> states) {
        Map<Integer, List<CatalogState>> purged = states.stream()
                .filter(state -> state.storedSeconds != 0)
                .collect(Collectors.groupingBy(CatalogState::number));
        return states.stream()
                .filter(state ->
                        purged.getOrDefault(state.number, List.of()).stream().noneMatch(one -> one.replaces(state)))
                .sorted()
                .toList();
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
