package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.sim.Episode.Target;
import org.scoutfs.sim.FailurePlan.Setup;

/** Hosts with the kernel module or without a slot: what has gone wrong on real hosts, and fixed seeds. */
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

    /** The seeds beyond the range have each found a fault once. */
    @Test
    @Tag("simulation")
    void theRulesHoldForEveryKindOfHost() throws Exception {
        Set<String> met = new HashSet<>();
        for (long seed : LongStream.concat(LongStream.rangeClosed(1, 55), LongStream.of(136, 492, 498, 640, 738, 994))
                .toArray()) {
            Outcome outcome = MixedPlans.of(seed).carryOut(Scenario.SILENT);
            assertThat(outcome.finding())
                    .as("./scoutfs sim --mixed --seed %d", seed)
                    .isNull();
            met.addAll(outcome.stallNanos().keySet());
        }
        assertThat(met)
                .contains(
                        "cut off, client, beside the module",
                        "cut off, module member, it has the module",
                        "restart, member, beside the module",
                        "remount, member, beside the module",
                        "devices hang, first leader, the module leads");
    }
}
