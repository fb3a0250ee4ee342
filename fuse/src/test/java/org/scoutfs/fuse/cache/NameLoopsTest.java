package org.scoutfs.fuse.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Simulation;

class NameLoopsTest {
    private static final long DIR = 1024;
    private static final long MILLI = 1_000_000;

    private final Simulation simulation = new Simulation(1);
    private final NameLoops loops = new NameLoops(simulation.clock());

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void neitherASingleWalkNorASmallLoopCounts() {
        assertThat(lookUp("walk", 100_000)).isZero();
        for (int lease = 0; lease < 30; lease++) {
            assertThat(lookUp("small", 400)).isZero();
            simulation.advance(100 * MILLI);
        }
    }

    @Test
    void aLargeLoopCountsAsLongAsItRuns() {
        assertThat(lookUp("loop", 10_000)).isZero();
        simulation.advance(100 * MILLI);
        assertThat(lookUp("loop", 10_000)).isGreaterThan(9_000);
        for (int lease = 0; lease < 5; lease++) {
            simulation.advance(1_100 * MILLI);
            assertThat(lookUp("loop", 10_000)).isEqualTo(10_000);
        }

        simulation.advance(2_000 * MILLI);
        assertThat(lookUp("loop", 10_000)).isZero();
    }

    /** Returns how many names get the long lease. */
    private int lookUp(String prefix, int names) {
        int lasting = 0;
        for (int i = 0; i < names; i++) {
            lasting += loops.isRunning(DIR, (prefix + i).getBytes(UTF_8)) ? 1 : 0;
        }
        return lasting;
    }
}
