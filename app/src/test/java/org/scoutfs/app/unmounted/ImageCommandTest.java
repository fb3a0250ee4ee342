package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;

class ImageCommandTest {
    private static final int PORT = 24890;

    @TempDir
    private Path dir;

    @Test
    void makesACopyThatCheckReads() throws Exception {
        Images images = Images.create(dir, PORT);
        images.mounted(mount -> Images.write(mount, "/quarterly-figures.txt", 5000));
        Path plain = dir.resolve("plain.img");
        InProcess.Result made = InProcess.run("image", images.meta().toString(), plain.toString());
        assertThat(made.err()).isEmpty();
        assertThat(made.exitCode()).isZero();
        assertThat(made.out()).startsWith(plain + ": ").endsWith(" of metadata\n");
        assertThat(InProcess.run("check", plain.toString()).out())
                .isEqualTo(plain + ": clean; 2 inodes, 1 directory entries, 0 metadata blocks lost\n");

        Path obscured = dir.resolve("obscured.img");
        assertThat(InProcess.run("image", "--obscure", images.meta().toString(), obscured.toString())
                        .exitCode())
                .isZero();
        assertThat(InProcess.run("check", obscured.toString()).exitCode()).isZero();
    }

    @Test
    void overwritesNothingAndLeavesNothingBehind() throws Exception {
        Images images = Images.create(dir, PORT + 1);
        Path copy = dir.resolve("copy.img");
        images.mounted(mount -> {
            InProcess.Result busy = InProcess.run("image", images.meta().toString(), copy.toString());
            assertThat(busy.exitCode()).isEqualTo(1);
            assertThat(busy.err()).contains("Device or resource busy");
        });
        assertThat(copy).doesNotExist();
        Files.writeString(copy, "mine");
        InProcess.Result exists = InProcess.run("image", images.meta().toString(), copy.toString());
        assertThat(exists.exitCode()).isEqualTo(1);
        assertThat(exists.err()).contains("exists already");
        assertThat(copy).hasContent("mine");
    }
}
