package org.scoutfs.common.mounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;

class LocalMountsTest {
    @Test
    void realPathsAreThoseOfTheKernel(@TempDir Path temporary) throws IOException {
        Path dir = temporary.toRealPath();
        Path mount = Files.createDirectories(dir.resolve("a/mnt"));
        Files.createSymbolicLink(dir.resolve("link"), Path.of("a/mnt"));
        Files.createSymbolicLink(dir.resolve("second"), dir.resolve("link"));
        Files.createSymbolicLink(dir.resolve("loop"), Path.of("loop"));

        for (String way : List.of("a/mnt", "a/mnt/.", "link", "second/.", "link/../mnt")) {
            assertThat(LocalMounts.real(dir.resolve(way))).as(way).isEqualTo(mount);
        }
        assertThat(LocalMounts.real(dir.resolve("link/.."))).isEqualTo(dir.resolve("a"));
        assertThat(LocalMounts.real(dir.resolve("missing"))).isEqualTo(dir.resolve("missing"));
        assertThat(LocalMounts.real(Path.of("/."))).isEqualTo(Path.of("/"));
        assertThatThrownBy(() -> LocalMounts.real(dir.resolve("loop"))).hasMessageContaining("symbolic links");
    }

    @Test
    void findsOurTypesAmongOthers() {
        String table = """
            40 30 8:1 / / rw - ext4 /dev/sda1 rw
            41 40 0:35 / /mnt/a\\040b rw,relatime shared:1 - fuse.scoutfs /tmp/d\\134x rw,user_id=0
            42 40 0:9 / /run/scoutfs/x rw - fuse.scoutfs scoutfs-control:7 rw
            43 40 0:36 / /mnt/caf\u00e9 rw - tmpfs caf\u00e9 rw
            44 40 7:1 / /mnt/\u00e9 rw - fuseblk.scoutfs /dev/loop1 rw
            """;

        assertThat(LocalMounts.in(MountTable.parse(table.getBytes(StandardCharsets.ISO_8859_1))))
                .extracting(entry -> List.of(entry.directory(), entry.type(), entry.source()))
                .containsExactly(
                        List.of(Path.of("/mnt/a b"), "fuse.scoutfs", "/tmp/d\\x"),
                        List.of(NameText.path("/mnt/\udce9"), "fuseblk.scoutfs", "/dev/loop1"));
    }
}
