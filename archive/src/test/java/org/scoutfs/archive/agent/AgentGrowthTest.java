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
        assertAtMostTwice(new AgentMinute(stores).operation(), Namespace.MAX_FILES);
    }

    @Test
    void aDayWithRulesAmongTenBillionFilesCostsAtMostTwiceThatAmongAMillion(@TempDir Path stores) throws Exception {
        assertAtMostTwice(new AgentDay(stores).operation(), 10_000_000_000L);
    }

    private static void assertAtMostTwice(Operation operation, long files) throws Exception {
        Cost small = operation.measure(new ComputedVolume(1_000_000)).cost();
        Cost large = operation.measure(new ComputedVolume(files)).cost();
        System.out.printf("%s: %s, and with %d files %s%n", operation, small, files, large);

        assertThat(large.read() + large.written()).isBetween(1L, 2 * (small.read() + small.written()));
        assertThat(large.messages()).isLessThanOrEqualTo(2 * small.messages());
    }
}
