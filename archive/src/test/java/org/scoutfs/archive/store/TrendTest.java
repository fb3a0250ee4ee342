package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrendTest {
    private static final long DAY = 86_400;
    private static final long GIB = 1L << 30;

    private static Trend growing(int days, long bytesADay) {
        Trend trend = Trend.NONE;
        for (int day = 0; day < days; day++) {
            trend = trend.with(new Trend.Point(day * DAY, day * bytesADay, 0, 0, 1));
        }
        return trend;
    }

    @Test
    void keepsOnePointADayForHalfAYear() {
        Trend trend = growing(400, GIB).with(new Trend.Point(399 * DAY + 5, 7, 0, 0, 2));

        assertThat(trend.points()).hasSize(Trend.DAYS).endsWith(new Trend.Point(399 * DAY + 5, 7, 0, 0, 3));
    }

    @Test
    void warnsAMonthBeforeAStoreIsFull() {
        assertThat(growing(1, GIB).growth(Trend.Point::holdsBytes)).isNull();
        assertThat(growing(50, GIB).shortage(new ArchiveStore.Space(100 * GIB, 30 * GIB)))
                .isEmpty();
        assertThat(growing(50, GIB).shortage(new ArchiveStore.Space(100 * GIB, 29 * GIB)))
                .isEqualTo("29 GiB are left, which last for 29 days");
    }

    @Test
    void warnsOfLittleRoomWithoutAnyReport() {
        assertThat(Trend.NONE.shortage(new ArchiveStore.Space(20 * GIB, GIB / 2)))
                .isEqualTo("512 MiB are left");
        assertThat(Trend.NONE.shortage(new ArchiveStore.Space(1000 * GIB, 40 * GIB)))
                .isEmpty();
    }
}
