package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.SimulatedNetwork.Traffic;
import org.scoutfs.mount.Cluster.Node;

/** A member with the kernel module gets no heartbeats, and so keeps standing for election. */
class DeafModuleTest {
    @Test
    void isReportedAndGetsNoVoteFromANewDaemon() throws Exception {
        try (Cluster cluster = new Cluster(Seeds.next("DeafModuleTest"), 3)) {
            cluster.lasting = true;
            List<Node> ours = List.of(cluster.member(0), cluster.member(1));
            cluster.mountAll(ours);
            Node module = cluster.member(2);
            module.runsModule = true;
            cluster.mountAll(List.of(module));
            Node leader = cluster.leader();
            Node follower = ours.get(1 - ours.indexOf(leader));
            long term = leader.leadingTerm();

            cluster.simulation.net().block(leader.address(), module.address(), Traffic.UDP);
            cluster.advanceSeconds(20);
            assertThat(leader.get().deafMembers())
                    .extracting(member -> member.address().addr())
                    .containsExactly(module.address());
            follower.killDaemon();
            follower.sweepUp();
            cluster.advanceSeconds(5);
            cluster.run(follower::succeed);
            cluster.advanceSeconds(5);
            cluster.simulation.net().heal();
            cluster.advanceSeconds(5);

            assertThat(leader.get().deafMembers()).isEmpty();
            assertThat(leader.leadingTerm()).isEqualTo(term);
            assertThat(cluster.fenced).isEmpty();
        }
    }
}
