package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.catalog.CatalogView;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.catalog.RandomChanges;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.Host;

/**
 * Several mounts change a volume, commit at different times, merge, leave and die. A catalog that follows the changes
 * has the same files as one that is read anew, and as the mounts.
 */
@Tag("slow")
class CatalogOfClusterTest {
    /** More for a soak: {@code -Dscoutfs.rounds=200}. */
    private static final int ROUNDS = 3 * Integer.getInteger("scoutfs.rounds", 1);

    private static final int STEPS = 120;

    private final long seed = Seeds.next("CatalogOfClusterTest");

    @Test
    void followsAllCommits() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long own = seed + round;
            try (Cluster cluster = new Cluster(own, 1, 1 + own % 2);
                    Host host = Host.system();
                    CommittedCatalog catalog = new CommittedCatalog(host, cluster.meta.open())) {
                follow(own, cluster, host, catalog);
            }
        }
    }

    private static void follow(long seed, Cluster cluster, Host host, CommittedCatalog catalog) throws Exception {
        Random random = new Random(seed);
        RandomChanges changes = new RandomChanges(random, 12);
        List<Cluster.Node> nodes = List.of(cluster.member(0), cluster.client(), cluster.client());
        cluster.mountAll(nodes);
        CatalogView view = new CatalogView();
        long seq = 0;
        for (int step = 0; step < STEPS; step++) {
            Cluster.Node node = nodes.get(random.nextInt(nodes.size()));
            int count = random.nextInt(20);
            cluster.run(() -> {
                for (int i = 0; i < count; i++) {
                    changes.change(node.vfs());
                }
            });
            disturb(cluster, nodes, random);
            CommittedCatalog.Progress progress = catalog.read(seq, view);
            assertThat(progress.complete()).isTrue();
            assertThat(progress.seq()).isGreaterThanOrEqualTo(seq);
            seq = progress.seq();
            CatalogView anew = new CatalogView();
            try (CommittedCatalog other = new CommittedCatalog(host, cluster.meta.open())) {
                assertThat(other.read(0, anew).complete()).isTrue();
            }
            assertThat(view.tree()).as("seed %d, step %d", seed, step).isEqualTo(anew.tree());
        }
        for (Cluster.Node node : nodes) {
            cluster.run(() -> node.vfs().syncfs());
        }
        catalog.read(seq, view);
        Map<String, String> seen =
                cluster.call(() -> CatalogView.treeOf(nodes.getLast().vfs()));
        assertThat(view.tree()).as("seed %d", seed).isEqualTo(seen);
    }

    private static void disturb(Cluster cluster, List<Cluster.Node> nodes, Random random) throws Exception {
        Cluster.Node client = nodes.get(1 + random.nextInt(nodes.size() - 1));
        switch (random.nextInt(20)) {
            case 0 -> cluster.mergeAll();
            case 1 -> {
                client.crash();
                cluster.mountAll(List.of(client));
            }
            case 2 -> {
                cluster.run(client::unmount);
                cluster.mountAll(List.of(client));
            }
            case 3, 4, 5 -> cluster.advanceSeconds(random.nextInt(15));
            case 6, 7, 8, 9, 10, 11 ->
                cluster.run(() -> nodes.get(random.nextInt(nodes.size())).vfs().syncfs());
            default -> {
                // The changes stay in the mounts.
            }
        }
    }
}
