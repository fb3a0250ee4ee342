package org.scoutfs.archive.prune;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.prune.PruneFixture.DAY;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.transfer.MemoryBudget;
import org.scoutfs.archive.transfer.StoreLinks;
import org.scoutfs.archive.upkeep.PackShrinker;
import org.scoutfs.archive.upkeep.Prune;

/** Prunes a bucket in which each busy minute has left a small pack and a state, with several requests at once. */
class ParallelPruneTest {
    private static final int MINUTES = PackShrinker.SMALL_PACKS;

    /** Each process names its packs differently. */
    private static final AtomicInteger PROCESSES = new AtomicInteger(1);

    /** Each minute brings a file, and removes the one of the minute before. One file stays, so that its pack does. */
    private static PruneFixture site(Path dir, int minutes) throws Exception {
        PruneFixture f = new PruneFixture(dir, 4);
        f.storage.remote = true;
        f.pass(DAY - f.agent.clock.seconds() % DAY);
        for (int i = 0; i < minutes; i++) {
            long brief = f.archived(2, 100).getFirst();
            f.publish();
            f.catalog.merge(Objects.requireNonNull(f.catalog.latest()));
            f.volume.unlink(brief);
        }
        f.publish();
        f.pass(2 * DAY);
        return f;
    }

    private static Prune.Result prune(PruneFixture f, long keepSeconds) throws Exception {
        StoreLinks links = StoreLinks.of(f.agent.host, new MemoryBudget(64 << 20));
        ArchiveStore store = ArchiveStore.open(f.storage, _ -> f.storage, PROCESSES.incrementAndGet(), links);
        return new Prune(f.volume, store, f.agent.host, f.agent.log, new PruneOptions(0, keepSeconds, false)).run();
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
        assertThat(f.names("catalog/ended/")).hasSizeGreaterThan(2 * MINUTES);
    }

    @Test
    void theListsOfRemovedFilesAddNoRoundTrips(@TempDir Path dir) throws Exception {
        int few = roundTripsWithUnneededLists(dir.resolve("few"), MINUTES);

        assertThat(roundTripsWithUnneededLists(dir.resolve("many"), 3 * MINUTES))
                .isLessThan(few + MINUTES / 2);
    }

    private static int roundTripsWithUnneededLists(Path dir, int minutes) throws Exception {
        PruneFixture f = site(dir, minutes);
        prune(f, 0);
        List.copyOf(f.volume.inodes.keySet()).subList(0, minutes / 2 - 1).forEach(f.volume::unlink);
        f.publish();
        prune(f, 0);
        int roundTrips = roundTrips(f, 0);
        assertThat(f.names("moved/")).hasSize(minutes);
        return roundTrips;
    }

    @Test
    void aStateStaysWholeIfItsThinnedFormIsRefused(@TempDir Path dir) throws Exception {
        PruneFixture sound = site(dir.resolve("sound"), MINUTES);
        prune(sound, 90 * DAY);
        PruneFixture f = site(dir.resolve("refusing"), MINUTES);
        refuseTheFifthPut(f, "catalog/ended/");

        prune(f, 90 * DAY);

        assertThat(f.output()).contains("some states stay whole");
        assertThat(f.catalog.states()).hasSize(sound.catalog.states().size() + 1);
        assertThat(f.catalog.allStates()).hasSameSizeAs(sound.catalog.allStates());
        f.assertNothingIsLost();
    }

    @Test
    void noPackGoesIfAListOfMovesIsRefused(@TempDir Path dir) throws Exception {
        PruneFixture f = site(dir, MINUTES);
        List<String> packs = f.names("packs/");
        refuseTheFifthPut(f, "moved/");

        assertThatThrownBy(() -> prune(f, 90 * DAY)).hasMessageContaining("refused");

        assertThat(f.names("packs/")).containsAll(packs);
        assertThat(prune(f, 90 * DAY).problems()).isZero();
        f.assertNothingIsLost();
    }

    private static void refuseTheFifthPut(PruneFixture f, String folder) {
        AtomicInteger puts = new AtomicInteger();
        f.storage.before = (method, name) -> {
            if (method.equals("put") && name.startsWith(folder) && puts.incrementAndGet() == 5) {
                throw new IOException("refused");
            }
        };
    }
}
