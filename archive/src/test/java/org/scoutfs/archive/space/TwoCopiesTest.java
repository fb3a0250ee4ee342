package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;

/** A release with two stores finds each wrong byte. */
@SuppressWarnings("NullAway.Init")
class TwoCopiesTest {
    private static final int PART = ArchiveStore.PART_BYTES;
    private static final int SIZE = 2 * PART + 5000;

    private AgentFixture f;
    private List<ArchiveStore> stores;
    private long ino;

    @BeforeEach
    void archive(@TempDir Path directory) throws Exception {
        f = new AgentFixture(directory, true);
        TestStores.createPacked(directory.resolve("second"), 8, f.volume.fsid());
        stores = List.of(f.store(), ArchiveStore.open(directory.resolve("second"), 1));
        byte[] contents = AgentFixture.bytes(1, SIZE);
        Arrays.fill(contents, PART, 2 * PART, (byte) 0);
        ino = f.volume.create(contents);
        for (ArchiveStore store : stores) {
            f.archiver(store, stores, new CopyOptions(0, true, 1)).pass(false);
        }
    }

    private Releaser.Outcome release() throws Exception {
        return new Releaser(f.context(stores), _ -> false, false)
                .release(ino, 0)
                .outcome();
    }

    private void damage(ArchiveStore store, int offset) throws IOException {
        ArchiveRecord record =
                Objects.requireNonNull(ArchiveRecord.parse(f.volume.inode(ino).record(store.recordName())));
        Path object = TestStores.path(store, record.location());
        byte[] all = Files.readAllBytes(object);
        all[offset] ^= 1;
        Files.write(object, all);
    }

    @Test
    void aFileWithSoundCopiesIsReleased() throws Exception {
        assertThat(release()).isEqualTo(Releaser.Outcome.RELEASED);
    }

    @ParameterizedTest
    @CsvSource({"0,0,false", "1,0,false", "1," + (SIZE - 1) + ",false", "0,0,true", "1,0,true"})
    void aDamagedCopyKeepsTheFileEvenIfTheDeviceHasTheSameDamage(int store, int offset, boolean onDevice)
            throws Exception {
        damage(stores.get(store), offset);
        f.volume.inode(ino).bytes[offset] ^= (byte) (onDevice ? 1 : 0);

        assertThat(new Releaser(f.context(stores), _ -> false, false)
                        .releaseNamed(ino)
                        .outcome())
                .isEqualTo(Releaser.Outcome.REFUSED);
        assertThat(stores.get(store).damage().inos()).containsExactly(ino);
        assertThat(stores.get(1 - store).damage().inos()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PART, SIZE - 1})
    void otherBytesOnTheDeviceKeepTheFileAlsoWhereTheCopiesHaveAHole(int offset) throws Exception {
        f.volume.inode(ino).bytes[offset] ^= 1;

        assertThat(release()).isEqualTo(Releaser.Outcome.REFUSED);
        assertThat(f.lines.toString()).contains("bytes " + offset / PART * PART + " to ");
        for (ArchiveStore store : stores) {
            assertThat(store.damage().inos()).isEmpty();
        }
    }
}
