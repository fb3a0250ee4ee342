package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HelpLayoutTest {
    @Test
    void commonOptionsComeFirst() {
        assertThat(InProcess.run("archive", "run", "--help").out())
                .containsSubsequence(
                        "  -p, --path", "  --once", "  -s, --store", "  --poll-ms", "  --region", "  -?, --help");
    }

    @Test
    void examplesStayOnOneLine() {
        assertThat(InProcess.run("archive", "run", "--help").out())
                .contains("--store /mnt/cold --high-water 85 --low-water 75\n");
    }
}
