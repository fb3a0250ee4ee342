package org.scoutfs.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Trouble;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.TestHost;

/** When refused waits are a trouble. */
class RefusedWaitsTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    @AutoClose
    private final Simulation simulation = new Simulation(1);

    private final TestHost host = simulation.host(1);
    private final Counters counters = new Counters();
    private final Thread poller = host.threads().virtual("poller", new RefusedWaits(counters, host.clock())::run);

    @AfterEach
    void stop() {
        poller.interrupt();
        simulation.settle();
    }

    private String after(long nanos) {
        simulation.advance(nanos);
        return counters.troubles().now().getOrDefault(Trouble.WAITS_REFUSED, "");
    }

    @Test
    void theTroubleComesAtOnceAndEndsAnHourAfterTheLastRefusal() {
        assertThat(after(0)).isEmpty();
        counters.get("data_wait_refused").add(2);
        assertThat(after(0)).isEqualTo("2 calls have failed");
        assertThat(after(59 * MINUTE)).isNotEmpty();

        counters.get("space_wait_refused").increment();
        assertThat(after(59 * MINUTE)).isEqualTo("3 calls have failed");
        assertThat(after(2 * MINUTE)).isEmpty();

        counters.get("data_wait_refused").increment();
        assertThat(after(0)).isEqualTo("1 call has failed");
    }

    @Test
    void anOldRefusalIsNotNewForWhoeverAsksFirst() {
        counters.get("data_wait_refused").increment();

        assertThat(after(RefusedWaits.QUIET_NANOS + MINUTE)).isEmpty();
    }
}
