package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.PackWriter;

/**
 * Small files share objects, and are treated the same on mounts that take many with one call and on those that do not.
 */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class PackedArchiverTest {
    @Parameter
    private boolean batches;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @BeforeEach
    void make() throws Exception {
        f = new AgentFixture(dir, true);
        f.volume.batches = batches;
    }

    @Test
    void allFilesArriveWhateverTheirSize() throws Exception {
        List<Long> inos = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            inos.add(f.volume.create(bytes(i, i % 30 == 7 ? AgentFixture.PART + i : 1 + i * 100)));
        }
        long empty = f.volume.create(new byte[0]);
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(100);
        assertThat(f.volume.inode(empty).moreRecords).isEmpty();
        for (int i = 0; i < 100; i++) {
            long ino = inos.get(i);
            byte[] contents = f.volume.inode(ino).bytes;
            assertThat(f.release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
            f.staging().stageNow(ino);
            assertThat(f.volume.inode(ino).bytes).isEqualTo(contents).isNotEqualTo(new byte[contents.length]);
        }
    }

    @Test
    void theLastPackOfABurstDoesNotWaitForOtherFiles() throws Exception {
        Archiver archiver = f.archiver(f.store(), List.of(f.store()), new CopyOptions(0, false, 1));
        f.volume.create(bytes(1, 100));
        archiver.pass(false);
        assertThat(archiver.isIdle()).isFalse();
        archiver.pass(false);
        assertThat(archiver.isIdle()).isTrue();
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isZero();

        for (int i = 0; i < 32; i++) {
            f.volume.create(bytes(i, PackWriter.FILE_BYTES));
        }
        archiver.pass(false);

        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(33);
    }

    @Test
    void whatIsArchivedIsNotReadAgain() throws Exception {
        f.volume.create(bytes(1, 100));
        f.archiver().pass(false);
        Files.delete(f.root.resolve("position"));
        f.archiver().pass(false);
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isOne();
    }

    @Test
    void aFileThatChangesBeforeItIsRecordedComesAgain() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        long other = f.volume.create(bytes(2, 100));
        boolean[] once = {true};
        f.volume.meanwhile = (call, i) -> {
            if (once[0] && call == FakeVolume.Call.SET_RECORD && i == ino) {
                once[0] = false;
                f.volume.write(i, bytes(3, 100));
            }
        };
        Archiver archiver = f.archiver();
        archiver.pass(false);
        archiver.pass(false);
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(f.isArchived(other)).isTrue();
    }

    @Test
    void aVolumeThatIsGoneEndsThePassAndLosesNothing() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        f.archiveWithLossOfTheVolume();
        assertThat(f.isArchived(ino)).isTrue();
    }

    @Test
    void aFileThatIsEmptiedWhileItIsStagedGetsNoCopy() throws Exception {
        long ino = f.released(AgentFixture.bytes(1, 5000));
        f.volume.grow(ino, 20_000);
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.STAGE) {
                f.volume.write(ino, new byte[0]);
            }
        };
        f.archiver().pass(true);
        assertThat(f.volume.inode(ino).bytes).isEmpty();
        assertThat(f.record(ino).size()).isEqualTo(5000);
    }
}
