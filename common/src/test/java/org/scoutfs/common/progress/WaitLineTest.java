package org.scoutfs.common.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A command that waits says so, on a terminal in one line, elsewhere in few. */
class WaitLineTest {
    private final StringWriter said = new StringWriter();
    private long nanos;
    private String reason = "";

    private WaitLine start(boolean terminal) {
        return new WaitLine(new PrintWriter(said, true), terminal, () -> nanos, "umount: waits", () -> reason);
    }

    private void pass(WaitLine line, int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            line.poll();
        }
    }

    @Test
    void terminalsShowTheSeconds() {
        try (WaitLine line = start(true)) {
            assertThat(said.toString()).isEmpty();
            pass(line, 2);
            assertThat(said.toString()).isEqualTo("\rumount: waits, 1 s\033[K\rumount: waits, 2 s\033[K");
        }
        assertThat(said.toString()).endsWith("2 s\033[K\r\033[K");
    }

    @Test
    void aTerminalKeepsEachReasonOnce() {
        try (WaitLine line = start(true)) {
            reason = "nobody leads";
            pass(line, 45);
            assertThat(said.toString())
                    .containsOnlyOnce("\r\033[Knobody leads\n\rumount: waits, 10 s")
                    .containsOnlyOnce("nobody leads");
            reason = "another";
            pass(line, 60);
            assertThat(said.toString()).containsOnlyOnce("another");
        }
    }

    @Test
    void elsewhereLinesComeNowAndThen() {
        WaitLine line = start(false);
        pass(line, 9);
        assertThat(said.toString()).isEmpty();
        reason = "nobody leads";
        pass(line, 3600);
        line.close();
        pass(line, 3600);
        assertThat(said.toString().lines())
                .startsWith("nobody leads (10 s so far)", "nobody leads (20 s so far)", "nobody leads (40 s so far)")
                .hasSizeBetween(8, 16);
    }
}
