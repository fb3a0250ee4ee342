package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/** Staging beside cold objects, damaged ones, and a data device that is nearly full. */
@Timeout(60)
class StageLimitsTest {
    @TempDir
    private Path dir;

    private AgentFixture f;
    private static final int PART = AgentFixture.PART;
    private TestStorage bucket;
    private ArchiveStore store;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir, true);
        bucket = new TestStorage(f.root);
        store = bucket.open();
    }

    private void free(long bytes) {
        // a twentieth is left to writers
        f.volume.space = new Volume.Space(200L * PART, 10L * PART + bytes);
    }

    private long onlineBytes(long ino) {
        FakeVolume.Inode inode = f.volume.inode(ino);
        return (inode.blocks() - (long) inode.offline.cardinality()) * FakeVolume.BLOCK;
    }

    @Test
    void aRecallOfAFileThatDoesNotFitBringsWhatIsReadAndLeavesTheReserve() throws Exception {
        long film = f.released(bytes(1, 8 * PART));
        long small = f.released(bytes(2, 5000));
        free(2L * PART + 8192);
        ProgramRecalls stager = f.stager();

        f.volume.somebodyReads(film, PART / FakeVolume.BLOCK);
        stager.serve();
        assertThat(f.volume.waiting).isEmpty();
        assertThat(onlineBytes(film)).isEqualTo(2L * PART);

        f.volume.somebodyReads(film, 0);
        f.volume.somebodyReads(small, 0);
        stager.serve();
        assertThat(f.volume.waiting).extracting(Waiting::ino).containsExactly(film);
        assertThat(f.volume.failedBlocks).isEmpty();
        assertThat(TestStatus.troubles(f.log)).contains("staging_problem inode " + film, "left to writers");

        free(100L * PART);
        f.clock.pass(5);
        stager.serve();
        assertThat(Arrays.equals(f.volume.inode(film).bytes, bytes(1, 8 * PART)))
                .isTrue();
    }

    @Test
    void aRefusalDoesNotCountWhatWasJustStagedAsFree() throws Exception {
        f.volume.space = new Volume.Space(100L << 20, 16L << 20);
        StageSpace space = new StageSpace(f.volume, f.clock, Pressure.none(f.clock));
        assertThat(space.reserve(8L << 20, StageSpace.Claim.AHEAD)).isTrue();
        assertThat(space.reserve(4L << 20, StageSpace.Claim.AHEAD)).isFalse();

        assertThat(space.demandAndFail(4L << 20, StageSpace.Claim.AHEAD))
                .hasMessageContaining("needs 4.00 MiB, but the data device has about 8.00 MiB free, and 5.00 MiB");
    }

    @Test
    void theWatermarkMakesRoomBeforeRecallsStop() {
        free(PART);
        assertThat(new ReleasePolicy(-1, 99, 98, 0).excess(f.volume.space, Pressure.none(f.clock)))
                .isPositive();
        assertThat(ReleasePolicy.NEVER.excess(f.volume.space, Pressure.none(f.clock)))
                .isZero();
    }

    @Test
    void aCommandOrdersAllRestoresAtOnceAndGoesOnPastFilesThatFail() throws Exception {
        long damaged = f.released(bytes(1, 2 << 20));
        long tooLarge = f.released(bytes(2, 8 * PART));
        List<Long> cold = List.of(f.released(bytes(3, 2 << 20)), f.released(bytes(4, 100)), f.released(bytes(5, 100)));
        Files.delete(TestStores.path(store, f.record(damaged).location()));
        free(7L * PART);
        long start = f.clock.seconds();
        Set<String> objects = new HashSet<>();
        for (long ino : cold) {
            objects.add(f.record(ino).location().object());
        }
        bucket.cold = name ->
                objects.contains(name) && (bucket.ordered.size() < cold.size() || f.clock.seconds() < start + 3600);

        try (BulkStage stage = new BulkStage(TestContexts.of(f.volume, List.of(store), f.host, f.log), false)) {
            stage.addAll();
            assertThat(stage.finish()).isEqualTo(2);
        }

        assertThat(cold).allMatch(ino -> f.volume.inode(ino).offline.isEmpty());
        assertThat(onlineBytes(tooLarge)).isZero();
        assertThat(f.clock.seconds() - start).isBetween(3600L, 3900L);
        assertThat(f.lines.toString())
                .contains(
                        "waiting for 3 files in 3 objects of cold storage",
                        "inode " + damaged + ": object ",
                        "inode " + tooLarge + ": ");
    }

    @Test
    void verifyWaitsForColdCopiesToo() throws Exception {
        f.released(bytes(1, 2 << 20));
        f.released(bytes(2, 100));
        bucket.cold = _ -> bucket.ordered.size() < 2;
        Findings verifier =
                TestUpkeep.verify(f.context(List.of(store)), store, new Verification.Options(false, true, null));
        assertThat(verifier.summary()).startsWith("verified 2 objects").contains("damaged or missing 0");
    }

    @Test
    void aCopyThatIsLostInOneOfTwoStoresIsShownAlthoughTheReadSucceeds() throws Exception {
        TestStores.createPacked(dir.resolve("second"), 8, f.volume.fsid());
        ArchiveStore second = ArchiveStore.open(dir.resolve("second"), 2);
        long ino = f.volume.create(bytes(1, 5000));
        f.archiver(second).pass(false);
        f.archiver(store).pass(false);
        f.release(ino);
        Files.delete(TestStores.path(store, f.record(ino).location()));

        f.staging(List.of(store, second), false).stageNow(ino);

        assertThat(ArchiveProgress.of(store, f.clock).troubles()).containsOnlyKeys(ArchiveTrouble.DAMAGED);
        assertThat(ArchiveProgress.of(second, f.clock).troubles()).isEmpty();
        f.volume.unlink(ino);
        DamagedCopies.removeObsolete(f.volume, store);
        assertThat(ArchiveProgress.of(store, f.clock).troubles())
                .as("earlier states may need the copy")
                .containsOnlyKeys(ArchiveTrouble.DAMAGED);
    }
}
