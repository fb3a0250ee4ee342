package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.rules.ReviewPosition;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.format.Marks;
import org.scoutfs.host.Simulation;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** The sums and rates that a real agent keeps, in simulated time. */
@Tag("slow")
class FiguresInAgentTest {
    private static final int BLOCK = 4096;
    private static final ReleasePolicy AT_ONCE = new ReleasePolicy(0, 101, 101, 0);

    private RuledVolume v;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        v = new RuledVolume(directory);
    }

    @AfterEach
    void close() {
        v.close();
    }

    private void run(Simulation.Body body) throws Exception {
        Callable<Boolean> test = () -> {
            body.run();
            v.stop();
            return true;
        };
        v.cluster.together(List.of(test), 3600);
    }

    private void awaitSums(long offlineBlocks, long excludedBlocks) throws Exception {
        ContentSums sums = new ContentSums(offlineBlocks * BLOCK, excludedBlocks * BLOCK);
        v.await(sums.toString(), () -> sums.equals(DiskState.of(v.volume).sums()));
    }

    @Test
    void theSumsFollowReleasesStubsRecallsRulesAndRemovals() throws Exception {
        run(() -> {
            v.setRules("[[rule]];path = '/tmp';archive = false;[[rule]];files = '*.mov';stub = '8K'");
            long file = v.create("/f", 3 * BLOCK);
            long movie = v.create("/a.mov", 12 * BLOCK);
            v.create("/tmp/f", 5 * BLOCK);
            assertThat(DiskState.of(v.volume).sums()).isNull();
            v.start(AT_ONCE);
            awaitSums(13, 5);
            v.stop();

            v.start(ReleasePolicy.NEVER);
            v.read(file);
            v.move("/tmp/f", "/kept");
            awaitSums(10, 0);
            v.vfs.unlink(CALLER, Volume.ROOT, RuledVolume.name("/a.mov"));
            v.vfs.forget(movie, 1);
            awaitSums(0, 0);
        });
    }

    @Test
    void aReleaseLeavesTheReviewNothingToChange() throws Exception {
        run(() -> {
            long file = v.create("/f", 3 * BLOCK);
            v.vfs.syncfs();
            v.agent(AT_ONCE, v.stores, true, false).run();
            long seq = v.facts(file).metaSeq();

            v.start(ReleasePolicy.NEVER);
            v.pause(30);

            awaitSums(3, 0);
            assertThat(v.facts(file).metaSeq()).isEqualTo(seq);
        });
    }

    /** A volume that was changed from format version 1 has records, but no marks. */
    @Test
    void anArchivedFileWithoutMarksIsReleased() throws Exception {
        run(() -> {
            long file = v.create("/f", 3 * BLOCK);
            v.vfs.syncfs();
            v.agent(ReleasePolicy.NEVER, v.stores, true, false).run();
            for (long ino : List.of(file, Volume.ROOT)) {
                for (String name : v.facts(ino).attributes().keySet()) {
                    if (name.startsWith(Marks.INDEX) || name.equals(Marks.PLAIN + "review")) {
                        v.set(ino, name, null);
                    }
                }
            }

            v.start(AT_ONCE);

            awaitSums(3, 0);
        });
    }

    @Test
    void filesThatWereReviewedWithoutTheSumsAreCountedOnce() throws Exception {
        run(() -> {
            long file = v.create("/f", 3 * BLOCK);
            v.vfs.syncfs();
            v.agent(AT_ONCE, v.stores, true, false).run();
            v.indexes().change(ContentSums.offline(v.facts(file), 0), VolumeIndexes.Failed.THROW);
            new ReviewPosition(new SeqEntry(v.facts(file).metaSeq() + 1, 0), Rules.NONE.id(), v.now())
                    .write(v.volume, v.indexes());
            v.set(Volume.ROOT, Marks.PLAIN + "summed", null);
            assertThat(DiskState.of(v.volume).sums()).isNull();

            v.start(ReleasePolicy.NEVER);

            awaitSums(3, 0);
        });
    }

    @Test
    void theFirstStatusKnowsWhoArchivesAndTheRateEndsWithTheWork() throws Exception {
        run(() -> {
            ArchiveStore store = v.stores.getFirst();
            v.create("/f", 100 * BLOCK);
            v.start(ReleasePolicy.NEVER);
            v.await("a status", () -> !store.statuses().list().isEmpty());
            assertThat(ArchiveProgress.archiverOf(store.statuses().reports(), v.now()))
                    .isNotNull();

            v.await("a rate", () -> rates(store).archiving() > 0);
            assertThat(rates(store).archiving()).isBetween(100L * BLOCK / 70, 100L * BLOCK / 5);
            v.await("no rate", () -> rates(store).equals(AgentStatus.Rates.NONE));
        });
    }

    @Test
    void aFileThatIsNotInTheIndexYetCountsBesideThoseThatAre() throws Exception {
        run(() -> {
            v.create("/listed", BLOCK);
            v.pause(35);
            // The open transaction of the other mount is now the older one, and so holds the index back.
            v.directory("/d");
            v.vfs.syncfs();
            v.create("/unlisted", 9 * BLOCK);
            v.vfs.syncfs();

            assertThat(v.volume.changed(ChangeIndex.START, 10)).hasSize(1);
            assertThat(ArchiveBacklog.of(v.volume, v.stores.getFirst()).diskOnly())
                    .isEqualTo(DiskOnly.of(10 * BLOCK));
        });
    }

    @Test
    void aFileWithoutACopyCountsOnceWhateverStoresItWaitsFor() throws Exception {
        run(() -> {
            v.setRules("[[rule]];path = '/tape';stores = ['tape']");
            v.create("/copied", BLOCK);
            v.create("/tape/f", 2 * BLOCK);
            v.vfs.syncfs();
            v.agent(ReleasePolicy.NEVER, List.of(v.stores.getLast()), true, false)
                    .run();
            v.create("/both", 4 * BLOCK);
            v.vfs.syncfs();

            assertThat(ArchiveBacklog.of(v.volume, v.stores.getLast()).diskOnly())
                    .isEqualTo(DiskOnly.of(4 * BLOCK));
            DiskOnly all = DiskOnly.NONE;
            for (ArchiveStore store : v.stores) {
                all = all.union(ArchiveBacklog.of(v.volume, store).diskOnly());
            }
            assertThat(all.bytes()).isEqualTo(6 * BLOCK);
        });
    }

    private AgentStatus.Rates rates(ArchiveStore store) throws IOException {
        return ArchiveProgress.of(store, v.clock())
                .reports()
                .current()
                .getFirst()
                .rates();
    }
}
