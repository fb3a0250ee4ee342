package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.catalog.CatalogView;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.catalog.RandomChanges;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.Vfs;

/**
 * A catalog is read right after a write that the disk has only in its cache, and then all power fails. What the volume
 * becomes afterwards is followed as if nothing had been.
 */
@Tag("slow")
class CatalogAfterPowerCutTest {
    /** More for a soak: {@code -Dscoutfs.rounds=20}. */
    private static final int CUTS = 30 * Integer.getInteger("scoutfs.rounds", 1);

    private final long seed = Seeds.next("CatalogAfterPowerCutTest");

    @Test
    void nothingOfALostCommitStays() throws Exception {
        for (int cut = 0; cut < CUTS; cut++) {
            long own = seed + cut;
            try (Cluster cluster = new Cluster(own, 1);
                    Host host = Host.system();
                    CommittedCatalog catalog = new CommittedCatalog(host, cluster.meta.open())) {
                follow(own, cluster, host, catalog);
            }
        }
    }

    private static void follow(long seed, Cluster cluster, Host host, CommittedCatalog catalog) throws Exception {
        Random random = new Random(seed);
        RandomChanges changes = new RandomChanges(random, 12);
        Cluster.Node node = cluster.member(0);
        cluster.mountAll(List.of(node));
        cluster.run(() -> change(node.vfs(), changes));
        CatalogView view = new CatalogView();

        BooleanSupplier dead = node.dieAfterWrites(1 + random.nextInt(40));
        Vfs dying = node.vfs();
        node.host.threads().virtual("user", () -> {
            try {
                while (true) {
                    change(dying, changes);
                }
            } catch (FsException e) {
                assertThat(dead.getAsBoolean()).as("%s", e).isTrue();
            }
        });
        assertThat(cluster.simulation.advanceUntil(TimeUnit.MINUTES.toNanos(1), dead))
                .isTrue();
        long seq = catalog.read(0, view).seq();
        cluster.losePower();
        node.crash();

        cluster.mountAll(List.of(node));
        cluster.run(() -> {
            for (int i = 0; i < 5; i++) {
                change(node.vfs(), changes);
            }
        });
        assertThat(catalog.read(seq, view).complete()).isTrue();
        CatalogView anew = new CatalogView();
        try (CommittedCatalog other = new CommittedCatalog(host, cluster.meta.open())) {
            assertThat(other.read(0, anew).complete()).isTrue();
        }
        assertThat(view.tree()).as("seed %d", seed).isEqualTo(anew.tree());
    }

    private static void change(Vfs vfs, RandomChanges changes) throws FsException {
        for (int i = 0; i < 3; i++) {
            changes.change(vfs);
        }
        vfs.syncfs();
    }
}
