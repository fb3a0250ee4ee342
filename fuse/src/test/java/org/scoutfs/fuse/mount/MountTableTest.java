package org.scoutfs.fuse.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MountTableTest {
    private static MountTable table(String... lines) {
        return MountTable.parse((String.join("\n", lines) + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void readsAllThatStandsThere() {
        MountTable.Entry entry = table(
                        "40 30 7:1 /sub /mnt/a rw,nosuid,noatime shared:1 master:2 - fuseblk.scoutfs /dev/loop1"
                                + " ro,sync,user_id=0")
                .at(Path.of("/mnt/a"));

        assertThat(entry)
                .isEqualTo(new MountTable.Entry(
                        40,
                        30,
                        "7:1",
                        "/sub",
                        "/mnt/a",
                        "rw,nosuid,noatime",
                        "fuseblk.scoutfs",
                        "/dev/loop1",
                        "ro,sync,user_id=0"));
        assertThat(entry.flags())
                .isEqualTo(MountFlag.READ_ONLY.bit()
                        | MountFlag.NOSUID.bit()
                        | MountFlag.NOATIME.bit()
                        | MountFlag.SYNC.bit());
        assertThat(MountTable.connection(entry.number())).isEqualTo(7 << 20 | 1);
    }

    @Test
    void namesOfAnyBytesComeBack() {
        MountTable.Entry entry = table("40 30 0:9 / /caf\u00e9\r\\011\\134x,\\99\\04 rw - tmpfs a\\040b\u00e9 rw")
                .entries()
                .getFirst();

        assertThat(entry.mountPoint()).isEqualTo("/caf\udce9\r\t\\x,\\99\\04");
        assertThat(entry.source()).isEqualTo("a b\udce9");
        assertThat(MountTable.parse("40 30 0:9 / /\u20ac rw - tmpfs none rw".getBytes(StandardCharsets.UTF_8))
                        .at(Path.of("/\u20ac")))
                .isNotNull();
    }

    @Test
    void theTopmostMountCounts() {
        String lower = "40 30 0:40 / /mnt rw - fuse.scoutfs lower rw";
        String upper = "39 40 0:41 / /mnt rw - fuse.scoutfs upper rw";

        assertThat(table(lower, upper).at(Path.of("/mnt")).source()).isEqualTo("upper");
        assertThat(table(upper, lower).at(Path.of("/mnt")).source()).isEqualTo("upper");

        assertThat(table(upper, lower).around(Path.of("/mnt/a/b")).source()).isEqualTo("upper");
        assertThat(table(upper, lower).around(Path.of("/home"))).isNull();
    }

    @Test
    void theTopOfThreeCountsInAnyOrder() {
        MountTable table = table(
                "42 41 0:42 / /mnt rw - fuse.scoutfs top rw",
                "41 40 0:41 / /mnt rw - fuse.scoutfs middle rw",
                "40 30 0:40 / /mnt rw - fuse.scoutfs bottom rw");

        assertThat(table.at(Path.of("/mnt")).source()).isEqualTo("top");
    }

    @Test
    void mountUnderAMountOnADirectoryAboveIsNotSeen() {
        MountTable table = table(
                "30 30 8:1 / / rw - ext4 root rw",
                "43 42 0:43 / /a/b rw - fuse.scoutfs seen rw",
                "40 30 0:40 / /a/b rw - fuse.scoutfs hidden rw",
                "41 40 0:41 / /a/b/c rw - fuse.scoutfs within rw",
                "42 30 0:42 / /a rw - tmpfs cover rw",
                "44 30 0:44 / /ab rw - tmpfs beside rw");

        assertThat(table.at(Path.of("/a/b")).source()).isEqualTo("seen");
        assertThat(table.at(Path.of("/a/b/c"))).isNull();
        assertThat(table.at(Path.of("/ab")).source()).isEqualTo("beside");
        assertThat(table.at(Path.of("/")).source()).isEqualTo("root");
    }

    @Test
    void whatHasAnotherFormIsLeftOut() {
        assertThat(table("", "garbage", "1 2 3").entries()).isEmpty();
    }
}
