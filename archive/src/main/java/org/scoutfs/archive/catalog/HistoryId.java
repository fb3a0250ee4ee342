package org.scoutfs.archive.catalog;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;

/**
 * Names a history: a row of states in which an inode number always means the same file.
 *
 * @param number a later history has a higher number
 * @param store 0, unless the history is that of one store, from the time when each had its own catalog. Such a history
 *     gets no more states, and only that store and its heirs have to have the contents that it names
 */
public record HistoryId(long number, long store) implements Comparable<HistoryId> {
    private static final int RANDOM_BITS = 16;

    /** Returns the id for a new history. The time puts it after those in stores that are away. */
    public static HistoryId after(@Nullable HistoryId last, Host host) {
        long step = Math.max(
                last == null ? 0 : (last.number >>> RANDOM_BITS) + 1,
                host.clock().wallTime().seconds());
        return new HistoryId(step << RANDOM_BITS | host.random().nextLong() >>> (Long.SIZE - RANDOM_BITS), 0);
    }

    /** Parses what {@link #toString} has returned. */
    public static HistoryId parse(String text) {
        return new HistoryId(HexFormat.fromHexDigitsToLong(text, 0, 16), HexFormat.fromHexDigitsToLong(text, 17, 33));
    }

    /** Returns whether this history began when another one had ended. The stores wrote their own ones side by side. */
    public boolean follows(HistoryId other) {
        return compareTo(other) > 0 && (store == 0 || store == other.store);
    }

    @Override
    public int compareTo(HistoryId other) {
        return number != other.number ? Long.compare(number, other.number) : Long.compareUnsigned(store, other.store);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(number) + "-" + HexFormat.of().toHexDigits(store);
    }
}
