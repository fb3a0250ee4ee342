package org.scoutfs.mount;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.device.Seeds;
import org.scoutfs.device.SharedDisk;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.host.Host;
import org.scoutfs.host.SimulatedNetwork.Traffic;
import org.scoutfs.quorum.SlotUse;
import org.scoutfs.server.HoldUp;
import org.scoutfs.vfs.Vfs;

/** One case for each rule of spec/cluster/fencing.md#the-watchdog, with the default timeouts. */
@Tag("slow")
class HalfBrokenHostTest {
    private Cluster cluster;
    private List<Cluster.Node> nodes;
    private Cluster.Node leader;
    private Cluster.Node member;
    private Cluster.Node third;

    @BeforeEach
    void mount() throws Exception {
        cluster = new Cluster(Seeds.next("HalfBrokenHostTest"), 3);
        nodes = List.of(cluster.member(0), cluster.member(1), cluster.member(2));
        cluster.mountAll(nodes);
        cluster.advanceSeconds(2);
        leader = cluster.leader();
        member = nodes.get((nodes.indexOf(leader) + 1) % 3);
        third = nodes.get((nodes.indexOf(leader) + 2) % 3);
    }

    @AfterEach
    void close() {
        cluster.simulation.net().heal();
        nodes.forEach(Cluster.Node::healDevices);
        cluster.close();
    }

