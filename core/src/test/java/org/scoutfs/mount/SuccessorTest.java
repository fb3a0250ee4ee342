package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** A mount's next daemon is the same member of the cluster (spec/fuse/restarts.md#the-same-identity). */
public class SuccessorTest {
    private static final String SOON = ",quorum_heartbeat_timeout_ms=2000";

    private final long seed = Seeds.next("SuccessorTest");

    private static List<Cluster.Node> mountMembers(Cluster cluster) throws Exception {
        cluster.lasting = true;
        List<Cluster.Node> nodes = List.of(cluster.member(0, SOON), cluster.member(1, SOON), cluster.member(2, SOON));
        cluster.mountAll(nodes);
        return nodes;
    }

    private static void kill(Cluster.Node node) throws Exception {
        node.killDaemon();
        node.sweepUp();
    }

    private static void succeed(Cluster.Node node) {
        try {
            node.succeed();
        } catch (FsException e) {
            throw new AssertionError(e);
        }
    }

    /** The kernel keeps its caches, which rest on these locks. */
    @Test
    void hasTheLocksOfItsPredecessor() throws Exception {
        keepLocks(seed);
    }

    public static void keepLocks(long seed) throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            for (Cluster.Node node : mountMembers(cluster)) {
                cluster.run(() -> {
                    Cluster.write(node.vfs(), Vfs.ROOT_INO, node.name, new byte[10]);
                    node.vfs().syncfs();
                });
                List<String> before = writeLocks(node);

                kill(node);
                cluster.run(node::succeed);

                assertThat(writeLocks(node)).isNotEmpty().containsAll(before);
                cluster.advanceSeconds(5);
            }
            assertThat(cluster.fenced).isEmpty();
        }
    }

    private static List<String> writeLocks(Cluster.Node node) {
        return node.get().debug().clientLocks().stream()
                .filter(line -> line.contains(" mode 2 "))
                .map(line -> line.substring(0, line.indexOf(" end ")))
                .toList();
    }

    @Test
    void nextLeaderDoesNotFenceIt() throws Exception {
        loseElection(seed);
    }

    /** The successor of a leader is not heard at first. */
    public static void loseElection(long seed) throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            List<Cluster.Node> nodes = mountMembers(cluster);
            Cluster.Node old = cluster.leader();
            kill(old);
            nodes.stream()
                    .filter(node -> node != old)
                    .forEach(node -> cluster.simulation.net().partition(old.address(), node.address()));
            old.host.threads().virtual("successor", () -> succeed(old));

            cluster.advanceSeconds(8);
            assertThat(cluster.fenced).isEmpty();
            assertThat(cluster.leader()).isNotSameAs(old);
            cluster.simulation.net().heal();
            cluster.advanceSeconds(60);

            cluster.run(() -> Cluster.write(old.vfs(), Vfs.ROOT_INO, "file", new byte[10]));
            assertThat(cluster.fenced).isEmpty();
        }
    }

    /** Else the next holder would cache what was there before that commit. Found by seed 193 of sim --restarts. */
    @Test
    void givesNoLockUpBeforeTheLastCommitOfItsPredecessorIsDone() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            cluster.lasting = true;
            Cluster.Node leader = cluster.member(0);
            Cluster.Node writer = cluster.client();
            Cluster.Node reader = cluster.client();
            cluster.mountAll(List.of(leader, writer, reader));
            cluster.advanceSeconds(2);
            long ino = cluster.call(() -> Cluster.write(writer.vfs(), Vfs.ROOT_INO, "file", new byte[10]));
            leader.slowMetadata(TimeUnit.SECONDS.toNanos(1));
            Vfs dying = writer.vfs();
            writer.host
                    .threads()
                    .virtual("sync", () -> assertThatThrownBy(dying::syncfs).isInstanceOf(FsException.class));
            cluster.simulation.advance(TimeUnit.MILLISECONDS.toNanos(100));
            kill(writer);
            writer.host.threads().virtual("successor", () -> succeed(writer));

            long found = cluster.call(() -> reader.vfs()
                    .lookup(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("file"))
                    .ino());

            assertThat(found).isEqualTo(ino);
            leader.healDevices();
            cluster.advanceSeconds(30);
        }
    }

    @Test
    void lateOneGivesUp() throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            cluster.agentCuts = false;
            mountMembers(cluster);
            Cluster.Node old = cluster.leader();
            kill(old);
            cluster.advanceSeconds(8);
            assertThat(cluster.fenced).isNotEmpty();

            assertThatThrownBy(() -> cluster.run(old::succeed)).hasStackTraceContaining("was elected in its place");
        }
    }
}
