package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.status.History.Flow;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;

class HistoryTest {
    private static final long SECOND = 1_000_000_000;
    private static final int LAST = History.STEPS - 1;

    private final History history = new History();

    private static MountFacts mount(String ident, long lookups, long blocks) {
        return new MountFacts(
                ident,
                new MountFiles(Map.of("rid", "1")),
                Map.of("fuse_op_lookup", lookups, "fuse_op_read", 2 * lookups, "data_write_blocks", blocks),
                Map.of());
    }

    private List<Double> rates(Flow flow, long seconds) {
        List<Double> rates = history.rates(seconds * SECOND).get(flow);
        assertThat(rates).hasSize(History.STEPS);
        return rates;
    }

    @Test
    void countsWhatWasDoneBetweenLooks() {
        history.add(1000 * SECOND, List.of(mount("a", 100, 0)));
        assertThat(rates(Flow.OPERATIONS, 1000)).containsOnly(Double.NaN);
        history.add(1005 * SECOND, List.of(mount("a", 200, 10), mount("b", 1_000_000, 5)));
        history.add(1010 * SECOND, List.of(mount("a", 300, 20), mount("b", 1_000_100, 5)));

        // steps begin at 990 and at 1020
        assertThat(rates(Flow.OPERATIONS, 1010).get(LAST)).isEqualTo(3 * 300 / 10.0);
        assertThat(rates(Flow.WRITTEN, 1020).get(LAST - 1)).isEqualTo(20 * 4096 / 10.0);
        assertThat(rates(Flow.WRITTEN, 1020).get(LAST)).isNaN();
        assertThat(rates(Flow.READ, 1010).get(LAST)).isZero();
    }

    @Test
    void mountThatBeginsAnewAndGapsInventNothing() {
        history.add(1000 * SECOND, List.of(mount("a", 100, 0)));
        history.add(1005 * SECOND, List.of(mount("a", 10, 0)));
        assertThat(rates(Flow.OPERATIONS, 1005).get(LAST)).isZero();
        history.add(1500 * SECOND, List.of(mount("a", 1_000_000, 0)));
        assertThat(rates(Flow.OPERATIONS, 1500).get(LAST)).isNaN();
    }

    @Test
    void hourIsAllThatIsKept() {
        for (long second = 0; second < 10_000; second += 5) {
            history.add(second * SECOND, List.of(mount("a", second, 0)));
        }
        assertThat(rates(Flow.OPERATIONS, 9_995)).allMatch(rate -> rate == 3.0);
        assertThat(rates(Flow.OPERATIONS, 20_000)).containsOnly(Double.NaN);
        assertThat(history.isOver(9_995 * SECOND)).isFalse();
        assertThat(history.isOver(20_000 * SECOND)).isTrue();
    }
}
