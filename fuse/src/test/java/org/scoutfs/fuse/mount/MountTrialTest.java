package org.scoutfs.fuse.mount;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.Mounted;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.testing.Needs;

/** What the kernel refuses is known without a mount that others see. */
@Timeout(value = 60, unit = SECONDS)
class MountTrialTest {
    private Path base = Path.of("");
    private String loop = "";

    @BeforeEach
    void makeDevice() throws IOException, InterruptedException {
        Needs.fuse();
        Needs.loopDevices();
        base = Files.createTempDirectory(Path.of("/tmp"), "fuse-test-");
        Path image = base.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(1 << 20);
        }
        loop = output("losetup", "-f", "--show", image.toString());
        assertThat(loop).startsWith("/dev/loop");
    }

    @AfterEach
    void removeDevice() throws IOException, InterruptedException {
        if (loop.startsWith("/dev/loop")) {
            output("losetup", "-d", loop);
        }
        output("rm", "-r", "--one-file-system", base.toString());
    }

    private FuseOptions options() {
        return FuseOptions.of(loop).withBlockDevice(true);
    }

    @Test
    void aDeviceThatAnotherProgramHasForItselfIsNamed() {
        int holder = Descriptors.open(loop, OpenFlags.O_RDONLY | OpenFlags.O_EXCL);
        assertThat(holder).isNotNegative();
        try {
            assertThatThrownBy(() -> FuseMount.tryOut(base, options()))
                    .isInstanceOf(DeviceHeldException.class)
                    .hasMessageContaining("'" + loop + "' is busy");
        } finally {
            Descriptors.close(holder);
        }
    }

    @Test
    void nothingIsLeftOfAMountThatWorks() throws Exception {
        FuseMount.tryOut(base, options());

        assertThat(MountTable.read().at(base)).isNull();
        try (Mounted m = new Mounted(options())) {
            assertThat(MountTable.read().at(m.directory).type())
                    .as("the device is free again")
                    .isEqualTo("fuseblk.scoutfs");
        }
    }

    @Test
    void aMountThatIsThereAlreadyIsLeftAlone() throws Exception {
        try (Mounted m = new Mounted(options())) {
            assertThatThrownBy(() -> FuseMount.tryOut(base, options())).isInstanceOf(DeviceMountedException.class);

            assertThat(m.client().number("put", m.path("f"), "abc")).isEqualTo(3);
        }
    }

    private static String output(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .start();
        String line = process.inputReader().readLine();
        process.waitFor();
        return line == null ? "" : line;
    }
}
