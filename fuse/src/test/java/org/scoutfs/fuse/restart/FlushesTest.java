package org.scoutfs.fuse.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Simulation;

class FlushesTest {
    private static final int OPENS = 1000;

    private final Simulation simulation = new Simulation(1);

    @AfterEach
    void end() {
        simulation.close();
    }

    private static long granted(Flushes flushes, int tid) {
        return IntStream.range(0, OPENS).filter(_ -> flushes.grant(tid)).count();
    }

    @Test
    void eachThreadHasItsRation() {
        Flushes flushes = new Flushes(Flushes.Policy.RATIONED, simulation.clock());

        assertThat(granted(flushes, 7)).isEqualTo(Flushes.BURST);
        assertThat(granted(flushes, 8)).isEqualTo(Flushes.BURST);
        simulation.advance(3 * Flushes.INTERVAL_NANOS);
        assertThat(granted(flushes, 7)).isEqualTo(3);
        simulation.advance(OPENS * Flushes.INTERVAL_NANOS);
        assertThat(granted(flushes, 7)).isEqualTo(Flushes.BURST);
    }

    @Test
    void otherPoliciesHaveNoRation() {
        assertThat(granted(new Flushes(Flushes.Policy.ALL, simulation.clock()), 7))
                .isEqualTo(OPENS);
        assertThat(granted(new Flushes(Flushes.Policy.NONE, simulation.clock()), 7))
                .isZero();
    }
}
