package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** A file that cannot be archived is counted and named, and stops no other one. */
class FailingFilesTest {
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

    @Test
    void aFileThatTheStoreDoesNotTakeIsTriedLessAndLessOften() throws Exception {
        bucket.maxBytes = 80 << 20;
        long huge = f.volume.create(new byte[81 << 20]);
        long later = f.volume.create(bytes(1, 100));
        Archiver archiver = f.archiver(store);

        assertThat(archiver.pass(false)).isOne();
        assertThat(f.isArchived(later)).isTrue();
        assertThat(TestStatus.troubles(f.log))
                .contains("archiving_problem inode " + huge + ": the store ", "No space left")
                .hasLineCount(1);
        for (int minute = 0; minute < 60; minute++) {
            f.clock.pass(60);
            archiver.pass(false);
        }
        assertThat(f.log.get(AgentCount.FILES_NOT_ARCHIVED)).isEqualTo(6);

        f.volume.unlink(huge);
        f.clock.pass(3600);
        assertThat(archiver.pass(false)).isZero();
        assertThat(TestStatus.troubles(f.log)).isEmpty();
    }

    @Test
    @Tag("slow")
    void moreFailedFilesThanThePositionListsStopNoOtherAndNoneIsForgotten() throws Exception {
        int count = PendingFiles.MAX_FAILED + 500;
        List<Long> bad = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            bad.add(f.volume.create(bytes(i, 10)));
        }
        long good = f.volume.create(bytes(1, 10));
        f.volume.meanwhile = (call, ino) -> {
            if (call == FakeVolume.Call.READ && ino != good) {
                throw new FsException(Errno.EIO);
            }
        };
        assertThat(f.archiver(store).pass(false)).isEqualTo(count);
        assertThat(f.isArchived(good)).isTrue();
        assertThat(store.position().again()).hasSize(PendingFiles.MAX_FAILED);
        assertThat(store.position().unarchivedFiles()).isEqualTo(count);

        f.volume.meanwhile = (_, _) -> {};
        assertThat(f.archiver(store).pass(false)).isZero();
        assertThat(store.position().unarchivedFiles()).isZero();
        assertThat(bad).allMatch(ino -> f.volume.inode(ino).record(store.recordName()) != null);
    }

    @Test
    void aSecondStoreIsFilledFromTheFirstAndWaitsForWhatIsCold() throws Exception {
        List<byte[]> contents = List.of(bytes(1, 5000), bytes(2, AgentFixture.PART + 5));
        List<Long> inos = new ArrayList<>();
        for (byte[] one : contents) {
            inos.add(f.released(one));
        }
        long online = f.volume.create(bytes(3, 100));
        TestStores.createPacked(dir.resolve("second"), 8, f.volume.fsid());
        ArchiveStore second = ArchiveStore.open(dir.resolve("second"), 2);
        Archiver archiver = f.archiver(second, List.of(store, second), new CopyOptions(0, true, 1));

        bucket.cold = _ -> true;
        assertThat(archiver.pass(false)).isEqualTo(2);
        assertThat(f.volume.inode(online).record(second.recordName())).isNotNull();
        assertThat(bucket.ordered).hasSize(2);
        assertThat(TestStatus.troubles(f.log)).isEmpty();
        assertThat(f.log.troubles().coldFiles()).hasSize(2);

        bucket.cold = _ -> false;
        f.clock.pass(60);
        assertThat(archiver.pass(false)).isZero();
        assertThat(f.volume.stagedOffsets).as("what went through the volume").isEmpty();
        for (int i = 0; i < inos.size(); i++) {
            f.staging(List.of(second), false).stageNow(inos.get(i));
            assertThat(Arrays.equals(f.volume.inode(inos.get(i)).bytes, contents.get(i)))
                    .isTrue();
        }
    }
}
