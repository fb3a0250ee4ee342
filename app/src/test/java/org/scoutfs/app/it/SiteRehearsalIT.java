package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** A short run of {@code conformance/rehearsal/run.py}, in which each kind of fault comes at least once. */
@Tag("system")
@Tag("alone") // its namespaces would keep the mounts of other tests
class SiteRehearsalIT {
    private static final Path SCRIPT =
            Path.of("../conformance/rehearsal/run.py").toAbsolutePath();

    /** The output has the seed. */
    @Test
    void usersGetTheirBytesThroughFaultsAndARestore() throws Exception {
        Needs.fuse();
        Needs.loopDevices();
        Needs.programs("python3", "ip", "unshare", "setpriv", "fallocate", "mkfs.ext4", "rsync", "tar");
        Needs.condaProgram("minio", "minio-server");
        List<String> command = List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                Programs.python(),
                SCRIPT.toString(),
                "--seconds=60",
                "--users=1");

        String output = Programs.succeed(900, command);

        System.out.println(output);
        assertThat(output).contains("rehearsal without a finding");
    }
}
