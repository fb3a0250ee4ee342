package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.computed.ComputedVolume;
import org.scoutfs.computed.Cost;
import org.scoutfs.computed.Namespace;
import org.scoutfs.computed.Operation;

@Tag("slow")
class AgentGrowthTest {
    @Test
    void itsFirstMinuteAmongATrillionFilesCostsAtMostTwiceThatAmongAMillion(@TempDir Path stores) throws Exception {
        Operation minute = new AgentMinute(stores).operation();
        Cost small = minute.measure(new ComputedVolume(1_000_000)).cost();
        Cost large = minute.measure(new ComputedVolume(Namespace.MOST_FILES)).cost();

        assertThat(large.read() + large.written())
                .as("%s and %s", small, large)
                .isBetween(1L, 2 * (small.read() + small.written()));
        assertThat(large.messages()).isLessThanOrEqualTo(2 * small.messages());
    }
}
