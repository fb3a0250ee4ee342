package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.common.command.UnsyncedException;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.testing.Needs;

/** Commands sync their changes, or fail. The story "commands" of {@link RestartIT} has those that change a volume. */
@Tag("slow")
class DurableCommandsIT {
    private static final int PORT = 23775;
    private static final long SECONDS = 120;

    @TempDir
    private Path dir;

    @Test
    void copiesInAnotherFileSystemSurviveAPowerFailure() throws Exception {
        Programs.require("mount", "umount", "truncate", "mkfs.ext4", "python3");
        Needs.loopDevices();
        // The second file system is mounted inside of the target.
        in("""
            mkdir -p source/inner target; seq 5000 > source/file; seq 6000 > source/inner/file
            truncate -s 32M outer.img inner.img; mkfs.ext4 -q outer.img; mkfs.ext4 -q inner.img
            mount -o loop outer.img target; mkdir -p target/source/inner; sync -f target
            """);
        try {
            in("mount -o loop inner.img target/source/inner");
            Programs.succeed(SECONDS, CommandJvm.command("copy", dir + "/source", dir + "/target"));
            // EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH drops all that is not on the device.
            in("""
                python3 -c 'import fcntl, os, struct
                for top in [os.open(path, os.O_RDONLY) for path in ("target/source/inner", "target")]:
                    fcntl.ioctl(top, 0x8004587D, struct.pack("I", 2))'
                umount -lc "$PWD/target"
                cp outer.img outer.after; cp inner.img inner.after
                mount -o loop outer.after target; mount -o loop inner.after target/source/inner
                """);

            assertThat(dir.resolve("target/source/file")).hasSameBinaryContentAs(dir.resolve("source/file"));
            assertThat(dir.resolve("target/source/inner/file"))
                    .hasSameBinaryContentAs(dir.resolve("source/inner/file"));
        } finally {
            in("umount -lc \"$PWD/target\"");
        }
    }

    @Test
    void aChangeThatCannotBeSyncedFailsTheClose() throws Exception {
        Programs.require("umount", "truncate");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            String path = Files.createFile(volume.mountPoint().resolve("file")).toString();
            IoctlFile changed = IoctlFile.open(path, OpenFlags.O_RDONLY);
            IoctlFile read = IoctlFile.open(path, OpenFlags.O_RDONLY);
            FileCalls.setXattr(changed, "user.name", "value");
            assertThat(FileCalls.getXattr(read, "user.name")).isEqualTo("value");

            volume.kill();

            read.close();
            assertThatThrownBy(changed::close)
                    .isInstanceOf(UnsyncedException.class)
                    .hasMessageContaining("cannot sync the file system of '" + path + "'");
            volume.removeDeadMount();
        }
    }

    private void in(String script) throws Exception {
        Programs.shell(SECONDS, "set -e; cd '%s'\n%s".formatted(dir, script));
    }
}