    @Test
    void returningMemberLeavesTheLeaderAlone() {
        long term = leader.get().quorumStatus().term();
        cutOff(member);
        cluster.advanceSeconds(15);
        cluster.simulation.net().heal();
        cluster.advanceSeconds(40);
        assertThat(nodes).allMatch(node -> node.get().quorumStatus().term() == term);
        assertThat(leader.leads()).isTrue();
        assertThat(cluster.fenced).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silentMemberIsFencedSoonerIfItHoldsOthersUp(boolean hostAnswers) throws Exception {
        takeRoot(member);
        if (hostAnswers) {
            member.pause();
        } else {
            cutOff(member);
        }
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(hostAnswers ? 19 : 5);
        assertThat(cluster.fenced).isEmpty();
        cluster.advanceSeconds(3);
        assertOnlyFenced(member);
        assertThat(done).isTrue();
    }

    @Test
    void silentMemberThatHoldsNobodyUpKeepsItsTime() {
        cutOff(member);
        cluster.advanceSeconds(43);
        assertThat(leader.get().silentMounts())
                .extracting(HoldUp::rid)
                .containsExactly(member.get().rid());
        assertThat(nodes).filteredOn(node -> node.get().missesHeartbeats()).containsExactly(member);
        assertThat(cluster.fenced).isEmpty();
        cluster.advanceSeconds(5);
        assertOnlyFenced(member);
    }

    @Test
    void memberThatReturnsJustWhenItIsWantedIsNotFenced() throws Exception {
        takeRoot(member);
        cutOff(member);
        cluster.advanceSeconds(30);
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(1);
        cluster.simulation.net().heal();
        cluster.advanceSeconds(5);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    @Test
    void memberWhoseDevicesHangIsFenced() throws Exception {
        takeRoot(member);
        member.stallDevices();
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(34);
        assertThat(cluster.fenced).isEmpty();
        cluster.advanceSeconds(6);
        assertOnlyFenced(member);
        assertThat(done).isTrue();
    }

    @Test
    void memberWhoseDevicesHangIsFencedLateIfNobodyWaits() {
        member.stallDevices();
        cluster.advanceSeconds(135);
        assertThat(cluster.fenced).isEmpty();
        cluster.advanceSeconds(15);
        assertOnlyFenced(member);
    }

    @Test
    void leaderWhoseWritesFailIsReplaced() throws Exception {
        takeRoot(member);
        leader.failDevices(SharedDisk.Operation.WRITE, 1);
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(34);
        assertThat(cluster.fenced).isEmpty();
        cluster.advanceSeconds(6);
        assertOnlyFenced(leader);
        assertThat(done).isTrue();
    }

    @Test
    void outageOfTheStorageFencesNobodyAlthoughHostsReturnOneByOne() throws Exception {
        takeRoot(member);
        nodes.forEach(Cluster.Node::stallDevices);
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(200);
        for (Cluster.Node node : List.of(third, leader, member)) {
            node.healDevices();
            cluster.advanceSeconds(20);
        }
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    /** The others wait for the member's lock and write nothing, so only test writes show that they cannot either. */
    @Test
    void arrayThatOnlyServesReadsFencesNobody() throws Exception {
        takeRoot(member);
        nodes.forEach(node -> node.failDevices(SharedDisk.Operation.WRITE, 1));
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(200);
        nodes.forEach(Cluster.Node::healDevices);
        cluster.advanceSeconds(10);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    @Test
    void leaderWithoutMajorityStepsDownAndFencesNobody() throws Exception {
        takeRoot(member);
        nodes.forEach(this::cutOff);
        AtomicBoolean done = create(leader);
        cluster.advanceSeconds(15);
        assertThat(nodes).noneMatch(Cluster.Node::leads);
        cluster.advanceSeconds(100);
        cluster.simulation.net().heal();
        cluster.advanceSeconds(5);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    @Test
    void newLeaderWithoutTcpStepsDownAsSoonAsAnOldOne() throws Exception {
        nodes.forEach(this::cutOff);
        cluster.advanceSeconds(15);
        cluster.simulation.net().heal();
        for (Cluster.Node from : nodes) {
            nodes.stream()
                    .filter(to -> to != from)
                    .forEach(to -> cluster.simulation.net().block(from.address(), to.address(), Traffic.TCP));
        }
        assertThat(cluster.simulation.advanceUntil(
                        SECONDS.toNanos(10), () -> nodes.stream().anyMatch(Cluster.Node::leads)))
                .isTrue();
        Cluster.Node next = cluster.leader();
        assertThat(cluster.simulation.advanceUntil(SECONDS.toNanos(14), () -> !next.leads()))
                .isTrue();
        assertThat(cluster.fenced).isEmpty();
    }

    /** The members are back after 3.2 s, but the client's connection is silent until TCP tries again, after 6.2 s. */
    @Test
    void clientIsNotFencedWhileTcpBacksOffAfterAnOutage() throws Exception {
        cluster.simulation.net().retransmitWithBackoff();
        leader.get().setOption(MountOption.FENCE_SILENCE_TIMEOUT_MS, "2000");
        Cluster.Node client = cluster.client();
        cluster.mountAll(List.of(client));
        takeRoot(client);
        nodes.forEach(this::cutOff);
        cutOff(client);
        AtomicBoolean done = create(leader);
        cluster.simulation.advance(3_100_000_000L);
        cluster.simulation.net().heal();
        cluster.advanceSeconds(10);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    /** The leader cannot record its stop before its storage is back, which is later than that of the others. */
    @Test
    void leaderGetsTimeAfterAnOutageOfNetworkAndStorage() throws Exception {
        nodes.forEach(this::cutOff);
        nodes.forEach(Cluster.Node::stallDevices);
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(60);
        cluster.simulation.net().heal();
        member.healDevices();
        third.healDevices();
        cluster.advanceSeconds(15);
        leader.healDevices();
        cluster.advanceSeconds(5);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    @Test
    void memberGetsTheDeviceTimeoutAfterSuchAnOutageToo() throws Exception {
        nodes.forEach(this::cutOff);
        nodes.forEach(Cluster.Node::stallDevices);
        AtomicBoolean done = create(third);
        cluster.advanceSeconds(60);
        cluster.simulation.net().heal();
        leader.healDevices();
        third.healDevices();
        cluster.advanceSeconds(33);
        member.healDevices();
        cluster.advanceSeconds(5);
        assertThat(cluster.fenced).isEmpty();
        assertThat(done).isTrue();
    }

    @Test
    void slotOfAFencedFollowerCountsAsFenced() throws Exception {
        member.crash();
        cluster.advanceSeconds(25);
        List<QuorumBlock> blocks = new ArrayList<>();
        try (Host host = Host.system();
                MetaDevice device = new MetaDevice(cluster.meta.open(), host, 1)) {
            for (int slot = 0; slot < 3; slot++) {
                blocks.add(new QuorumBlockFile(device, leader.get().fsid()).read(slot));
            }
        }
        List<Long> items = cluster.call(() -> leader.get().clusterMembers()).stream()
                .map(ClusterMember::rid)
                .toList();
        assertThat(SlotUse.of(blocks.get(nodes.indexOf(member)), blocks, items::contains))
                .isEqualTo(SlotUse.FENCED);
        assertThat(SlotUse.of(blocks.get(nodes.indexOf(third)), blocks, items::contains))
                .isEqualTo(SlotUse.MOUNTED);
    }

    /** The leader and a member without devices could neither fence nor elect. */
    @Test
    void healthyMemberDoesNotLeaveBesideOneWhoseDevicesHang() {
        member.stallDevices();
        cluster.advanceSeconds(5);
        third.host.threads().virtual("unmount", () -> {
            try {
                third.unmount();
            } catch (FsException e) {
                throw new AssertionError(e);
            }
        });
        cluster.advanceSeconds(10);
        assertThat(third.isMounted()).isTrue();
        member.healDevices();
        cluster.advanceSeconds(5);
        assertThat(third.isMounted()).isFalse();
    }

    private void cutOff(Cluster.Node node) {
        for (Cluster.Node other : nodes) {
            if (other != node) {
                cluster.simulation.net().partition(node.address(), other.address());
            }
        }
    }

    private void takeRoot(Cluster.Node node) throws Exception {
        cluster.run(() -> Cluster.write(node.vfs(), Vfs.ROOT_INO, "held", new byte[100]));
    }

    private static AtomicBoolean create(Cluster.Node node) {
        AtomicBoolean done = new AtomicBoolean();
        node.host.threads().virtual("create", () -> {
            try {
                Cluster.write(node.vfs(), Vfs.ROOT_INO, "wanted", new byte[100]);
                node.vfs().syncfs();
                done.set(true);
            } catch (FsException e) {
                throw new AssertionError(e);
            }
        });
        return done;
    }

    private void assertOnlyFenced(Cluster.Node node) {
        assertThat(cluster.fenced)
                .isNotEmpty()
                .allMatch(
                        request -> request.contains(Long.toHexString(node.get().rid())));
    }
}
