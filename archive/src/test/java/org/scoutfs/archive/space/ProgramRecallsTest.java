package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.PART;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Errno;
import org.scoutfs.format.SpaceOffer;

/** Who waits gets what was archived, or an error when that is lost, or goes on waiting. */
class ProgramRecallsTest {
    private static final int PART_BLOCKS = PART / FakeVolume.BLOCK;

    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir);
    }

    private Path object(long ino) throws IOException {
        return TestStores.path(f.store(), f.record(ino).location());
    }

    @Test
    void bringsBackFromTheBlockThatIsWaitedForOn() throws Exception {
        byte[] contents = bytes(1, 3 * PART + 10);
        long ino = f.released(contents);
        f.volume.somebodyReads(ino, PART_BLOCKS + 5);
        assertThat(f.stager().serve()).isEqualTo(1);
        assertThat(f.volume.stagedOffsets).containsExactly((long) PART, 2L * PART, 3L * PART, 0L);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(contents);
        assertThat(f.volume.waiting).isEmpty();
        assertThat(f.log.get(AgentCount.FILES_STAGED)).isEqualTo(1);
        assertThat(f.log.get(AgentCount.BYTES_STAGED)).isEqualTo(contents.length);
    }

    @Test
    void whoeverWaitsForAnotherPartMeanwhileIsNext() throws Exception {
        byte[] contents = bytes(1, 4 * PART);
        long ino = f.released(contents);
        ProgramRecalls stager = f.stager();
        AtomicBoolean once = new AtomicBoolean();
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.STAGE && once.compareAndSet(false, true)) {
                f.volume.somebodyReads(i, 3 * PART_BLOCKS);
                stager.serve();
            }
        };
        f.volume.somebodyReads(ino, 0);
        stager.serve();
        assertThat(f.volume.stagedOffsets).containsExactly(0L, 3L * PART, (long) PART, 2L * PART);
    }

    @Test
    void oneDamagedPartFailsOnlyWhoWaitsForIt() throws Exception {
        byte[] contents = bytes(1, 3 * PART);
        long ino = f.released(contents);
        byte[] stored = Files.readAllBytes(object(ino));
        stored[PART + 7] ^= 1;
        Files.write(object(ino), stored);
        f.volume.somebodyReads(ino, 0);
        f.volume.somebodyReads(ino, PART_BLOCKS + 1);
        f.volume.somebodyReads(ino, 2 * PART_BLOCKS);
        f.stager().serve();
        assertThat(f.volume.failedBlocks).containsExactly(PART_BLOCKS + 1L);
        assertThat(f.volume.waiting).isEmpty();
        assertThat(f.log.get(AgentCount.WAITS_FAILED)).isEqualTo(1);
        assertThat(f.lines.toString()).contains("are not those that were archived");
        assertThat(f.volume.inode(ino).offline.cardinality()).isEqualTo(PART_BLOCKS);
        assertThat(Arrays.copyOf(f.volume.inode(ino).bytes, PART)).isEqualTo(Arrays.copyOf(contents, PART));
    }

    @Test
    void aMissingObjectFailsAllWhoWait() throws Exception {
        long ino = f.released(bytes(1, 2 * PART));
        Files.delete(object(ino));
        f.volume.somebodyReads(ino, 0);
        f.volume.somebodyReads(ino, PART_BLOCKS);
        f.stager().serve();
        assertThat(f.volume.failedBlocks).containsExactly(0L, (long) PART_BLOCKS);
        assertThat(f.lines.toString()).contains("2 waiting operations fail", "is missing");
        assertThat(TestStatus.troubles(f.log)).startsWith("lost_problem ").contains("is missing");
    }

    @Test
    void whileTheStoreIsNotMountedWhoWaitsGoesOnWaiting() throws Exception {
        byte[] contents = bytes(1, 5000);
        long ino = f.released(contents);
        f.volume.somebodyReads(ino, 0);
        ProgramRecalls stager = f.stager();
        Path away = Files.move(f.root, dir.resolve("away"));
        Files.createDirectory(f.root);
        stager.serve();
        assertThat(f.volume.failedBlocks).isEmpty();
        assertThat(f.volume.waiting).hasSize(1);
        assertThat(f.log.get(AgentCount.STAGES_PUT_OFF)).isEqualTo(1);
        Files.delete(f.root);
        Files.move(away, f.root);
        stager.serve();
        assertThat(f.volume.waiting).as("not at once again").hasSize(1);
        f.clock.pass(5);
        stager.serve();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(contents);
    }

    @Test
    void withoutSpaceWhoWaitsGoesOnWaiting() throws Exception {
        long ino = f.released(bytes(1, 5000));
        f.volume.somebodyReads(ino, 0);
        f.volume.stageFails = Errno.ENOSPC;
        ProgramRecalls stager = f.stager();
        stager.serve();
        assertThat(f.volume.waiting).hasSize(1);
        assertThat(f.lines.toString()).contains("the volume has no space for it");
        assertThat(TestStatus.troubles(f.log))
                .startsWith("staging_problem ")
                .contains("the volume has no space for it");
        f.volume.stageFails = null;
        f.clock.pass(5);
        stager.serve();
        assertThat(TestStatus.troubles(f.log)).isEmpty();
        assertThat(f.volume.waiting).isEmpty();
    }

    @Test
    void oneFileThatTheVolumeDoesNotTakeDoesNotHoldUpTheOthers() throws Exception {
        long bad = f.released(bytes(1, 5000));
        long good = f.released(bytes(2, 5000));
        f.volume.somebodyReads(bad, 0);
        f.volume.stageFails = Errno.EIO;
        ProgramRecalls stager = f.stager();
        stager.serve();
        f.volume.stageFails = null;
        f.volume.somebodyReads(good, 0);
        stager.serve();
        assertThat(f.volume.waiting).extracting(w -> w.ino()).containsExactly(bad);
        f.clock.pass(5);
        stager.serve();
        assertThat(f.volume.waiting).isEmpty();
    }

    @Test
    void aFileWithoutANameFailsWhoWaits() throws Exception {
        long ino = f.released(bytes(1, 5000));
        f.volume.somebodyReads(ino, 1);
        f.volume.inode(ino).named = false;
        f.stager().serve();
        assertThat(f.volume.failedBlocks).containsExactly(1L);
        assertThat(f.lines.toString()).contains("it was removed");
    }

    @Test
    void aFileThatIsTruncatedAndWrittenMeanwhileIsLeftAlone() throws Exception {
        long ino = f.released(bytes(1, 2 * PART));
        f.volume.somebodyReads(ino, 0);
        byte[] other = bytes(2, 3 * PART);
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.STAGE && f.volume.stagedOffsets.size() == 1) {
                f.volume.write(i, other);
            }
        };
        f.stager().serve();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(other);
        assertThat(f.volume.failedBlocks).isEmpty();
    }

    @Test
    void aFileThatGrowsMeanwhileComesBackAtItsNewVersion() throws Exception {
        byte[] contents = bytes(1, 2 * PART + 100);
        long ino = f.released(contents);
        f.volume.somebodyReads(ino, 0);
        AtomicBoolean once = new AtomicBoolean();
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.STAGE && once.compareAndSet(false, true)) {
                f.volume.grow(i, 3 * PART);
            }
        };
        ProgramRecalls stager = f.stager();
        stager.serve();
        stager.serve();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(Arrays.copyOf(contents, 3 * PART));
        assertThat(f.volume.inode(ino).offline.isEmpty()).isTrue();
        assertThat(f.volume.failedBlocks).isEmpty();
    }

    @Test
    void whatSomebodyElseReleasedUnarchivedFailsInsteadOfComingBackWrong() throws Exception {
        long ino = f.volume.create(bytes(1, 5000));
        f.archiver().pass(false);
        f.clock.pass(1);
        f.volume.write(ino, bytes(2, 9000));
        f.volume.inode(ino).offline.set(0, 3);
        f.volume.somebodyReads(ino, 0);
        f.stager().serve();
        assertThat(f.volume.stagedOffsets).isEmpty();
        assertThat(f.volume.failedBlocks).containsExactly(0L);
        assertThat(f.lines.toString()).contains("something else released it");
    }

    @Test
    void anObjectWithoutARecordIsStagedOnlyOnAnAdministratorsWord() throws Exception {
        long ino = f.volume.create(bytes(1, 5000));
        f.archiver().pass(false);
        String old = f.volume.inode(ino).record;
        byte[] contents = bytes(2, 5000);
        f.volume.write(ino, contents);
        f.archiver().pass(false);
        f.release(ino);
        f.volume.inode(ino).record = old;
        f.volume.somebodyReads(ino, 0);
        f.stager().serve();
        assertThat(f.volume.failedBlocks).containsExactly(0L);
        f.staging(List.of(f.store()), true).stageNow(ino);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(contents);
    }

    @Test
    void aFileThatShrinksWhileItIsStagedIsNotPutOff() throws Exception {
        long ino = f.released(bytes(1, 50_000));
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.STAGE) {
                f.volume.meanwhile = (_, _) -> {};
                f.volume.write(ino, bytes(2, 100));
            }
        };
        f.volume.somebodyReads(ino, 0);
        f.stager().serve();
        assertThat(f.log.get(AgentCount.STAGES_PUT_OFF)).isZero();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(2, 100));
    }

    @Test
    void aFileThatIsReleasedAgainAndAgainIsPutOff() throws Exception {
        long ino = f.released(bytes(1, 5000));
        f.volume.somebodyReads(ino, 0);
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.STATE) {
                f.volume.inode(i).offline.set(0, 2);
            }
        };
        f.stager().serve();
        assertThat(f.lines.toString()).contains("something else releases it");
        assertThat(f.volume.failedBlocks).isEmpty();
    }

    @Test
    void verifySeesDamageWithoutStaging() throws Exception {
        long good = f.released(bytes(1, 5000));
        long bad = f.released(bytes(2, PART + 5000));
        byte[] stored = Files.readAllBytes(object(bad));
        stored[PART + 1] ^= 1;
        Files.write(object(bad), stored);
        long unarchived = f.volume.create(bytes(3, 10));
        Findings verifier = f.verify(f.store(), List.of(f.store()), false);
        assertThat(verifier.damaged()).isEqualTo(1);
        assertThat(verifier.summary())
                .isEqualTo("verified 1 objects, 5000 bytes; damaged or missing 1; not archived at their present version"
                        + " 1");
        assertThat(f.volume.stagedOffsets).isEmpty();
        assertThat(f.volume.inode(good).offline.isEmpty()).isFalse();
        assertThat(f.volume.inode(unarchived).record).isNull();
    }

    private static byte[] withHole() {
        byte[] contents = new byte[5 * PART + 10];
        System.arraycopy(bytes(1, PART), 0, contents, 0, PART);
        contents[4 * PART + 5] = 1;
        return contents;
    }

    @Test
    void aHoleComesBackAsAHole() throws Exception {
        byte[] contents = withHole();
        long ino = f.released(contents);
        f.volume.somebodyReads(ino, 2 * PART_BLOCKS + 1);
        f.stager().serve();
        assertThat(f.volume.punched)
                .containsExactly(
                        new VolumeFile.Range(2L * PART, 4L * PART),
                        new VolumeFile.Range(5L * PART, 5L * PART + FakeVolume.BLOCK),
                        new VolumeFile.Range((long) PART, 2L * PART));
        assertThat(f.volume.stagedOffsets).containsExactly(4L * PART, 0L);
        assertThat(f.volume.waiting).isEmpty();
        assertThat(f.volume.inode(ino).offline.isEmpty()).isTrue();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(contents);
    }

    @Test
    void aHoleThatCannotBeMadeComesBackAsZeros() throws Exception {
        byte[] contents = withHole();
        long ino = f.released(contents);
        f.volume.punchFails = Errno.EPERM;
        f.volume.somebodyReads(ino, 0);
        f.stager().serve();
        assertThat(f.volume.stagedOffsets).containsExactly(0L, (long) PART, 2L * PART, 3L * PART, 4L * PART, 5L * PART);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(contents);
    }

    @Test
    void withAFullMetadataDeviceAFileIsNamedAndFetchedLessAndLessOften() throws Exception {
        long ino = f.released(bytes(1, 5000));
        f.volume.somebodyReads(ino, 0);
        f.volume.stageFails = Errno.ENOSPC;
        Staging staging = f.staging();
        staging.context().pressure().update(new SpaceMarks.View(new SpaceOffer(60, 1, 1, true, ""), List.of()));
        ProgramRecalls stager = new ProgramRecalls(TestContexts.queue(staging), true);
        AtomicInteger tries = new AtomicInteger();
        f.volume.meanwhile = (call, _) -> tries.addAndGet(call == FakeVolume.Call.STAGE ? 1 : 0);
        for (int second = 0; second < 60; second++) {
            stager.serve();
            f.clock.pass(1);
        }
        assertThat(tries).hasValue(6);
        assertThat(f.lines.toString()).contains("staging of " + f.volume.name(ino), "metadata device");
        f.volume.stageFails = null;
        f.clock.pass(60);
        stager.serve();
        assertThat(f.volume.waiting).isEmpty();
    }
}
