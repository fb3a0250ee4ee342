package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.space.RecallFixture.BLOCK;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.StagedFile;

/** Programs and commands that want many small files, on a simulated mount. */
class RecallTest {
    private static final int ALICE = 1000;
    private static final int BOB = 1001;

    private RecallFixture f;
    private ProgramRecalls stager;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        f = new RecallFixture(directory);
        stager = new ProgramRecalls(TestContexts.queue(f.staging), true);
    }

    private String read(int uid, List<Long> inos) throws Exception {
        return f.serve(stager, f.program(uid, inos));
    }

    @Test
    void aCommandReadsEachPackOnceInWhateverOrderItNamesTheFiles() throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>(f.released(100, BLOCK + 1));
            files.addAll(f.released(100, 1));
            Collections.shuffle(files, new Random(1));

            try (BulkStage stage = new BulkStage(f.staging.context(), false)) {
                for (long ino : files) {
                    stage.add(ino, null);
                }
                assertThat(stage.finish()).isZero();
            }

            assertThat(f.online(files)).isEqualTo(files);
            assertThat(f.storage.reads).hasSize(2);
        });
    }

    @Test
    void aCommandReadsARestoredPackWithTwoRequests() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(30, 100);
            long start = f.node.host.clock().nanoTime();
            f.storage.cold = _ -> f.node.host.clock().nanoTime() - start < 10_000_000_000L;

            try (BulkStage stage = new BulkStage(f.staging.context(), false)) {
                for (long ino : files) {
                    stage.add(ino, null);
                }
                assertThat(stage.finish()).isZero();
            }

            assertThat(f.online(files)).isEqualTo(files);
            assertThat(f.storage.reads).hasSize(2);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProgramThatReadsInAnotherOrderOnAFullDeviceDoesNotGetTheSameFilesAgainAndAgain(boolean backwards)
            throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>(f.released(48, BLOCK).reversed());
            if (!backwards) {
                Collections.shuffle(files, new Random(1));
            }
            Volume.Space little = new Volume.Space(1000L * BLOCK, 340L * BLOCK);
            stager = new ProgramRecalls(TestContexts.queue(f.staging(f.withSpace(() -> little))), true);

            for (long ino : files) {
                assertThat(read(ALICE, List.of(ino))).isEqualTo("done");
                for (long online : f.online(files)) {
                    f.release(online);
                }
                f.pause(1);
            }

            assertThat(f.log.get(AgentCount.FILES_STAGED)).isLessThanOrEqualTo(2L * files.size());
        });
    }

    @Test
    void zerosBecomeAHole() throws Exception {
        f.run(() -> {
            long zeros = f.file(Volume.ROOT, new byte[2 * BLOCK]);
            f.archiveAndRelease();
            f.request(ALICE, List.of(zeros));

            assertThat(new RequestedRecalls(TestContexts.queue(f.staging), () -> true).drain())
                    .isTrue();

            assertThat(f.online(List.of(zeros))).hasSize(1);
            assertThat(f.facts(zeros).stat().onlineBlocks()).isZero();
        });
    }

    @Test
    void theMountTakesContentsOnlyForAWhollyOfflineFileOfTheirVersionAndSize() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(3, 100);
            f.staging.stageNow(files.get(0));
            MemorySegment wrong = MemorySegment.ofArray(new byte[100]);
            long version = f.facts(files.get(0)).version();

            assertThat(f.volume.stageAndMark(
                            List.of(
                                    new StagedFile(files.get(0), version, wrong),
                                    new StagedFile(files.get(1), version + 1, wrong),
                                    new StagedFile(files.get(2), version, wrong.asSlice(1)),
                                    new StagedFile(Volume.ROOT, version, wrong),
                                    new StagedFile(12_345, version, wrong)),
                            List.of()))
                    .isEmpty();

            assertThat(f.online(files)).containsExactly(files.get(0));
        });
    }

    @Test
    void oneReadBringsOneFileAndTheWindowGrowsFromThere() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(200, 100);

            assertThat(read(ALICE, files.subList(0, 1))).isEqualTo("done");
            assertThat(f.online(files)).isEqualTo(files.subList(0, 1));
            assertThat(read(BOB, files.subList(199, 200))).isEqualTo("done");
            assertThat(f.online(files)).hasSize(2);
            assertThat(read(ALICE, files.subList(1, 2))).isEqualTo("done");
            assertThat(f.online(files.subList(0, 199))).isEqualTo(files.subList(0, 6));

            assertThat(read(ALICE, files)).isEqualTo("done");
            assertThat(f.storage.reads).hasSize(8);
        });
    }

    @Test
    void aPauseEndsAWalk() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(20, 100);
            assertThat(read(ALICE, files.subList(0, 1))).isEqualTo("done");
            f.pause(31);
            assertThat(read(ALICE, files.subList(1, 2))).isEqualTo("done");

            assertThat(f.online(files)).hasSize(2);
        });
    }

    @Test
    void aWalkInAnotherOrderThanThatOfDirectoryAndPackNeedsFewRequests() throws Exception {
        f.run(() -> {
            List<Long> walked = new ArrayList<>();
            long one = f.directory("one");
            long other = f.directory("other");
            for (int i = 0; i < 150; i++) {
                walked.addAll(f.files(one, 1, 100));
                f.files(other, 1, 100);
            }
            f.archiveAndRelease();
            Collections.shuffle(walked, new Random(1));

            assertThat(read(ALICE, walked)).isEqualTo("done");

            assertThat(f.storage.reads).hasSizeLessThan(10);
        });
    }

    @Test
    void aWalkGoesOnInTheNextDirectories() throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                files.addAll(f.files(f.directory("d" + i), 2, 100));
            }
            f.archiveAndRelease();

            assertThat(read(ALICE, files)).isEqualTo("done");

            assertThat(f.storage.reads).hasSizeLessThan(10);
        });
    }

    @Test
    void aLongWalkGetsLargerFilesAndTheNextPacksToo() throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>(f.released(300, 100));
            List<Long> later = new ArrayList<>(f.released(1, 2 << 20));
            later.addAll(f.released(20, 100));

            assertThat(read(ALICE, files.subList(0, 200))).isEqualTo("done");
            assertThat(f.online(later)).isEmpty();
            assertThat(read(ALICE, files)).isEqualTo("done");

            assertThat(f.online(later)).isEqualTo(later);
        });
    }

    @Test
    void nothingIsReadAheadIntoTightSpace() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(20, 100);
            Volume tight = f.withSpace(() -> new Volume.Space(100 << 20, 9 << 20));
            stager = new ProgramRecalls(TestContexts.queue(f.staging(tight)), true);

            assertThat(read(ALICE, files.subList(0, 3))).isEqualTo("done");

            assertThat(f.online(files)).hasSize(3);
        });
    }

    @Test
    void fewerFilesAreReadAheadIntoLittleSpace() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(20, 256 << 10);
            long reserve = new Volume.Space(100 << 20, 0).reserveBytes();
            Volume little = f.withSpace(() -> new Volume.Space(100 << 20, 2 * reserve + (3 << 20)));
            stager = new ProgramRecalls(TestContexts.queue(f.staging(little)), true);

            assertThat(read(ALICE, files.subList(0, 2))).isEqualTo("done");

            assertThat(f.online(files)).isEqualTo(files.subList(0, 3));
        });
    }

    @Test
    void noRestoreIsOrderedForNeighbours() throws Exception {
        f.run(() -> {
            long directory = f.directory("d");
            List<Long> warm = f.files(directory, 10, 100);
            f.archiveAndRelease();
            List<Long> cold = f.files(directory, 30, 100);
            f.archiveAndRelease();
            f.storage.cold = f.place(cold.getFirst()).object()::equals;

            assertThat(read(ALICE, warm)).isEqualTo("done");

            assertThat(f.storage.ordered).isEmpty();
            assertThat(f.online(cold)).isEmpty();
        });
    }

    @Test
    void usersWhoWaitTakeTurns() throws Exception {
        f.run(() -> {
            List<String> packs = new ArrayList<>();
            List<CompletableFuture<String>> programs = new ArrayList<>();
            List<Long> files = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                files.addAll(f.released(1, 100));
                packs.add(f.place(files.get(i)).object());
            }
            for (int i = 0; i < 5; i++) {
                programs.add(f.program(i < 4 ? ALICE : BOB, files.subList(i, i + 1)));
            }
            assertThat(f.volume.waitingPrograms(files.subList(3, 5)))
                    .extracting(program -> program.uid() + " " + program.tid())
                    .containsExactly("1000 77", "1001 77");
            List<Runnable> threads = new ArrayList<>();
            try (Workers one = new Workers("stage", 1, (_, work) -> threads.add(work))) {
                stager = new ProgramRecalls(TestContexts.queue(f.staging, one), true);
                stager.serve();
                f.node.host.threads().platform("stage", threads.getFirst());
                for (CompletableFuture<String> program : programs) {
                    assertThat(f.serve(stager, program)).isEqualTo("done");
                }
            }

            assertThat(f.storage.reads.subList(0, 2)).containsExactly(packs.get(0), packs.get(4));
        });
    }

    @Test
    void withoutRecallsOnlyRequestedFilesAreWaitedFor() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(10, 100);
            stager = new ProgramRecalls(TestContexts.queue(f.staging), false);
            f.request(BOB, files.subList(0, 2));

            assertThat(read(ALICE, files.subList(0, 2))).isEqualTo("done");
            assertThat(read(ALICE, files.subList(2, 3))).isEqualTo("ENODATA");
            assertThat(read(ALICE, files.subList(3, 4))).isEqualTo("ENODATA");

            assertThat(f.online(files)).hasSize(2);
            assertThat(f.log.get(AgentCount.WAITS_REFUSED)).isEqualTo(2);
            assertThat(f.lines.toString()).containsOnlyOnce("--no-recall");
        });
    }
}
