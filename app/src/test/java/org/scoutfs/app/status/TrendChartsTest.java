package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Trend;

/** The plots of the status page. */
class TrendChartsTest {
    private static final long DAY = 86_400;
    private static final long GIB = 1L << 30;

    private static String drawn(Trend trend) {
        ArchiveProgress progress = new ArchiveProgress(
                1,
                7,
                ArchiveProgress.Agent.RUNNING,
                Map.of(),
                new ArchiveProgress.Reports(0, List.of(), List.of()),
                null,
                PruneState.NONE,
                false,
                new ArchiveStore.Space(100 * GIB, 20 * GIB),
                trend);
        StoreFacts store =
                new StoreFacts("/<cold>", progress, new ArchiveBacklog(7, 0, 0, DiskOnly.of(0), 0, false, false), null);
        Html page = new Html();
        TrendCharts.draw(
                page, new ArchiveFigures(new DiskState(7, 0, null, null, new TreeSet<>()), List.of(store)), 40 * DAY);
        return page.toString().replace('\u00a0', ' ');
    }

    @Test
    void theForecastEndsWhereTheStoreIsFull() {
        Trend trend = Trend.NONE;
        for (int day = 0; day <= 40; day++) {
            trend = trend.with(new Trend.Point(day * DAY, 2 * day * GIB, GIB, GIB, GIB));
        }

        assertThat(drawn(trend))
                .contains(
                        "Store /&lt;cold&gt;",
                        "d=\"M40.0 7.8L50.0 1.0\"",
                        "full in about 10 days",
                        "30 GiB</strong> in 30 days");
    }

    @Test
    void nothingIsForecastFromOneReport() {
        assertThat(drawn(Trend.NONE)).isEmpty();
        assertThat(drawn(Trend.NONE.with(new Trend.Point(40 * DAY, GIB, GIB, GIB, 0))))
                .contains("known from the second report on")
                .doesNotContain("forecast", "NaN");
    }
}
