package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.output.Amounts;

class JobProgressTest {
    @Test
    void aLogGetsALineEachMinuteWithTheTimeLeftAtTheRecentRate() {
        AdjustableClock clock = new AdjustableClock();
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        JobProgress progress = new JobProgress(new AgentLog(new PrintWriter(out), new PrintWriter(err), false), clock);
        progress.at("copied", 0, 100_000);
        // What an earlier run has done is skipped within a second.
        for (int second = 1; second <= 1800; second++) {
            clock.pass(1);
            progress.at("copied", 91_000 + second, 100_000);
        }
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString().lines())
                .hasSize(30)
                .last()
                .asString()
                .endsWith("copied: 92,800 of 100,000, about " + Amounts.longDuration(7200) + " left");
    }
}
