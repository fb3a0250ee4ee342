package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** A short run of {@code conformance/locks/run.py}: file locks among three mounts, also through their failures. */
@Tag("slow")
class FileLocksIT {
    private static final Path SCRIPT = Path.of("../conformance/locks/run.py").toAbsolutePath();
    private static final int PORT = 24810;

    /** The output has the seed. */
    @Test
    void locksHoldAcrossMounts() throws Exception {
        Needs.fuse();
        Needs.programs("python3", "git", "flock", "truncate", "umount");
        List<String> command = List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                Programs.python(),
                SCRIPT.toString(),
                "--port=" + PORT,
                "--turns=5",
                "--short");

        assertThat(Programs.succeed(900, command)).contains("file locks without a finding");
    }
}
