package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.store.AgentStatuses;

class LibraryReportTest {
    @Test
    void anyTextStaysInTheOneLineOfTheReport() {
        List<String> odd = List.of("a b", "\"\\", "");
        LibraryReport report = new LibraryReport(
                "no answer\narchives false\r",
                List.of(),
                List.of(),
                3,
                new LibraryReport.Stock(odd, odd, odd, odd, odd),
                new LibraryReport.Counts(1, 0, odd, odd, odd, odd, 0, 1L << 50),
                new LibraryReport.Queues(1, 2, 3, 4));

        Map<String, String> status = new AgentStatuses.Status("agent", report.lines(), 0).values();

        assertThat(status).hasSize(1);
        assertThat(LibraryReport.of(status)).isEqualTo(report);
    }

    @Test
    void aMissingOrDamagedReportIsUnknown() {
        assertThat(LibraryReport.of(Map.of("time", "1"))).isNull();
        assertThat(LibraryReport.of(Map.of(LibraryReport.PREFIX, "{"))).isNull();
    }
}
