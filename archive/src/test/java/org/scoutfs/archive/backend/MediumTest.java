package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.testing.Needs;

/** A directory with the attributes of a cartridge's root stands in for LTFS. */
class MediumTest {
    private static final Medium LTFS = new Medium("fuse", "ltfs:/dev/sg3");

    @TempDir
    private Path cartridge;

    private DirectoryStorage storage;
    private Path object;

    @BeforeEach
    void store() throws IOException {
        DirectoryStorage.prepare(cartridge.resolve("store"));
        storage = new DirectoryStorage(cartridge.resolve("store"), 1);
        storage.put("packs/a", new byte[1 << 20]);
        object = cartridge.resolve("store/packs/a");
    }

    private void indexedAt(String time) throws IOException {
        Needs.machine(
                Files.getFileStore(cartridge).supportsFileAttributeView("user"),
                "a temporary directory with extended attributes");
        Files.setAttribute(cartridge, "user:ltfs.indexTime", time.getBytes(StandardCharsets.US_ASCII));
    }

    private boolean wasSynced() throws IOException {
        return Files.getFileAttributeView(cartridge, UserDefinedFileAttributeView.class)
                .list()
                .contains("ltfs.sync");
    }

    @Test
    void onLtfsTheIndexIsWrittenAtTheRootOfTheCartridge() throws IOException {
        indexedAt("2020-01-01T00:00:00.000000000Z");
        new Medium("ext4", "/dev/ltfs").makeDurable(object);
        assertThat(wasSynced()).isFalse();
        LTFS.makeDurable(object);
        assertThat(wasSynced()).isTrue();
    }

    /** Seconds after the object got its name. */
    @ParameterizedTest
    @CsvSource({"-100, 1000, true", "10, 1000, true", "100, 1000, false", "2000, 1000, true"})
    void aLaterIndexServesUnlessTheClockWentBack(long index, long now, boolean synced) throws IOException {
        Instant named = Files.getLastModifiedTime(object).toInstant();
        indexedAt(named.plusSeconds(index).toString());
        LtfsIndex.ensureIndexed(object, named.getEpochSecond() + now);
        assertThat(wasSynced()).isEqualTo(synced);
    }

    @Test
    void ltfsWithoutItsRootIsRefused() {
        assertThatThrownBy(() -> LTFS.makeDurable(object))
                .isInstanceOf(RejectedObjectException.class)
                .hasMessageContaining("whole cartridge");
    }

    @Test
    void aMountThatUploadsLaterIsRefused() {
        assertThatThrownBy(() -> new Medium("fuse.rclone", "remote:bucket").makeDurable(object))
                .isInstanceOf(RejectedObjectException.class)
                .hasMessageContaining("s3://BUCKET/PREFIX");
    }

    @Test
    @Tag("system")
    void aRealRcloneMountIsRefused(@TempDir Path dir) throws IOException, InterruptedException {
        Needs.fuse();
        Needs.programs("rclone", "fusermount3");
        Path mount = Files.createDirectory(dir.resolve("mount"));
        Process rclone = new ProcessBuilder(
                        "rclone",
                        "mount",
                        "--config",
                        dir.resolve("config").toString(),
                        "--cache-dir",
                        dir.resolve("cache").toString(),
                        "--vfs-cache-mode",
                        "writes",
                        cartridge.resolve("store").toString(),
                        mount.toString())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile())
                .start();
        try {
            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> Files.exists(mount.resolve("packs/a")));
            assertThatThrownBy(() -> new DirectoryStorage(mount, 2).makeDurable("packs/a"))
                    .isInstanceOf(RejectedObjectException.class);
        } finally {
            // it unmounts when it ends
            rclone.destroy();
            rclone.waitFor();
        }
    }

    @Test
    void aMissingObjectIsSaidToBeMissing() {
        assertThatThrownBy(() -> storage.makeDurable("packs/b")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void theNextReadDoesNotComeFromThePageCache() throws IOException {
        Needs.machine(!Medium.of(object).type().matches("tmpfs|ramfs|zfs"), "a temporary directory on a disk");
        assertThat(isCached()).isTrue();
        storage.makeDurable("packs/a");
        assertThat(isCached()).isFalse();
    }

    private boolean isCached() throws IOException {
        try (FileChannel channel = FileChannel.open(object);
                Arena arena = Arena.ofConfined()) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)
                    .isLoaded();
        }
    }
}
