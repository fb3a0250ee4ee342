package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.device.Seeds;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.sim.Episode.Target;

/** A dead host is fenced within seconds, and nothing else is. {@link Rules} has the bounds. */
class DeadHostsTest {
    private final long seed = Seeds.next("DeadHostsTest");

    @ParameterizedTest
    @CsvSource({
        "POWER_LOSS, LEADER, 70000",
        "POWER_LOSS, MEMBER, 70000",
        "POWER_LOSS, CLIENT, 70000",
        "CUT_OFF, LEADER, 4999",
        "CUT_OFF, MEMBER, 4999",
        "FREEZE, LEADER, 9700",
        "FREEZE, MEMBER, 19900",
        "NETWORK_OUTAGE, ALL, 8000"
    })
    void theClusterKeepsItsRules(Failure failure, Target target, long millis) throws Exception {
        FailurePlan.Setup setup = new FailurePlan.Setup(3, true, false, 0, false, 0, false);
        Episode harmless = new Episode(0, Failure.CLOCK_JUMP, Target.MEMBER, 1_000, seed);
        FailurePlan plan =
                new FailurePlan(seed, setup, List.of(harmless, new Episode(1, failure, target, millis, seed)));

        assertThat(plan.carryOut(Scenario.SILENT).finding()).isNull();
    }

    /** With this seed the device begins to hang while the new leader writes its quorum block. */
    @Test
    void aLeaderThatWaitsForItsQuorumBlockKeepsTheDeviceTimeout() throws Exception {
        assertThat(FailurePlan.of(9_700_082)
                        .only(number -> number == 0)
                        .carryOut(Scenario.SILENT)
                        .finding())
                .isNull();
    }

    @Test
    void aPausedLeaderBehindAFirewallKeepsItsTimeout() throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            List<Node> nodes = List.of(cluster.member(0), cluster.member(1), cluster.member(2));
            cluster.mountAll(nodes);
            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(3));
            Node leader = nodes.stream().filter(Node::leads).findAny().orElseThrow();
            cluster.simulation.net().dropNewConnections(leader.address());
            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(66));

            leader.pause();
            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(9));
            leader.wake();

            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(5));
            assertThat(cluster.fenced).isEmpty();
            assertThat(leader.leads()).isTrue();
        }
    }

    @Test
    void aRaisedTimeoutHoldsForADeadLeaderToo() throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            String raised = ",quorum_heartbeat_timeout_ms=20000";
            List<Node> nodes = List.of(cluster.member(0, raised), cluster.member(1, raised), cluster.member(2, raised));
            cluster.mountAll(nodes);
            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(3));

            nodes.stream().filter(Node::leads).findAny().orElseThrow().powerOff();

            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(19));
            assertThat(cluster.fenced).isEmpty();
            cluster.simulation.advance(TimeUnit.SECONDS.toNanos(4));
            assertThat(cluster.fenced).hasSize(1);
        }
    }
}
