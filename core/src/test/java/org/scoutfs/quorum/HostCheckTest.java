package org.scoutfs.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.InetAddr;
import org.scoutfs.host.Simulation;

class HostCheckTest {
    private static final long STEP_NANOS = 500_000_000;
    private static final InetAddr OWN = InetAddr.parse("10.0.0.1", 1);
    private static final InetAddr OTHER = InetAddr.parse("10.0.0.2", 42000);

    private final Simulation simulation = new Simulation(1);
    private final HostCheck check = new HostCheck(simulation.host(OWN.addr()));

    @AfterEach
    void close() {
        simulation.advance(4 * STEP_NANOS);
        simulation.close();
    }

    @Test
    void aHostThatRefusesConnectionsLives() {
        testFor(1);
        assertThat(secondsUntilDown()).isEqualTo(-1);
    }

    @Test
    void aHostIsDownAlsoIfItDiesDuringATest() {
        testFor(60);
        simulation.net().partition(OWN.addr(), OTHER.addr());
        testFor(1);
        assertThat(secondsUntilDown()).isEqualTo(6.5);
    }

    @Test
    void aHostBehindANewFirewallIsNeverDown() {
        testFor(1);
        simulation.net().partition(OWN.addr(), OTHER.addr());
        testFor(65);
        assertThat(secondsUntilDown()).isEqualTo(-1);
    }

    private void testFor(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            assertThat(check.isDown(OTHER, simulation.clock().nanoTime())).isFalse();
            simulation.advance(STEP_NANOS);
        }
    }

    /** Returns -1 if that does not happen in 30 s. */
    private double secondsUntilDown() {
        long silentSince = simulation.clock().nanoTime();
        for (int step = 0; step < 60; step++) {
            if (check.isDown(OTHER, silentSince)) {
                return step / 2.0;
            }
            simulation.advance(STEP_NANOS);
        }
        return -1;
    }
}
