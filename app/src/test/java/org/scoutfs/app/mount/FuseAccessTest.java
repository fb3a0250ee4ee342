package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.testing.Needs;

class FuseAccessTest {
    /** Of the numbers that are never given to a driver. */
    private static final String NO_DRIVER = "511";

    @TempDir
    private Path dir;

    @Test
    void aMissingModuleIsNamedWhetherTheNodeIsThereOrNot() throws Exception {
        Path node = dir.resolve("fuse");
        assertThat(FuseAccess.obstacleOf(node)).contains("modprobe fuse");

        Needs.root();
        Process mknod = new ProcessBuilder("mknod", node.toString(), "c", NO_DRIVER, "229").start();
        Needs.that(mknod.waitFor() == 0, "the capability CAP_MKNOD");
        assertThat(FuseAccess.obstacleOf(node)).contains("No such device", "modprobe fuse");
    }
}
