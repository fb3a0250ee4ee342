package org.scoutfs.archive.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStorageTest extends ObjectStorageContract {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private final AtomicLong processes = new AtomicLong();

    @Override
    ObjectStorage storage() throws IOException {
        DirectoryStorage.prepare(directory);
        return new DirectoryStorage(directory, processes.incrementAndGet());
    }

    @Test
    void writesNothingWhereNoStorageIsMounted() {
        try (ObjectStorage storage = new DirectoryStorage(directory.resolve("place"), 1)) {
            assertThatThrownBy(() -> storage.put("a", new byte[1])).hasMessageContaining("not mounted");
            assertThat(directory).isEmptyDirectory();
        }
    }

    /** The limit of a process gives the same error as that of a file system. */
    @Test
    void anObjectThatIsTooLargeIsRejected() throws IOException, InterruptedException {
        DirectoryStorage.prepare(directory);
        Process writer = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -f 1024 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LargeWriter.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(writer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(writer.waitFor()).isNotZero();
        assertThat(output).contains("RejectedObjectException", "allows no file so large");
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
    }

    static final class LargeWriter {
        private LargeWriter() {}

        static void main(String[] words) throws IOException {
            new DirectoryStorage(Path.of(words[0]), 1).put("a", new byte[2 << 20]);
        }
    }

    @Test
    void removesWhatAKilledProcessHadBegun() throws IOException {
        try (ObjectStorage next = storage();
                ObjectStorage killed = storage();
                ObjectStorage.Upload upload = killed.create("a", 100)) {
            upload.write(ByteBuffer.allocate(100));
            assertThat(next.removeLeftovers()).isEqualTo(100);
            assertThat(directory.resolve("tmp")).isEmptyDirectory();
        }
    }
}
