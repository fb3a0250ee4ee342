package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Table;

/** Prunes a bucket in which each busy minute has left a small pack and a state, with several requests at once. */
class ParallelPruneTest {
    private static final int MINUTES = PackShrinker.SMALL_PACKS;

    /** Each process names its packs differently. */
    private static final AtomicInteger PROCESSES = new AtomicInteger(1);

    /** Each minute brings a file, and removes the one of the minute before. One file stays, so that its pack does. */
    private static PruneFixture site(Path dir, int minutes) throws Exception {
        PruneFixture f = new PruneFixture(dir, 4);
        f.storage.remote = true;
        f.awaitMidnight();
        for (int i = 0; i < minutes; i++) {
            long brief = f.archived(2, 100).getFirst();
            f.publish();
            f.merge();
            f.volume.unlink(brief);
        }
        f.publish();
        f.pass(2 * DAY);
        return f;
    }

    private static Prune.Result prune(PruneFixture f, long keepSeconds) throws Exception {
        StoreLinks links = StoreLinks.of(f.agent.host, new MemoryBudget(64 << 20));
        ArchiveStore store = ArchiveStore.open(f.storage, _ -> f.storage, PROCESSES.incrementAndGet(), links);
        f.keepPast(keepSeconds);
        return TestUpkeep.prune(f.agent.context(List.of(store)), store, TestUpkeep.now());
    }

    /** Returns the number of requests that the thread of a prune makes itself, one after the other. */
    private static int roundTrips(PruneFixture f, long keepSeconds) throws Exception {
        Thread own = Thread.currentThread();
        List<String> requests = new ArrayList<>();
        f.storage.before = (method, name) -> {
            // A bucket deletes a thousand objects with one request.
            if (Thread.currentThread().equals(own) && !method.equals("delete")) {
                requests.add(method + " " + name);
            }
        };
        assertThat(prune(f, keepSeconds).problems()).as(f.output()).isZero();
        f.storage.before = (_, _) -> {};
        f.assertNothingIsLost();

        return requests.size();
    }

    @Test
    void moreBusyMinutesAddNoRoundTrips(@TempDir Path dir) throws Exception {
        int few = roundTrips(site(dir.resolve("few"), MINUTES), 90 * DAY);
        PruneFixture f = site(dir.resolve("many"), 3 * MINUTES);

        assertThat(roundTrips(f, 90 * DAY)).isLessThan(few + MINUTES);

        assertThat(f.names("packs/")).hasSize(1);
        assertThat(f.catalog.states()).hasSizeGreaterThan(2 * MINUTES);
    }

    @Test
    void theRowsOfRemovedFilesAddNoRoundTrips(@TempDir Path dir) throws Exception {
        int few = roundTripsWithUnneededRows(dir.resolve("few"), MINUTES);

        assertThat(roundTripsWithUnneededRows(dir.resolve("many"), 3 * MINUTES)).isLessThan(few + MINUTES / 2);
    }

    private static int roundTripsWithUnneededRows(Path dir, int minutes) throws Exception {
        PruneFixture f = site(dir, minutes);
        prune(f, 0);
        List.copyOf(f.volume.inodes.keySet()).subList(0, minutes / 2 - 1).forEach(f.volume::unlink);
        f.publish();
        prune(f, 0);
        int roundTrips = roundTrips(f, 0);
        assertThat(f.names(Table.FOLDER)).isNotEmpty();
        return roundTrips;
    }

    @Test
    void noPackGoesIfTheTableIsRefused(@TempDir Path dir) throws Exception {
        PruneFixture f = site(dir, MINUTES);
        List<String> packs = f.names("packs/");
        f.storage.before = (method, name) -> {
            if (method.equals("create") && name.startsWith(Table.FOLDER)) {
                throw new IOException("refused");
            }
        };

        prune(f, 90 * DAY);

        assertThat(f.output()).contains("cannot update its table").doesNotContain("about to be destroyed");
        assertThat(f.names("packs/")).containsAll(packs);
        f.storage.before = (_, _) -> {};
        assertThat(prune(f, 90 * DAY).problems()).isZero();
        f.assertNothingIsLost();
    }
}
