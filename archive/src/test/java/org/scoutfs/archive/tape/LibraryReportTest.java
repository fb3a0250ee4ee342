package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.store.AgentStatus;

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

        AgentStatus status = TestStatus.ofLibrary(1, report.json());

        assertThat(LibraryReport.of(status)).isEqualTo(report);
    }

    @Test
    void aMissingOrDamagedReportIsUnknown() {
        assertThat(LibraryReport.of(TestStatus.report(1, true, false))).isNull();
        assertThat(LibraryReport.of(TestStatus.ofLibrary(1, "{"))).isNull();
    }
}
