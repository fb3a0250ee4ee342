package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;

/** Only what can come back goes. */
class ReleaserTest {
    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir);
    }

    private long archived(int size) throws Exception {
        long ino = f.volume.create(bytes(size, size));
        f.archiver().pass(false);
        touch(ino);
        return ino;
    }

    /** The store is a real directory with real times; this clock is another. */
    private void touch(long ino) throws IOException {
        Files.setLastModifiedTime(
                TestStores.path(f.store(), f.record(ino).location()),
                FileTime.from(f.clock.seconds(), TimeUnit.SECONDS));
    }

    private boolean isReleased(long ino) {
        return !f.volume.inode(ino).offline.isEmpty();
    }

    @Test
    void releasesWhatIsArchivedAndOnce() throws Exception {
        long ino = archived(5000);
        assertThat(f.release(ino)).isEqualTo(Outcome.RELEASED);
        assertThat(isReleased(ino)).isTrue();
        assertThat(f.release(ino)).isEqualTo(Outcome.NOTHING);
        assertThat(f.log.get(AgentCount.BYTES_RELEASED)).isEqualTo(8192);
    }

    @Test
    void aFileThatIsNotArchivedStays() throws Exception {
        long ino = f.volume.create(bytes(1, 5000));
        assertThat(f.release(ino)).isEqualTo(Outcome.NOT_ARCHIVED);
        f.archiver().pass(false);
        f.volume.write(ino, bytes(2, 5000));
        assertThat(f.release(ino)).isEqualTo(Outcome.NOT_ARCHIVED);
        assertThat(isReleased(ino)).isFalse();
    }

    @Test
    void aChangeInTheLastMomentKeepsTheFile() throws Exception {
        long ino = archived(5000);
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.RELEASE) {
                f.volume.write(i, bytes(9, 5000));
            }
        };
        assertThat(f.release(ino)).isEqualTo(Outcome.CHANGED);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(9, 5000));
    }

    @Test
    void aFileThatIsRemovedInTheLastMomentIsNothing() throws Exception {
        long ino = archived(5000);
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.RELEASE) {
                f.volume.unlink(i);
                throw new org.scoutfs.error.FsException(org.scoutfs.error.Errno.ESTALE);
            }
        };
        assertThat(f.release(ino)).isEqualTo(Outcome.NOTHING);
        assertThat(f.release(ino)).isEqualTo(Outcome.NOTHING);
    }

    @Test
    void aFileWhoseObjectIsMissingOrCutStays() throws Exception {
        long missing = archived(5000);
        Files.delete(TestStores.path(f.store(), f.record(missing).location()));
        assertThat(f.release(missing)).isEqualTo(Outcome.REFUSED);
        long cut = archived(6000);
        Files.write(TestStores.path(f.store(), f.record(cut).location()), new byte[100]);
        assertThat(f.release(cut)).isEqualTo(Outcome.REFUSED);
        assertThat(isReleased(missing) || isReleased(cut)).isFalse();
        assertThat(f.lines.toString()).contains("is missing", "was cut");
        assertThat(f.log.get(AgentCount.RELEASES_REFUSED)).isEqualTo(2);
    }

    @Test
    void aProgramThatRunsStays() throws Exception {
        long ino = archived(5000);
        f.volume.inode(ino).executed = true;
        assertThat(f.release(ino)).isEqualTo(Outcome.EXECUTED);
    }

    @Test
    void watermarksSayHowMuch() {
        ReleasePolicy policy = new ReleasePolicy(-1, 80, 70, 0);
        assertThat(policy.excess(new Volume.Space(1000, 201), Pressure.none(f.clock)))
                .isZero();
        assertThat(policy.excess(new Volume.Space(1000, 200), Pressure.none(f.clock)))
                .isEqualTo(100);
        assertThat(policy.excess(new Volume.Space(1000, 0), Pressure.none(f.clock)))
                .isEqualTo(300);
        assertThat(policy.excess(new Volume.Space(0, 0), Pressure.none(f.clock)))
                .isZero();
        assertThat(ReleasePolicy.NEVER.excess(new Volume.Space(1000, 0), Pressure.none(f.clock)))
                .isZero();
        assertThat(ReleasePolicy.NEVER.byAge()).isFalse();
    }
}
