package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.QuorumMessage;
import org.scoutfs.format.wire.WireError;
import org.scoutfs.host.CapturedLog;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostNetwork;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.StreamConnection;
import org.scoutfs.host.StreamListener;
import org.scoutfs.net.RawPeer;
import org.scoutfs.vfs.Vfs;

/** Whole mounts of a secure volume on the simulated network, and the hosts that they keep out. */
class SecureClusterTest {
    private static final int PORT = 42000;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    private final long seed = Seeds.next("SecureClusterTest");

    private List<Cluster.Node> mountMembers(Cluster cluster, int count, boolean secure) throws Exception {
        if (secure) {
            cluster.makeSecure(seed);
        }
        List<Cluster.Node> members = new ArrayList<>();
        for (int slot = 0; slot < count; slot++) {
            members.add(cluster.member(slot));
        }
        cluster.mountAll(members);
        return members;
    }

    private static long count(Cluster.Node node, String counter) {
        return node.get().counters().get(counter).get();
    }

    private static long nanosOf(Cluster cluster, Simulation.Body body) throws Exception {
        long begun = cluster.simulation.clock().nanoTime();
        body.run();
        return cluster.simulation.clock().nanoTime() - begun;
    }

    private static void assertSees(Cluster cluster, Cluster.Node writer, Cluster.Node reader, String name)
            throws Exception {
        long ino = cluster.call(() -> Cluster.write(writer.vfs(), Vfs.ROOT_INO, name, new byte[10]));
        assertThat(cluster.call(() -> reader.vfs().lookup(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name(name)))
                        .ino())
                .isEqualTo(ino);
    }

    @Test
    void mountsWorkThroughARestartOfTheLeaderAndItsDeath() throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            cluster.lasting = true;
            List<Cluster.Node> members = mountMembers(cluster, 3, true);
            Cluster.Node client = cluster.client();
            cluster.run(client::mount);
            Cluster.Node leader = cluster.leader();
            assertSees(cluster, client, leader, "first");

            leader.killDaemon();
            leader.sweepUp();
            assertThat(nanosOf(cluster, () -> cluster.run(leader::succeed)))
                    .as("the successor wins its first election, which would be repeated after 250 ms")
                    .isLessThan(250 * MILLISECOND);
            assertSees(cluster, leader, client, "second");
            assertThat(cluster.fenced).isEmpty();

