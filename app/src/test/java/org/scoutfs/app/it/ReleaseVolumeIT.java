package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.mount.ReleaseVolume;

/** The searches, totals, indexes and quota rules of a frozen volume are as they were listed when it was written. */
@Tag("slow")
class ReleaseVolumeIT {
    private static final int PORT = 23994;

    @Test
    void listsWhatWasStored(@TempDir Path dir) throws Exception {
        Programs.require();
        ReleaseVolume.unpack(dir);
        Files.move(dir.resolve("v.meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("v.data"), dir.resolve("data.img"));
        try (TestVolume volume = TestVolume.existing(dir)) {
            // Another test may have a volume mounted at the address that this one names.
            Programs.scoutfs(
                    "change-quorum-config",
                    "-F",
                    "-Q",
                    "0,127.0.0.1," + PORT,
                    volume.meta().toString());
            volume.mount("");
            assertThat(listed(volume.mountPoint())).isEqualTo(ReleaseVolume.printed());
            volume.unmount();
        }
    }

    /** The commands that printed what is stored beside the volume, in their order. */
    private static String listed(Path mount) throws IOException, InterruptedException {
        String at = mount.toString();
        return Programs.scoutfs("search-xattrs", "-p", at, "scoutfs.srch.kind3")
                + Programs.scoutfs("read-xattr-totals", "-p", at)
                + Programs.scoutfs("read-xattr-index", "-p", at)
                + Programs.scoutfs("quota-list", "-p", at)
                + Programs.scoutfs("get-attr-x", mount.resolve("data/3").toString());
    }
}
