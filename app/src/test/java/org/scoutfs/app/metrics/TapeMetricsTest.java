package org.scoutfs.app.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.tape.TapeStoreStatusTest;
import org.scoutfs.archive.tape.TapeProgress;

class TapeMetricsTest {
    private static List<String> lines(TapeProgress tape) {
        Samples samples = new Samples();
        TapeMetrics.add(tape, Labels.NONE, samples);
        return Stream.of(Metric.values())
                .flatMap(metric -> samples.of(metric).stream()
                        .map(sample ->
                                metric.sampleName() + "{" + sample.labels().text() + "} " + sample.value()))
                .toList();
    }

    @Test
    void barcodesAndFlagsAreLabels() {
        assertThat(lines(new TapeProgress(TapeStoreStatusTest.TROUBLED, 1, "")))
                .contains(
                        "scoutfs_tape_cartridge_wanted{barcode=\"A2\"} 1",
                        "scoutfs_tape_alert{device=\"D2\",flag=\"30\"} 1",
                        "scoutfs_tape_drive_errors_total{device=\"D2\"} 4",
                        "scoutfs_tape_drive_needs_cleaning{device=\"D1\"} 1",
                        "scoutfs_tape_failures{} 1",
                        "scoutfs_tape_cartridges_suspect{} 1",
                        "scoutfs_tape_cartridges_lost{} 2",
                        "scoutfs_tape_cartridges_free{} 0")
                .noneMatch(line -> line.contains("flag=\"20\""));
    }

    @Test
    void whatIsNotKnownIsMissing() {
        assertThat(lines(TapeProgress.UNKNOWN)).containsExactly("scoutfs_tape_agent_up{} 0");
    }
}