            cluster.leader().crash();
            cluster.advanceSeconds(30);
            assertSees(cluster, client, cluster.leader(), "third");
            for (Cluster.Node node : members) {
                assertThat(node.isMounted() ? count(node, "net_refused_host") + count(node, "quorum_refused_host") : 0)
                        .isZero();
            }
        }
    }

    @Test
    void theFirstElectionTakesAsLongAsOnAnOpenVolume() throws Exception {
        long[] nanos = new long[2];
        for (int i = 0; i < nanos.length; i++) {
            boolean secure = i == 1;
            try (Cluster cluster = new Cluster(1, 3)) {
                nanos[i] = nanosOf(cluster, () -> mountMembers(cluster, 3, secure));
            }
        }
        assertThat(nanos[1]).isLessThan(nanos[0] + 20 * MILLISECOND);
    }

    @Test
    void aHostWithAnotherSecretIsToldWhyAndCounted() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1);
                CapturedLog log = new CapturedLog("org.scoutfs.net")) {
            Cluster.Node leader = mountMembers(cluster, 1, true).getFirst();
            cluster.makeSecure(seed + 1);

            assertThatThrownBy(() -> cluster.run(cluster.client()::mount))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EACCES))
                    .hasMessageContaining("the leader at 10.0.0.1:42000 does not share its secret with this host: it"
                            + " has another secret. Check that both use the same metadata device");
            assertThat(count(leader, "net_refused_host")).isGreaterThanOrEqualTo(5);
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("refused connections of 10.0.0.102: this volume is secure"))
                    .hasSize(1);
            assertThat(cluster.mountedClients()).isEqualTo(1);
        }
    }

    @Test
    void aSecureMountDoesNotJoinAnOpenLeader() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            mountMembers(cluster, 1, false);
            cluster.makeSecure(seed);
            assertThatThrownBy(() -> cluster.run(cluster.client()::mount)).hasMessageContaining("it has no secret");
        }
    }

    @Test
    void thePlainProtocolIsNotServed() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            Cluster.Node leader = mountMembers(cluster, 1, true).getFirst();
            cluster.run(() -> {
                try (RawPeer plain = new RawPeer(connect(leader))) {
                    plain.greet(1, 0, 7, new Greeting(leader.get().fsid(), 2, 0, 99, 0));
                    RawPeer.Message answer = plain.next();
                    assertThat(answer.header().error()).isEqualTo(WireError.of(Greeting.NOT_SERVED));
                    assertThat(answer.header().id()).isEqualTo(7);
                    assertThat(answer.payload()).isEmpty();
                    assertThat(plain.isClosed()).isTrue();
                }
            });
            assertThat(count(leader, "net_refused_host")).isEqualTo(1);

            SecureSwitch.off(cluster.meta.open());
            assertThatThrownBy(() -> cluster.run(cluster.client()::mount))
                    .hasMessageContaining("does not serve this host");
        }
    }

    /** When a leader has died, any user of its host can bind its port. */
    @Test
    void refusalsFromTheLeadersPortEndNoMount() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1);
                CapturedLog log = new CapturedLog("org.scoutfs.net")) {
            cluster.lasting = true;
            Cluster.Node leader = mountMembers(cluster, 1, true).getFirst();
            Cluster.Node client = cluster.client();
            cluster.run(client::mount);
            leader.killDaemon();
            leader.sweepUp();
            cluster.run(() -> {
                try (StreamListener other = leader.host.network().listen(new Endpoint(leader.address(), PORT), 1)) {
                    for (int i = 0; i < 20; i++) {
                        try (RawPeer mount = new RawPeer(other.accept())) {
                            long id = mount.next().header().id();
                            mount.error(1, 0, id, Command.GREETING, WireError.of(Errno.ENOLINK));
                        }
                    }
                }
            });
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("does not share its secret"))
                    .hasSize(1);

            cluster.run(leader::succeed);
            assertSees(cluster, client, leader, "after");
        }
    }

    /** They come from the leader's own host. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void silentSocketsAndGarbageDelayNoMountAndFillNoLog(boolean secure) throws Exception {
        try (Cluster cluster = new Cluster(seed, 1);
                CapturedLog log = new CapturedLog("org.scoutfs.net", Level.INFO)) {
            Cluster.Node leader = mountMembers(cluster, 1, secure).getFirst();
            long undisturbed = nanosOf(cluster, () -> cluster.run(cluster.client()::mount));
            List<StreamConnection> strangers = new ArrayList<>();
            cluster.run(() -> {
                for (int i = 0; i < 1300; i++) {
                    strangers.add(connect(leader));
                    byte[] garbage = new byte[i < 100 ? 100 : i % 2];
                    leader.host.random().fill(garbage);
                    strangers.getLast().write(garbage);
                }
            });

            assertThat(nanosOf(cluster, () -> cluster.run(cluster.client()::mount)))
                    .isLessThan(undisturbed + 100 * MILLISECOND);
            assertThat(count(leader, "net_strangers_closed")).isBetween(1300L - 1024, 1300L - 1023);
            cluster.advanceSeconds(31);
            assertThat(count(leader, "net_strangers_closed")).isEqualTo(1300);
            assertThat(count(leader, secure ? "net_refused_host" : "net_recv_invalid_message"))
                    .isEqualTo(100);
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("server closing"))
                    .hasSize(1);
            cluster.run(() -> strangers.forEach(StreamConnection::close));
        }
    }

    @Test
    void aFloodOfUnsignedDatagramsDeposesNoLeaderAndFillsNoLog() throws Exception {
        try (Cluster cluster = new Cluster(seed, 3);
                CapturedLog log = new CapturedLog("org.scoutfs.net")) {
            List<Cluster.Node> members = mountMembers(cluster, 3, true);
            Cluster.Node leader = cluster.leader();
            long term = leader.get().quorumStatus().term();
            byte[] plain = new QuorumMessage(leader.get().fsid(), 1000, QuorumMessage.Type.HEARTBEAT, 1).toBytes();
            HostNetwork network = leader.host.network();
            cluster.run(() -> {
                try (DatagramPort port = network.bindDatagrams(new Endpoint(leader.address(), 0))) {
                    for (int i = 0; i < 1500; i++) {
                        for (Cluster.Node member : members) {
                            port.send(new Endpoint(member.address(), PORT), i % 2 == 0 ? plain : new byte[120]);
                        }
                        leader.host.clock().sleep(10 * MILLISECOND);
                    }
                }
            });

            for (Cluster.Node member : members) {
                assertThat(member.get().quorumStatus().term()).isEqualTo(term);
                assertThat(count(member, "quorum_refused_host")).isEqualTo(1500);
            }
            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("refused messages of elections"))
                    .hasSize(members.size());
        }
    }

    private static StreamConnection connect(Cluster.Node leader) throws IOException {
        return leader.host.network().connect(new Endpoint(leader.address(), PORT), SECOND);
    }
}
