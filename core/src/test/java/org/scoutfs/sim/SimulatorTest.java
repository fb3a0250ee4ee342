package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;

/** A short batch of what {@code ./scoutfs sim} does for as long as one likes. */
class SimulatorTest {
    private static final int MOUNTS = 4;
    private static final int CHANGES = 200;

    @Test
    void aTorturedClusterDoesWhatItsModelDoes() throws Exception {
        long seed = Seeds.next("SimulatorTest");
        for (int i = 0; i < 2; i++) {
            Plan plan = Plan.of(seed + i, MOUNTS, CHANGES);
            Outcome outcome = Outcome.of(plan);
            assertThat(outcome.finding())
                    .as("./scoutfs sim --seed %d --mounts %d --ops %d", plan.seed(), MOUNTS, CHANGES)
                    .isNull();
            assertThat(outcome.changes()).isPositive();
        }
    }

    /** One of the two seeds has restarts only, so that no mount may be fenced. */
    @Test
    @Tag("simulation")
    void daemonsFollowOneAnother() throws Exception {
        long seed = Seeds.next("SimulatorTest");
        for (int i = 0; i < 2; i++) {
            assertThat(Outcome.of(Plan.withRestarts(seed + i, MOUNTS, CHANGES)).finding())
                    .as("./scoutfs sim --restarts --seed %d --mounts %d --ops %d", seed + i, MOUNTS, CHANGES)
                    .isNull();
        }
    }

    /** With deaths of leaders and restarts of daemons. */
    @Test
    @Tag("simulation")
    void aSecureClusterDoesTheSame() throws Exception {
        long seed = Seeds.next("SimulatorTest");
        Outcome outcome =
                Variant.secure(Plan.withRestarts(seed, MOUNTS, CHANGES)).carryOut(Scenario.SILENT);
        assertThat(outcome.finding())
                .as("./scoutfs sim --restarts --secure --seed %d --mounts %d --ops %d", seed, MOUNTS, CHANGES)
                .isNull();
    }

    /** The host loses power while the threads of its killed daemon still run. */
    @Test
    @Tag("simulation")
    void aHostDiesBeforeItsKilledDaemonHasEnded() throws Exception {
        assertThat(Outcome.of(Plan.withRestarts(7718473855153L, MOUNTS, CHANGES))
                        .finding())
                .isNull();
    }

    /** So a finding can be replayed, and cut down. */
    @Test
    void theSameSeedDoesTheSame() throws Exception {
        Plan plan = Plan.of(7, 3, 60);
        assertThat(Plan.of(7, 3, 60)).isEqualTo(plan);
        Outcome first = Outcome.of(plan);
        Outcome second = Outcome.of(plan);
        assertThat(second.finding()).isEqualTo(first.finding());
        assertThat(second.changes()).isEqualTo(first.changes());
        // Nearly: threads that wait for a monitor are woken by the JDK.
        assertThat(second.virtualNanos()).isCloseTo(first.virtualNanos(), withinPercentage(10));
    }

    @Test
    void selectionsAreWrittenAsTheyAreRead() {
        Plan plan = Plan.of(1, 2, 30);
        assertThat(Selection.parse("3,17,20-25").toString()).isEqualTo("3,17,20-25");
        Plan some = plan.only(Selection.parse("3,17,20-25")::contains);
        assertThat(some.steps()).isEqualTo(8);
        assertThat(Selection.of(some)).hasToString("3,17,20-25");
    }
}
