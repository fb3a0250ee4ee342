package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;

/**
 * A daemon with the mount option {@code exclusive} keeps a mount in this JVM away, which has the volume for itself
 * after the death of the daemon.
 */
@Tag("slow")
class ExclusiveIT {
    private static final int PORT = 23999;

    @TempDir
    private static Path dir;

    @Test
    void oneAfterTheOther() throws Exception {
        Programs.require("truncate", "umount");
        try (Host host = Host.system();
                TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("exclusive");
            assertThatThrownBy(() -> Mount.open(host, volume.meta(), volume.data(), MountOptions.defaults()))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBUSY))
                    .hasMessageContaining("this volume is mounted exclusively by 127.0.0.1: unmount it there");

            volume.kill();
            volume.removeDeadMount();
            MountOptions options = MountOptions.parse("quorum_slot_nr=0,exclusive");
            try (Mount mount = Mount.open(host, volume.meta(), volume.data(), options)) {
                assertThat(mount.exclusive()).isTrue();
            }
            volume.check();
        }
    }
}
