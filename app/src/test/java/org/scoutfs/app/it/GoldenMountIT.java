package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.mount.GoldenVolume;
import org.scoutfs.mount.StoredVolumes;

/**
 * The volume that the reference made, mounted through FUSE: every row of its manifest reads back, read-write and
 * read-only.
 */
@Tag("slow")
class GoldenMountIT {
    private static final int PORT = 23970;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void unpack() throws Exception {
        Programs.require("python3", "umount");
        GoldenVolume.unpack(dir);
        // Another test may have the volume mounted at the address that it names.
        Programs.scoutfs(
                "change-quorum-config",
                "-F",
                "-Q",
                "0,127.0.0.1," + PORT,
                TestVolume.existing(dir).meta().toString());
    }

    @Test
    void readsBackReadWriteAndThenReadOnly() throws Exception {
        int rows = GoldenVolume.manifest().size();
        assertThat(rows).isGreaterThan(1000);
        verify("", Long.MAX_VALUE, rows);
        // there is a hole of 5 GB, which takes most of the time: once is enough
        verify("ro", 1L << 30, rows);
    }

    private static void verify(String options, long mostBytes, int rows) throws Exception {
        Path program = Programs.resource("golden_verify.py", dir);
        Path manifest = StoredVolumes.copy(GoldenVolume.MANIFEST, Files.createTempDirectory(dir, "manifest"));
        try (TestVolume volume = TestVolume.existing(dir)) {
            volume.mount(options);
            String found = Programs.succeed(
                    120,
                    List.of(
                            Programs.python(),
                            program.toString(),
                            manifest.toString(),
                            volume.mountPoint().toString(),
                            Long.toString(mostBytes)));
            assertThat(found).isEqualTo("verified " + rows + "\n");
            if (options.equals("ro")) {
                String name = volume.mountPoint().resolve("new").toString();
                assertThat(Programs.run(10, List.of("mkdir", name)).output()).contains("Read-only file system");
            }
            volume.unmount();
            volume.check();
        }
        assertThat(Files.list(dir.resolve("mnt"))).isEmpty();
    }
}
