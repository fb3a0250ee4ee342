package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;

/** A file is released only when its copy is durable, sound, and the same as the file. */
class SafeReleaseTest {
    @TempDir
    private Path dir;

    private AgentFixture f;
    private TestStorage bucket;
    private ArchiveStore store;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir, true);
        bucket = new TestStorage(f.root);
        store = bucket.open();
    }

    private long archived(int size) throws Exception {
        long ino = f.volume.create(bytes(size, size));
        f.archiver(store).pass(false);
        return ino;
    }

    private Releaser releaser(boolean dryRun) throws FsException {
        return new Releaser(TestContexts.of(f.volume, List.of(store), f.clock, f.log), _ -> false, dryRun);
    }

    private Releaser.Outcome release(long ino) throws Exception {
        return releaser(false).release(ino, 0).outcome();
    }

    private void flipABit(long ino) throws IOException {
        Path object = TestStores.path(store, f.record(ino).location());
        byte[] all = Files.readAllBytes(object);
        all[100] ^= 1;
        Files.write(object, all);
    }

    @ParameterizedTest
    @CsvSource({"5000,false", "5000,true", "5000000,false", "5000000,true"})
    void aDamagedCopyKeepsTheFileAndIsShownUntilItIsRepaired(int size, boolean cold) throws Exception {
        long ino = archived(size);
        flipABit(ino);
        bucket.cold = _ -> cold;

        assertThat(release(ino)).isEqualTo(Releaser.Outcome.REFUSED);
        if (cold) {
            assertThat(f.lines.toString()).contains("was rewritten, not verified");
            assertThat(store.damage().inos()).isEmpty();
        } else {
            assertThat(ArchiveProgress.of(store, f.clock).troubles().get(ArchiveTrouble.DAMAGED))
                    .startsWith("inode " + ino + ": object ");
        }
        assertThat(bucket.ordered).isEmpty();

        bucket.cold = _ -> false;
        f.verify(store, List.of(store), true, ino);
        assertThat(ArchiveProgress.of(store, f.clock).troubles()).isEmpty();
        assertThat(release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
    }

    @ParameterizedTest
    @CsvSource({"5000,false", "5000,true", "5000000,false", "5000000,true"})
    void aCopyThatOnlyItsRefusalShowsToBeColdIsComparedByChecksum(int size, boolean damaged) throws Exception {
        long ino = archived(size);
        if (damaged) {
            flipABit(ino);
        }
        bucket.cold = _ -> true;
        bucket.tellsCold = false;

        assertThat(release(ino)).isEqualTo(damaged ? Releaser.Outcome.REFUSED : Releaser.Outcome.RELEASED);
        assertThat(f.lines.toString().contains("was rewritten, not verified")).isEqualTo(damaged);
        assertThat(bucket.ordered).isEmpty();
    }

    @Test
    void aSmallFileThatWasRepairedIsComparedWhenItIsCold() throws Exception {
        long ino = archived(5000);
        flipABit(ino);
        f.verify(store, List.of(store), true, ino);

        flipABit(ino);
        bucket.cold = _ -> true;
        assertThat(release(ino)).isEqualTo(Releaser.Outcome.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(ints = {5000, 5_000_000})
    void aColdCopyIsNeitherReadNorRestored(int size) throws Exception {
        long ino = archived(size);
        bucket.cold = _ -> true;
        assertThat(release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
        assertThat(bucket.ordered).isEmpty();
    }

    @Test
    void neitherDecidingNorADryRunNorARefusedFileReadsContents() throws Exception {
        long ino = archived(5000);
        assertThat(releaser(false).release(ino, 100).outcome()).isEqualTo(Releaser.Outcome.KEPT);
        assertThat(releaser(true).release(ino, 0).outcome()).isEqualTo(Releaser.Outcome.RELEASED);
        assertThat(bucket.reads).isEmpty();

        flipABit(ino);
        Releaser agent = releaser(false);
        for (int scan = 0; scan < 3; scan++) {
            assertThat(agent.release(ino, 0).outcome()).isEqualTo(Releaser.Outcome.REFUSED);
        }
        assertThat(bucket.reads).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"5000,false", "5000,true", "5000000,false", "5000000,true"})
    void otherBytesAtTheArchivedVersionAreGivenUpOnlyIfTheFileIsNamed(int size, boolean cold) throws Exception {
        long ino = archived(size);
        f.volume.inode(ino).bytes[size - 1] ^= 1;
        bucket.cold = _ -> cold;

        assertThat(release(ino)).isEqualTo(Releaser.Outcome.REFUSED);
        assertThat(TestStatus.troubles(f.log)).contains("releasing_problem inode " + ino + ": bytes ");
        assertThat(releaser(false).releaseNamed(ino).outcome()).isEqualTo(Releaser.Outcome.RELEASED);
    }

    @Test
    void aCopyThatIsNotDurableOrCannotBeReadKeepsOnlyItsOwnFile() throws Exception {
        long first = archived(2 << 20);
        long second = archived(3 << 20);
        bucket.durable = false;
        assertThat(release(second)).isEqualTo(Releaser.Outcome.REFUSED);

        bucket.durable = true;
        bucket.unreadable = f.record(first).location().object()::equals;
        Releaser releaser = releaser(false);
        assertThat(releaser.releaseHere(releaser.statuses().read(List.of(first, second))))
                .extracting(Releaser.Result::outcome)
                .containsExactly(Releaser.Outcome.REFUSED, Releaser.Outcome.RELEASED);
        assertThat(f.log.troubles().of(ArchiveTrouble.RELEASING)).containsExactly(first);
    }

    @Test
    void checkingAFailedCopyAgainDoesNotKeepWritersWaiting() throws Exception {
        long ino = archived(2 << 20);
        Releaser releaser = releaser(false);
        List<Boolean> busy = new ArrayList<>();
        bucket.unreadable = object -> ObjectStorage.isContents(object) && busy.add(releaser.isChecking());
        assertThat(releaser.release(ino, 0).outcome()).isEqualTo(Releaser.Outcome.REFUSED);
        assertThat(busy).containsOnly(true);

        busy.clear();
        assertThat(releaser.release(ino, 0).outcome()).isEqualTo(Releaser.Outcome.REFUSED);

        assertThat(busy).containsOnly(false);
    }

    @Test
    void aFileThatIsDatedInTheFutureIsReleased() throws Exception {
        long ino = archived(5000);
        f.volume.inode(ino).mtime = new Timespec(4_070_908_800L, 0);
        assertThat(releaser(false).release(ino, 100).outcome()).isEqualTo(Releaser.Outcome.KEPT);
        f.clock.pass(100);
        assertThat(releaser(false).release(ino, 100).outcome()).isEqualTo(Releaser.Outcome.RELEASED);
    }
}
