package org.scoutfs.app.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.log.RecentLines;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.fuse.FuseMount.Wait;
import org.scoutfs.host.WaitCause;
import org.scoutfs.mount.Cluster;

/** What the control files and the log of a simulated member say while devices hang. */
class HungDevicesTest {
    private Cluster cluster;
    private List<Cluster.Node> nodes;
    private Cluster.Node leader;
    private Cluster.Node member;

    @BeforeEach
    void mount() throws Exception {
        cluster = new Cluster(Seeds.next("HungDevicesTest"), 3);
        nodes = List.of(cluster.member(0), cluster.member(1), cluster.member(2));
        cluster.mountAll(nodes);
        leader = nodes.stream().filter(Cluster.Node::leads).findFirst().orElseThrow();
        member = nodes.get((nodes.indexOf(leader) + 1) % 3);
        advanceSeconds(2);
    }

    @AfterEach
    void close() {
        cluster.simulation.net().heal();
        nodes.forEach(Cluster.Node::healDevices);
        cluster.close();
    }

    @Test
    void everyControlFileAnswersWithinTwoSeconds() throws Exception {
        Map<String, ControlNode> files = ControlTree.of(
                        member.get(),
                        member.host,
                        new ControlTree.Surroundings("/mnt", () -> "ready", "meta", new FenceDirectory(), Map.of()))
                .children();
        assertThat(Roster.parse(read(files.get(Roster.FILE))).clients()).hasSize(3);

        member.stallDevices();
        files.forEach((name, node) -> {
            long began = now();
            if (name.equals(Roster.FILE) || name.equals("volume_figures")) {
                assertThatThrownBy(() -> read(node))
                        .isInstanceOfSatisfying(
                                FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ETIMEDOUT));
            } else if (node instanceof ControlNode.File) {
                assertThatCode(() -> read(node)).as(name).doesNotThrowAnyException();
            }
            assertThat(now() - began).as(name).isLessThan(TimeUnit.SECONDS.toNanos(2));
        });

        member.healDevices();
        advanceSeconds(2);
        member.get().forceUnmount();
        assertThat(Roster.parse(read(files.get(Roster.FILE))).clients())
                .as("of a mount that was forced down")
                .hasSize(3);
    }

    @Test
    void bothHostsReportAHungLeaderWhileItLastsAndLogItOnce() throws Exception {
        long began = now();
        try (StallWatch onLeader = new StallWatch(leader.get(), List::of, leader.host);
                StallWatch onMember = new StallWatch(
                        member.get(),
                        () -> List.of(new Wait("fsync", 7, 0, now() - began, WaitCause.COMMIT)),
                        member.host)) {
            leader.stallDevices();
            advanceSeconds(4);
            assertThat(onLeader.text() + onMember.text()).isEmpty();

            advanceSeconds(20);
            String address = InetAddr.ipv4(leader.address(), 0).dotted();
            assertThat(onMember.text()).matches("operation \\d+ fsync commit " + address + " fsync of inode 7 .*\n");
            assertThat(onLeader.text()).matches("device \\d+ - device self I/O on both devices .*\n");
            assertThat(RecentLines.text().lines().filter(line -> line.contains("stall: ")))
                    .hasSize(2)
                    .anyMatch(line ->
                            line.endsWith("held up by the leader at " + address + ": its devices hang or fail"));

            leader.healDevices();
            advanceSeconds(2);
            assertThat(onLeader.text()).isEmpty();
        }
    }

    @Test
    void leaderWithoutAMajorityReportsIt() throws Exception {
        try (StallWatch watch = new StallWatch(leader.get(), List::of, leader.host)) {
            // Two members that reach each other would have the leader fenced by then.
            for (int i = 0; i < nodes.size(); i++) {
                cluster.simulation
                        .net()
                        .partition(
                                nodes.get(i).address(), nodes.get((i + 1) % 3).address());
            }
            advanceSeconds(8);

            assertThat(watch.text()).startsWith("majority ");
        }
    }

    private String read(ControlNode file) throws Exception {
        return cluster.call(((ControlNode.File) file)::text);
    }

    private long now() {
        return member.host.clock().nanoTime();
    }

    private void advanceSeconds(long seconds) throws Exception {
        cluster.run(() -> member.host.clock().sleep(TimeUnit.SECONDS.toNanos(seconds)));
    }
}
