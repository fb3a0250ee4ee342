package org.scoutfs.manyhosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What must not grow with the number of mounts, in counts and simulated time. The seed is fixed. */
class ManyHostsTest {
    private static final long SEED = 1;
    private static final int MOUNTS = 32;

    @Test
    void mountsThatSyncAtTheSameTimeShareSuperBlocks() throws Exception {
        try (Hosts hosts = new Hosts(SEED, MOUNTS)) {
            Figures synced = hosts.all(caller -> caller.syncFor(TimeUnit.MILLISECONDS.toNanos(50)));
            assertThat(synced.commits()).isGreaterThan(synced.superBlocks() * MOUNTS / 8);
        }
    }

    @Test
    @Tag("slow")
    void allGoOnAfterTheLeadersDeathAsSoonAsThree() throws Exception {
        try (Hosts three = new Hosts(SEED, 3);
                Hosts many = new Hosts(SEED, MOUNTS)) {
            assertThat(many.killLeader()).isLessThan(three.killLeader() + TimeUnit.SECONDS.toNanos(2));
        }
    }

    @Test
    @Tag("slow")
    void aboutEightMountsLookAtAnOrphanInEachPeriod() throws Exception {
        int periods = 6;
        try (Hosts hosts = new Hosts(SEED, MOUNTS)) {
            hosts.keepUnlinkedFiles();
            hosts.finalizeLogTrees();
            hosts.awaitMerge();
            long before = hosts.count("orphan_scan_item");
            hosts.idle(10 * periods);
            long looks = hosts.count("orphan_scan_item") - before;
            assertThat(looks / Hosts.UNLINKED_FILES / periods).isBetween(4L, 12L);
        }
    }
}
