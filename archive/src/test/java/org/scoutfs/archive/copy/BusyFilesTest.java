package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;

/** Files wait until they have settled, and are saved although they never do. */
class BusyFilesTest {
    @TempDir
    private Path dir;

    private AgentFixture f;
    private Archiver archiver;

    @BeforeEach
    void make() throws Exception {
        f = new AgentFixture(dir, true);
        archiver = f.archiver(f.store(), List.of(f.store()), new CopyOptions(10, false, 1));
    }

    private void pass(long seconds) throws Exception {
        f.clock.pass(seconds);
        assertThat(archiver.pass(true)).isZero();
    }

    private @Nullable ArchiveRecord interim(long ino) throws Exception {
        try (VolumeFile file = f.volume.open(ino, Volume.Access.READ)) {
            return ArchiveRecord.interim(ino, file, f.store());
        }
    }

    @Test
    void theFirstCopyOfASmallFileDoesNotWaitAndTheNextOneDoes() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        pass(0);
        assertThat(f.isArchived(ino)).isTrue();

        f.volume.write(ino, bytes(2, 100));
        pass(0);
        pass(9);
        assertThat(f.isArchived(ino)).isFalse();
        assertThat(f.store().position().again()).containsExactly(ino);

        pass(1);
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(f.store().position().again()).isEmpty();
    }

    @Test
    void aPassEndsAlthoughChangesComeFasterThanCopies() throws Exception {
        f.volume.create(bytes(1, 100));
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.READ && f.volume.inodes.size() < 100) {
                f.clock.pass(2);
                f.volume.create(bytes(2, 100));
            }
        };
        pass(0);
        assertThat(f.volume.inodes).hasSizeLessThan(10);
        assertThat(archiver.isBehind()).isTrue();

        f.volume.meanwhile = (_, _) -> {};
        pass(0);
        assertThat(archiver.isBehind()).isFalse();
    }

    @Test
    void aGrowingLogIsStoredSeldomButWithinTheStatedTime() throws Exception {
        byte[] log = bytes(1, 2 << 20);
        long ino = f.volume.create(log);
        pass(20);
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isOne();
        // 2 MiB wait for 30 s, and at most six times as long
        for (int second = 0; second < 3600; second += 8) {
            f.volume.write(ino, log);
            pass(8);
            assertThat(f.clock.seconds() - f.record(ino).archivedSeconds()).isLessThanOrEqualTo(180 + 2 * 8);
        }
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isLessThanOrEqualTo(1 + 3600 / 180);
    }

    @Test
    void aFileThatChangesDuringEachCopyGetsAnInterimCopyAndIsNotReleased() throws Exception {
        long ino = f.volume.create(bytes(1, 2 << 20));
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.READ) {
                f.volume.grow(ino, f.volume.inode(ino).bytes.length + 1);
            }
        };
        for (int second = 0; second <= 70; second += 5) {
            pass(5);
        }
        assertThat(interim(ino)).isNotNull();
        assertThat(f.release(ino)).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);

        f.volume.meanwhile = (_, _) -> {};
        pass(5);
        pass(40);
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(interim(ino)).isNull();
    }

    @Test
    void aSmallFileThatChangesWhileItsPackFillsKeepsWhatWasRead() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        archiver.pass(false);
        f.volume.write(ino, bytes(2, 200));
        archiver.pass(false);
        pass(1);
        assertThat(interim(ino)).extracting(ArchiveRecord::size).isEqualTo(100L);
        pass(1);
        pass(10);
        assertThat(f.isArchived(ino)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {-31_536_000, 31_536_000})
    void aWrongClockKeepsNoFileWaiting(long skew) throws Exception {
        long ino = f.volume.create(bytes(1, 2 << 20));
        f.clock.skew(skew);
        pass(0);
        pass(11);
        assertThat(f.isArchived(ino)).isTrue();
    }

    @Test
    void aFileThatTheIndexDoesNotShowIsFoundByAHint() throws Exception {
        f.volume.create(bytes(1, 100));
        pass(0);
        long ino = f.volume.create(bytes(2, 100));
        f.volume.inode(ino).seq = 0;
        pass(0);
        assertThat(f.isArchived(ino)).isFalse();
        archiver.hint(List.of(ino));
        pass(0);
        assertThat(f.isArchived(ino)).isTrue();
    }
}
