package org.scoutfs.app.status;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.store.Trend.Point;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/** Draws the last months of a volume's data device, stores and recalls, with the same in words. */
final class TrendCharts {
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);
    private static final int HEIGHT = 36;

    /** How far a line is continued into the future. */
    private static final int FORECAST_DAYS = 30;

    private final Html page;
    private final long now;
    private final long firstSeconds;

    private TrendCharts(Html page, long now, long firstSeconds) {
        this.page = page;
        this.now = now;
        this.firstSeconds = firstSeconds;
    }

    /** Draws nothing before the first report. */
    static void draw(Html page, ArchiveFigures archive, long now) {
        Trend longest = archive.stores().stream()
                .map(StoreFacts::trend)
                .max(Comparator.comparingInt(trend -> trend.points().size()))
                .orElse(Trend.NONE);
        Point last = longest.last();
        if (last == null) {
            return;
        }
        TrendCharts charts = new TrendCharts(
                page,
                now,
                Math.min(now - FORECAST_DAYS * DAY, longest.points().getFirst().seconds()));
        page.add("<div class=\"tiles\">");
        charts.filling("Disk", longest, Point::diskBytes, last.diskFreeBytes());
        for (StoreFacts store : archive.stores()) {
            charts.filling(
                    "Store " + store.name(),
                    store.trend(),
                    Point::holdsBytes,
                    store.space().map(ArchiveStore.Space::roomBytes).orNull());
        }
        charts.recalls(longest);
        page.add("</div>");
    }

    private void filling(String heading, Trend trend, ToLongFunction<Point> figure, @Nullable Long room) {
        Point last = trend.last();
        if (last == null) {
            return;
        }
        long bytes = figure.applyAsLong(last);
        Long growth = trend.growth(figure);
        Long days = room == null ? null : trend.daysUntilFull(figure, room);
        // The forecast ends where the place is full.
        long ahead = Math.min(FORECAST_DAYS, days == null ? FORECAST_DAYS : days);
        double then = Math.max(0, bytes + (growth == null ? 0 : (double) growth * (double) ahead));
        double top = Math.max(
                then, (double) trend.points().stream().mapToLong(figure).max().orElse(0));
        begin(heading, bytes, "held");
        StringBuilder line = new StringBuilder();
        trend.points()
                .forEach(
                        point -> line.append('L').append(at(point.seconds(), (double) figure.applyAsLong(point), top)));
        page.add(
                "<path class=\"area\" d=\"M{}{}L{}Z\"/>",
                at(trend.points().getFirst().seconds(), 0, top),
                line,
                at(last.seconds(), 0, top));
        path("line", line.substring(1));
        if (growth != null) {
            path(
                    "line forecast",
                    at(last.seconds(), (double) bytes, top) + "L" + at(last.seconds() + ahead * DAY, then, top));
        }
        end(
                growth == null
                        ? "the growth is known from the second report on"
                        : (growth < 0 ? "shrinks by " : "grows by ") + Html.amount(Amounts.bytes(Math.abs(growth)))
                                + " a day"
                                + (days == null ? "" : "; full in about " + Html.amount(Counted.of(days, "day"))));
    }

    private void recalls(Trend trend) {
        List<Point> points = trend.points();
        double top =
                (double) points.stream().mapToLong(Point::recalledBytes).max().orElse(0);
        long month = points.stream()
                .filter(point -> now - point.seconds() < 30 * DAY)
                .mapToLong(Point::recalledBytes)
                .sum();
        begin("Recalls", month, "in 30 days");
        for (Point point : points) {
            path("line", at(point.seconds(), 0, top) + "L" + at(point.seconds(), (double) point.recalledBytes(), top));
        }
        end("up to " + Html.amount(Amounts.bytes(top)) + " between two reports");
    }

    private void begin(String heading, long bytes, String words) {
        page.add(
                "<div class=\"tile\"><h3><bdi>{}</bdi></h3><p><strong>{}</strong> {}</p>",
                heading,
                Html.amount(Amounts.bytes(bytes)),
                words);
        long days = (now - firstSeconds) / DAY + FORECAST_DAYS + 1;
        page.add("<svg aria-hidden=\"true\" viewBox=\"0 0 {} {}\" preserveAspectRatio=\"none\">", days, HEIGHT);
        page.add("<rect class=\"all\" y=\"{}\" width=\"{}\" height=\"1\"/>", HEIGHT - 1, days);
    }

    private void path(String style, String points) {
        page.add("<path class=\"{}\" vector-effect=\"non-scaling-stroke\" d=\"M{}\"/>", style, points);
    }

    private void end(String words) {
        page.add("</svg><p class=\"small\">the last {} days; {}</p></div>", (now - firstSeconds) / DAY, words);
    }

    private String at(long seconds, double bytes, double top) {
        return String.format(
                Locale.ROOT,
                "%.1f %.1f",
                (double) (seconds - firstSeconds) / DAY,
                HEIGHT - 1 - bytes / Math.max(1, top) * (HEIGHT - 2));
    }
}
