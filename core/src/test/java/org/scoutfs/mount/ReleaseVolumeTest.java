package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.host.Host;

/** What the first release stored reads back, except for contents that are in its archive store only. */
class ReleaseVolumeTest {
    /** There is a hole of 3 GB, which a mount reads in another test. */
    private static final long MAX_BYTES = 1L << 30;

    @Test
    void readsBack(@TempDir Path dir) throws Exception {
        ReleaseVolume.unpack(dir);
        List<GoldenVolume.Row> rows = ReleaseVolume.manifest();
        try (Host host = Host.system();
                Mount mount = Mount.open(
                        host, dir.resolve("v.meta"), dir.resolve("v.data"), MountOptions.parse("quorum_slot_nr=0"))) {
            ManifestCheck check = new ManifestCheck(mount.vfs(), MAX_BYTES);
            for (GoldenVolume.Row row : rows) {
                check.verify(row);
            }
            assertThat(check.differences()).isEmpty();
        }
        assertThat(rows).hasSize(1832);
    }
}
