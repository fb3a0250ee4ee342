package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** What changes is archived, whatever happens meanwhile. */
class ArchiverTest {
    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir);
    }

    @Test
    void archivesWhatChangedAndOnlyThat() throws Exception {
        long one = f.volume.create(bytes(1, 10_000));
        long empty = f.volume.create(new byte[0]);
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.isArchived(one)).isTrue();
        assertThat(f.volume.inode(empty).record).isNull();
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(1);
        f.volume.write(one, bytes(2, 20_000));
        long two = f.volume.create(bytes(3, 1));
        f.archiver().pass(false);
        assertThat(f.isArchived(one)).isTrue();
        assertThat(f.isArchived(two)).isTrue();
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(3);
    }

    @Test
    void aFileThatCannotBeReadIsToldOfUntilItCan() throws Exception {
        long bad = f.volume.create(bytes(1, 100));
        long good = f.volume.create(bytes(2, 100));
        f.volume.meanwhile = (call, ino) -> {
            if (ino == bad && call == FakeVolume.Call.READ) {
                throw new FsException(Errno.EIO, "the data device fails");
            }
        };
        Archiver archiver = f.archiver();
        assertThat(archiver.pass(false)).isEqualTo(1);
        assertThat(f.isArchived(good)).isTrue();
        assertThat(TestStatus.troubles(f.log)).startsWith("archiving_problem ").contains("the data device fails");

        f.volume.meanwhile = (_, _) -> {};
        f.clock.pass(60);
        assertThat(archiver.pass(false)).isZero();
        assertThat(TestStatus.troubles(f.log)).isEmpty();
    }

    @Test
    void whatIsLostWithThePositionIsLookedAtAgainAndNotCopied() throws Exception {
        f.volume.create(bytes(1, 100));
        f.archiver().pass(false);
        Files.delete(f.root.resolve("position"));
        f.archiver().pass(false);
        assertThat(f.log.get(AgentCount.FILES_ARCHIVED)).isEqualTo(1);
    }

    @Test
    void thePositionIsSavedAfterTheRecordsAreDurable() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        f.archiveWithLossOfTheVolume();
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(f.volume.syncs)
                .as("one for each agent that began, and one for the records")
                .isEqualTo(3);
        assertThat(f.store().position().seq()).isEqualTo(f.volume.inode(ino).seq);
    }

    @Test
    void aFileThatChangesWhileItIsCopiedGetsNoRecordAndComesAgain() throws Exception {
        long ino = f.volume.create(bytes(1, 10_000));
        AtomicBoolean once = new AtomicBoolean();
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.READ && once.compareAndSet(false, true)) {
                assertThat(f.volume.inode(i).record).isNull();
                f.volume.write(i, bytes(2, 10_000));
            }
        };
        f.archiver().pass(false);
        assertThat(f.log.get(AgentCount.FILES_CHANGED_WHILE_COPIED)).isEqualTo(1);
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(f.release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
        f.staging().stageNow(ino);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(2, 10_000));
    }

    @Test
    void aChangeJustBeforeTheRecordLeavesAnInterimCopyThatReleasesNothing() throws Exception {
        long ino = f.volume.create(bytes(1, 10_000));
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.SET_RECORD) {
                f.stop = true;
                f.volume.write(i, bytes(2, 10_000));
            }
        };
        f.archiver().pass(false);
        f.volume.meanwhile = (_, _) -> {};
        assertThat(f.volume.inode(ino).record).isNull();
        assertThat(f.volume.inode(ino).moreRecords).containsOnlyKeys(ArchiveRecord.interimName(f.store()));
        assertThat(f.release(ino)).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);
        assertThat(f.volume.inode(ino).offline.isEmpty()).isTrue();
        f.stop = false;
        f.archiver().pass(false);
        assertThat(f.isArchived(ino)).isTrue();
    }

    @Test
    void aFileThatBecomesShorterWhileItIsReadEndsTheCopy() throws Exception {
        long ino = f.volume.create(bytes(1, AgentFixture.PART + 100));
        AtomicBoolean once = new AtomicBoolean();
        f.volume.meanwhile = (call, i) -> {
            if (call == FakeVolume.Call.READ && once.compareAndSet(false, true)) {
                f.volume.write(i, bytes(2, 50));
            }
        };
        f.archiver().pass(false);
        assertThat(f.isArchived(ino)).isTrue();
        assertThat(TestStores.temporaries(f.store())).isEmpty();
    }

    @Test
    void aFileThatIsRemovedIsForgotten() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        f.volume.meanwhile = (_, i) -> f.volume.unlink(i);
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.volume.inodes).doesNotContainKey(ino);
    }

    @Test
    void aFileThatGetsItsNameLaterIsArchivedThen() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        f.volume.inode(ino).named = false;
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.store().position().again()).containsExactly(ino);
        // a link changes no contents: no index of changed contents will show it again
        f.volume.inode(ino).named = true;
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.isArchived(ino)).isTrue();
    }

    @Test
    void aFileThatNeverGetsANameIsDroppedWithItsInode() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        f.volume.inode(ino).named = false;
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.store().position().again()).containsExactly(ino);
        f.volume.unlink(ino);
        assertThat(f.archiver().pass(false)).isZero();
        assertThat(f.store().position().again()).isEmpty();
    }

    @Test
    void aStoreThatIsNotMountedStopsThePassAndLosesNothing() throws Exception {
        long ino = f.volume.create(bytes(1, 100));
        Archiver archiver = f.archiver();
        Path hidden = Files.move(f.root, f.root.resolveSibling("hidden"));
        Files.createDirectory(f.root);
        assertThatThrownBy(() -> archiver.pass(false)).isInstanceOf(IOException.class);
        assertThat(f.root).isEmptyDirectory();
        Files.move(hidden, f.root, StandardCopyOption.REPLACE_EXISTING);
        assertThat(f.store().position().seq()).isZero();
        archiver.pass(false);
        assertThat(f.isArchived(ino)).isTrue();
    }

    @Test
    void aReleasedFileThatHasGrownComesBackAndIsArchivedAgain() throws Exception {
        long ino = f.released(bytes(1, 5000));
        f.volume.grow(ino, 20_000);
        f.archiver().pass(false);
        assertThat(f.isArchived(ino)).isTrue();
        byte[] expected = java.util.Arrays.copyOf(bytes(1, 5000), 20_000);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(expected);
        assertThat(f.release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
        f.staging().stageNow(ino);
        assertThat(f.volume.inode(ino).bytes).isEqualTo(expected);
    }

    @Test
    void anOfflineFileThatTheStoreDoesNotHaveIsToldAndTriedAgain() throws Exception {
        long ino = f.volume.create(bytes(1, 5000));
        f.volume.inode(ino).offline.set(0, 2);
        assertThat(f.archiver().pass(false)).isEqualTo(1);
        assertThat(f.lines.toString()).contains("cannot archive inode " + ino, "no record of this store");
        assertThat(f.volume.inode(ino).record).isNull();
    }

    @Test
    void aCopiedAttributeIsNoRecord() throws Exception {
        long one = f.volume.create(bytes(1, 5000));
        f.archiver().pass(false);
        long other = f.volume.create(bytes(2, 5000));
        f.volume.inode(other).record = f.volume.inode(one).record;
        assertThat(f.release(other)).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);
        f.archiver().pass(false);
        assertThat(f.isArchived(other)).isTrue();
        assertThat(f.record(other).object().ino()).isEqualTo(other);
    }
}
