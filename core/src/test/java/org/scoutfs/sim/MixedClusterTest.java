package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.sim.Episode.Target;
import org.scoutfs.sim.FailurePlan.Setup;

/** What has gone wrong on real hosts with the kernel module or without a slot, as plans of the simulation. */
class MixedClusterTest {
    private static void findsNothing(int modules, Episode... episodes) throws Exception {
        Setup setup = new Setup(3, true, false, 0, true, modules, false);
        Outcome outcome = new FailurePlan(1, setup, List.of(episodes)).carryOut(Scenario.SILENT);
        assertThat(outcome.finding()).isNull();
        assertThat(outcome.stallNanos()).hasSize(episodes.length);
    }

    @Test
    void maintenanceAfterACutOfTheModuleFencesNobody() throws Exception {
        findsNothing(
                1,
                new Episode(0, Failure.CUT_OFF, Target.MODULE_MEMBER, 12_000, 1),
                new Episode(1, Failure.RESTART, Target.MEMBER, 1_000, 1),
                new Episode(2, Failure.REMOUNT, Target.MEMBER, 5_000, 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "MODULE_MEMBER"})
    void aHostSurvivesACutJustBelowTheTimeout(Target host) throws Exception {
        findsNothing(1, new Episode(0, Failure.CUT_OFF, host, 19_900, 1));
    }

    @Test
    void twoModulesGoOnWhenTheDevicesOfOurHostHang() throws Exception {
        findsNothing(2, new Episode(0, Failure.DEVICES_HANG, Target.FIRST_LEADER, 160_000, 2));
    }
}
