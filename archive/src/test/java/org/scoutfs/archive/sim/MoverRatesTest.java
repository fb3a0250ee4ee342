package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.sim.Scenario;

/** See docs/dev/simulation.md#with-movers. */
@ExtendWith(QuietEngine.class)
@Tag("simulation")
class MoverRatesTest {

    @TempDir
    private Path dir;

    /** One host cannot be faster than its link, so the rates are compared with that. The times are simulated ones. */
    @Test
    void hostsBehindTheirOwnLinksAddUp() throws Exception {
        // Sixteen take minutes.
        int hosts = Integer.getInteger("scoutfs.hosts", 3);
        double times = hosts == 3 ? 2.5 : 0.75 * hosts;
        World world = new World(1, Set.of(), Scenario.SILENT);
        try (MoverSite site = new MoverSite(world, hosts, dir)) {
            writeBacklog(site, hosts * 120);
            site.life.advance(TimeUnit.SECONDS.toNanos(11));

            site.startAgents(32);
            assertThat(links(site, "archived", site::isArchived)).isGreaterThan(times);
            site.request(BulkOrder.REQUEST_RELEASE);
            assertThat(links(site, "released", MoverSite::isReleased)).isGreaterThan(times * 2 / 3);
            site.request(BulkOrder.REQUEST_STAGE);
            assertThat(links(site, "staged", MoverSite::isStaged)).isGreaterThan(times);
            site.readAll();
        }
    }

    @Test
    void anAgentThatOnlyStagesGetsNoBatch() throws Exception {
        World world = new World(1, Set.of(), Scenario.SILENT);
        try (MoverSite site = new MoverSite(world, 2, dir)) {
            site.life.agents.start(site.life.machines.getLast(), true);
            site.startAgents(32);

            archiveBacklog(site);

            assertThat(world.batches.given).isEmpty();
        }
    }

    @Test
    void workUnderALimitIsSharedOnlyWhenThatIsLifted() throws Exception {
        World world = new World(1, Set.of(), Scenario.SILENT);
        try (MoverSite site = new MoverSite(world, 2, dir)) {
            site.startAgents(32);

            limit(site, new Traffic(Traffic.MIN_BYTES_PER_SECOND, 0, false));
            archiveBacklog(site);
            assertThat(world.batches.given).isEmpty();

            writeBacklog(site, 300);
            site.life.advance(TimeUnit.SECONDS.toNanos(10));
            limit(site, Traffic.UNLIMITED);
            archiveBacklog(site);
            assertThat(world.batches.given).as("the backlog of before").anyMatch(ino -> ino <= site.all.get(329).ino);
            assertThat(site.world.stores.getFirst().direct().statuses().reports())
                    .isNotEmpty()
                    .allMatch(status -> status.rates().sent() > 0);
            assertThat(world.events).containsKey(Event.BATCH_COPIED);
        }
    }

    /** The agents have made the store known to the volume before, and have followed the change afterwards. */
    private static void limit(MoverSite site, Traffic traffic) throws Exception {
        site.life.advance(TimeUnit.SECONDS.toNanos(5));
        site.life.cluster.run(() -> ArchiveSettings.change(
                site.first.volume(),
                site.first.node.clock,
                now -> now.with(now.stores().getFirst().withTraffic(traffic))));
        site.life.advance(TimeUnit.SECONDS.toNanos(5));
    }

    private static void writeBacklog(MoverSite site, int files) throws Exception {
        site.life.cluster.run(() -> {
            for (int i = 0; i < files; i++) {
                site.write(0, MoverSite.LINK_BYTES_PER_SECOND);
            }
        });
    }

    private static void archiveBacklog(MoverSite site) throws Exception {
        writeBacklog(site, 30);
        site.await("archived", site.world.nanos.getAsLong() + VolumeLife.PROGRESS_NANOS, site::isArchived);
    }

    /** Waits for the end of a job, and returns how many links its rate fills. */
    private static double links(MoverSite site, String done, Predicate<FileFacts> holds) throws Exception {
        long start = site.world.nanos.getAsLong();
        site.await(done, start + VolumeLife.PROGRESS_NANOS, holds);
        double links = 1e9 * site.bytes() / (site.world.nanos.getAsLong() - start) / MoverSite.LINK_BYTES_PER_SECOND;
        System.out.printf(
                "%d hosts have %s at %.1f times the rate of a link%n", site.life.machines.size(), done, links);
        return links;
    }
}
