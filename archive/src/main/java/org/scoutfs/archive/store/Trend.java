package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/**
 * How a store and the data device have filled in the last months: the object {@code upkeep/trend}. Its loss only delays
 * the forecast.
 *
 * @param points one for each day with a report, the oldest first
 */
public record Trend(List<Point> points) {
    public static final Trend NONE = new Trend(List.of());
    public static final int DAYS = 180;

    private static final String NAME = "upkeep/trend";
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);

    /** The growth is that of the last month, and is not known before most of a day has passed. */
    private static final long GROWTH_SECONDS = 31 * DAY;

    private static final long MIN_GROWTH_SECONDS = DAY * 3 / 4;

    /**
     * The figures of one report.
     *
     * @param holdsBytes what the store has of contents, catalog and journal
     * @param recalledBytes what was recalled from all stores since the point before
     */
    public record Point(long seconds, long holdsBytes, long diskBytes, long diskFreeBytes, long recalledBytes) {
        private String text() {
            return seconds + " " + holdsBytes + " " + diskBytes + " " + diskFreeBytes + " " + recalledBytes;
        }

        private static Point parse(String text) {
            long[] n = Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
            return new Point(n[0], n[1], n[2], n[3], n[4]);
        }
    }

    public static Trend read(ObjectStorage storage) throws IOException {
        Fields note = Fields.read(storage, NAME);
        return note == null
                ? NONE
                : new Trend(note.list("day").stream().map(Point::parse).toList());
    }

    public void write(ObjectStorage storage) throws IOException {
        storage.put(
                NAME,
                new Fields()
                        .withList("day", points.stream().map(Point::text).toList())
                        .encode());
    }

    /** Returns this trend with a new point, which replaces those of its day and of a clock that was ahead. */
    public Trend with(Point next) {
        List<Point> kept = new ArrayList<>();
        long recalled = next.recalledBytes;
        for (Point point : points) {
            long days = next.seconds / DAY - point.seconds / DAY;
            recalled += days == 0 ? point.recalledBytes : 0;
            if (days > 0 && days < DAYS) {
                kept.add(point);
            }
        }
        kept.add(new Point(next.seconds, next.holdsBytes, next.diskBytes, next.diskFreeBytes, recalled));
        return new Trend(kept);
    }

    /** Returns null before the first report. */
    public @Nullable Point last() {
        return points.isEmpty() ? null : points.getLast();
    }

    /** Returns by how many bytes a figure has grown each day; null if that is not known yet. */
    public @Nullable Long growth(ToLongFunction<Point> figure) {
        Point last = last();
        Point first = points.stream()
                .filter(point -> last != null && last.seconds - point.seconds <= GROWTH_SECONDS)
                .findFirst()
                .orElse(null);
        if (first == null || last == null || last.seconds - first.seconds < MIN_GROWTH_SECONDS) {
            return null;
        }
        return Math.round((double) (figure.applyAsLong(last) - figure.applyAsLong(first))
                * DAY
                / (double) (last.seconds - first.seconds));
    }

    /** Returns in how many days a figure fills some room; null if it is not known to grow. */
    public @Nullable Long daysUntilFull(ToLongFunction<Point> figure, long roomBytes) {
        Long growth = growth(figure);
        return growth == null || growth <= 0 ? null : roomBytes / growth;
    }

    /** Returns why a store needs more room soon; empty if it does not. */
    public String shortage(ArchiveStore.Space space) {
        Long days = daysUntilFull(Point::holdsBytes, space.roomBytes());
        Point last = last();
        // A tenth of a large file system that the store shares with others may be more than it will ever need.
        boolean isLow = space.roomBytes()
                < Math.min(space.sizeBytes() / 10, Math.max(1L << 30, last == null ? 0 : last.holdsBytes));
        String room = Amounts.bytes(space.roomBytes()) + " are left";
        return days != null && days < 30 ? room + ", which last for " + Counted.of(days, "day") : isLow ? room : "";
    }
}
