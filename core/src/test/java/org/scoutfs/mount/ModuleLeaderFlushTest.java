package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.device.SharedDisk;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.vfs.Vfs;

/** The kernel module never flushes. While it leads, a mount of ours flushes the module's super block. */
class ModuleLeaderFlushTest {
    private final long seed = Seeds.next("ModuleLeaderFlushTest");

    /** Mounts a leader and then a client, and returns both. */
    private static List<Node> mount(Cluster cluster, boolean moduleLeads) throws Exception {
        Node leader = cluster.member(0);
        leader.runsModule = moduleLeads;
        cluster.mountAll(List.of(leader));
        if (moduleLeads) {
            leader.devices().forEach(SharedDisk.Opened::skipFlushes);
        }
        Node client = cluster.client();
        cluster.mountAll(List.of(client));
        return List.of(leader, client);
    }

    private static void writeAndSync(Cluster cluster, Node node, String name) throws Exception {
        cluster.run(() -> node.vfs().fsync(Cluster.write(node.vfs(), Vfs.ROOT_INO, name, new byte[100])));
    }

    private long flushesOfTwentySyncs(boolean moduleLeads) throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            Node client = mount(cluster, moduleLeads).getLast();
            SharedDisk.Opened meta = client.devices().getFirst();
            long before = meta.flushes();
            for (int i = 0; i < 20; i++) {
                writeAndSync(cluster, client, "file" + i);
            }
            return meta.flushes() - before;
        }
    }

    @Test
    void onlyTheModuleCostsASecondFlush() throws Exception {
        assertThat(flushesOfTwentySyncs(false)).isEqualTo(20);
        assertThat(flushesOfTwentySyncs(true)).isEqualTo(40);
    }

    @Test
    void aSecondFlushThatFailsIsRepeatedBeforeTheSyncReturns() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            Node client = mount(cluster, true).getLast();
            SharedDisk.Opened meta = client.devices().getFirst();
            long before = meta.flushes();
            meta.fail(SharedDisk.Operation.FLUSH, 2);

            writeAndSync(cluster, client, "file");

            assertThat(client.get().counters().get("trans_commit_failed").get()).isOne();
            assertThat(meta.flushes() - before).isEqualTo(2);
        }
    }

    /** The disk loses each page that was not flushed only half of the time. */
    @RepeatedTest(4)
    void aSyncedFileSurvivesAPowerFailure() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            List<Node> nodes = mount(cluster, true);
            Node client = nodes.getLast();
            cluster.run(() -> {
                client.vfs().fsync(Cluster.write(client.vfs(), Vfs.ROOT_INO, "synced", new byte[100]));
                cluster.losePower();
            });
            for (Node node : nodes) {
                node.crash();
            }

            Node again = nodes.getFirst();
            again.runsModule = false;
            cluster.mountAll(List.of(again));
            assertThat(cluster.call(() -> again.vfs().lookup(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("synced")))
                            .size())
                    .isEqualTo(100);
        }
    }
}
