package org.scoutfs.common.mounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.scoutfs.fuse.mount.MountTable;

/** What is left of a mount whose daemon has died. */
class ControlSourceTest {
    @Test
    void theMountTableKeepsWhereAVolumeWas() {
        ControlSource source = new ControlSource("7", "/mnt/a:b c");

        assertThat(ControlSource.parse(source.toString())).isEqualTo(source);
        assertThat(ControlSource.parse("scoutfs-control:7"))
                .as("without a mount point")
                .isEqualTo(new ControlSource("7", ""));
        assertThat(ControlSource.parse("/dev/sda")).isNull();
        assertThat(new ControlSource("7", "/" + "a".repeat(4090)).toString()).isEqualTo("scoutfs-control:7");
    }

    @Test
    void aDeadMountIsOneUntilItIsUnmounted() {
        MountTable table = MountTable.parse("""
            40 1 0:7 / /mnt/a rw - fuse.scoutfs /dev/data rw
            41 1 0:8 / /run/scoutfs/f.1.r.1 rw - fuse.scoutfs scoutfs-control:7:/mnt/a rw
            """.getBytes(StandardCharsets.UTF_8));

        assertThat(DeadMounts.isStillMounted(table, new ControlSource("7", "/mnt/a"), any -> true))
                .isTrue();
        assertThat(DeadMounts.isStillMounted(table, new ControlSource("7", "/mnt/b"), any -> true))
                .isFalse();
        assertThat(DeadMounts.isStillMounted(table, new ControlSource("7", "/mnt/a"), any -> false))
                .as("a later mount has its place")
                .isFalse();
    }
}
