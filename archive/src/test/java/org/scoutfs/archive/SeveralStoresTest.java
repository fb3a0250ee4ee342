package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.format.Timespec;

/** One volume, a store with a file for each object, and a packed one. */
class SeveralStoresTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    @SuppressWarnings("NullAway.Init")
    private ArchiveStore files;

    @SuppressWarnings("NullAway.Init")
    private ArchiveStore packed;

    private long ino;

    @BeforeEach
    void make() throws Exception {
        f = new AgentFixture(dir);
        files = f.store();
        TestStores.createPacked(dir.resolve("packed"), 8, f.volume.fsid());
        packed = ArchiveStore.open(dir.resolve("packed"), 1);
        ino = f.volume.create(bytes(1, 5000));
    }

    private Releaser.Outcome release() throws Exception {
        return new Releaser(TestContexts.of(f.volume, List.of(files, packed), f.clock, f.log), one -> false, false)
                .release(ino, 0)
                .outcome();
    }

    private void archive(ArchiveStore into) throws Exception {
        assertThat(f.archiver(into, List.of(files, packed), new CopyOptions(0, true, 1))
                        .pass(false))
                .isZero();
    }

    private void stage() throws Exception {
        f.staging(List.of(files, packed), false).stageNow(ino);
    }

    private Path object() throws IOException {
        return TestStores.path(files, f.record(ino).location());
    }

    private Path pack() throws IOException {
        String record = Objects.requireNonNull(f.volume.inode(ino).record(packed.recordName()));
        return dir.resolve("packed")
                .resolve(Objects.requireNonNull(Objects.requireNonNull(ArchiveRecord.parse(record))
                                .location()
                                .in())
                        .object());
    }

    @Test
    void aFileIsReleasedWhenAllStoresHaveIt() throws Exception {
        archive(files);
        assertThat(release()).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);
        archive(packed);
        byte[] whole = Files.readAllBytes(pack());
        Files.write(pack(), new byte[10]);
        assertThat(release()).isEqualTo(Releaser.Outcome.REFUSED);
        Files.write(pack(), whole);
        assertThat(release()).isEqualTo(Releaser.Outcome.RELEASED);
    }

    @Test
    void contentsComeFromTheStoreThatHasThem() throws Exception {
        archive(files);
        archive(packed);
        for (Path lost : List.of(object(), pack())) {
            assertThat(release()).isEqualTo(Releaser.Outcome.RELEASED);
            byte[] whole = Files.readAllBytes(lost);
            // the end is sound, so that the damage shows only while it is read
            byte[] damaged = whole.clone();
            damaged[100] ^= 1;
            Files.write(lost, damaged);
            stage();
            assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(1, 5000));
            // With this mark, a release would check only the copy that the file came from.
            f.volume.inode(ino).moreRecords.remove("scoutfs.hide.mark.recalled");
            assertThat(release()).isEqualTo(Releaser.Outcome.REFUSED);
            Files.write(lost, whole);
            assertThat(release()).isEqualTo(Releaser.Outcome.RELEASED);
            Files.delete(lost);
            stage();
            assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(1, 5000));
            Files.write(lost, whole);
        }
    }

    @Test
    void aStoreThatIsNotMountedIsMadeUpForByTheOther() throws Exception {
        archive(files);
        archive(packed);
        release();
        Files.move(f.root, dir.resolve("away"));
        stage();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(1, 5000));
    }

    @Test
    void whatNoStoreHasIsLostAndEachSaysWhy() throws Exception {
        archive(files);
        archive(packed);
        release();
        Files.delete(object());
        Files.delete(pack());
        assertThatThrownBy(this::stage)
                .isInstanceOf(DamagedObjectException.class)
                .hasMessageContaining("objects/")
                .hasMessageContaining("packs/");
    }

    @Test
    void theSummarySaysThatItCountsAFileForEachStore() throws Exception {
        archive(files);
        assertThat(f.log.summary()).startsWith("archived 1 files").endsWith("failed waits 0");
        archive(packed);
        assertThat(f.log.summary()).startsWith("archived 2 files").endsWith("counts once for each store");
    }

    @Test
    void aLostCopyIsMadeAnew() throws Exception {
        archive(files);
        archive(packed);
        release();
        Files.delete(object());
        assertThat(f.verify(files, List.of(files, packed), true, ino).summary())
                .endsWith("damaged or missing 0; not archived at their present version 0; made anew 1");
        Files.delete(pack());
        assertThat(f.verify(packed, List.of(files, packed), true, ino).damaged())
                .isZero();
        Files.delete(object());
        stage();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(1, 5000));
        // online: the volume itself has the contents
        f.verify(files, List.of(files), true, ino);
        assertThat(object()).exists();
    }

    /** A host had archived a version that was lost with it. The file got other contents then, under the same number. */
    @ParameterizedTest
    @ValueSource(ints = {3000, 5000, 9000})
    void aVersionThatWasLostIsNotTakenForTheOneOfTheSameNumber(int lostBytes) throws Exception {
        long version = f.volume.inode(ino).version;
        MemorySegment lost = MemorySegment.ofArray(bytes(2, lostBytes));
        try (ObjectWriter writer = files.write(new FileVersion(ino, version, lostBytes, 0, Timespec.ZERO))) {
            writer.addPart(lost);
            writer.finish();
        }
        archive(packed);
        new Releaser(TestContexts.of(f.volume, List.of(packed), f.clock, f.log), one -> false, false).release(ino, 0);
        stage();
        assertThat(f.volume.inode(ino).bytes).isEqualTo(bytes(1, 5000));
    }
}
