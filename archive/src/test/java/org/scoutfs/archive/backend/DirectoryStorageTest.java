package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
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
    void removesWhatAProcessHasBegunOnlyAfterItsEnd() throws IOException, InterruptedException {
        try (ObjectStorage agent = storage()) {
            Process command = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            StalledWriter.class.getName(),
                            directory.toString())
                    .start();
            try {
                assertThat(command.inputReader().readLine()).isEqualTo("written");
                Path temporary = directory.resolve(names(agent, "tmp/").getFirst());
                FileTime written = Files.getLastModifiedTime(temporary);
                Files.setLastModifiedTime(temporary, FileTime.fromMillis(0));
                assertThat(agent.removeLeftovers()).isZero();
                Files.setLastModifiedTime(temporary, written);
            } finally {
                command.destroyForcibly().waitFor();
            }
            assertThat(agent.removeLeftovers()).isEqualTo(100);
            assertThat(directory.resolve("tmp")).isEmptyDirectory();
        }
    }

    static final class StalledWriter {
        private StalledWriter() {}

        static void main(String[] words) throws IOException {
            try (ObjectStorage.Upload upload = new DirectoryStorage(Path.of(words[0]), 1).create("a", 100)) {
                upload.write(ByteBuffer.allocate(100));
                System.out.println("written");
                byte[] _ = System.in.readAllBytes();
            }
        }
    }

    /** The second name does not tell its writer, which may still run. */
    @Test
    void removesWhatAnUnknownProcessHasBegunAfterAnHour() throws IOException {
        String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
        try (ObjectStorage agent = storage()) {
            for (String name : List.of("pelsewhere=1_1_1_a.1", boot.substring(0, 9) + "a.1")) {
                Path file = Files.writeString(directory.resolve("tmp").resolve(name), "abc");
                assertThat(agent.removeLeftovers()).isZero();
                Files.setLastModifiedTime(file, FileTime.fromMillis(0));
                assertThat(agent.removeLeftovers()).isEqualTo(3);
            }
        }
    }
}
