package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.host.Host;

/** The volume that the reference made reads back as the reference said, read-only and read-write. */
@Tag("slow")
class GoldenVolumeTest {
    /** There is a hole of 5 GB, which takes most of the time: once is enough. */
    private static final long ONCE_BYTES = 1L << 30;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void unpack() throws Exception {
        GoldenVolume.unpack(dir);
    }

    @Test
    void readsBackReadWriteAndThenReadOnly() throws Exception {
        verifyAll("quorum_slot_nr=0", Long.MAX_VALUE);
        verifyAll("quorum_slot_nr=0,ro", ONCE_BYTES);
    }

    /** @param most bytes of a file that is read as well */
    private static void verifyAll(String options, long most) throws Exception {
        List<GoldenVolume.Row> rows = GoldenVolume.manifest();
        try (Host host = Host.system();
                Mount mount = Mount.open(
                        host, dir.resolve("meta.img"), dir.resolve("data.img"), MountOptions.parse(options))) {
            ManifestCheck check = new ManifestCheck(mount.vfs(), most);
            for (GoldenVolume.Row row : rows) {
                check.verify(row);
            }
            assertThat(check.differences()).isEmpty();
        }
        assertThat(rows).hasSizeGreaterThan(1000);
    }
}
