package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** Runs the scripts of {@code conformance/rehearsal} that play a whole site. Their output has the seed. */
@Tag("system")
@Tag("alone") // its namespaces would keep the mounts of other tests
class SiteRehearsalIT {
    /** Each kind of fault comes at least once. */
    @Test
    void usersGetTheirBytesThroughFaultsAndARestore() throws Exception {
        Needs.loopDevices();
        Needs.programs("fallocate", "mkfs.ext4", "rsync", "tar");
        Needs.condaProgram("minio", "minio-server");
        rehearse(900, "run.py", "--seconds=60", "--users=1");
    }

    @Test
    void theAcceptanceTestPassesOnlyASoundSite() throws Exception {
        Needs.loopDevices();
        Needs.programs("ssh", "sshd", "nsenter", "flock");
        rehearse(1800, "acceptance_cases.py");
    }

    @Test
    void theManualsExamplesPrintWhatItShows() throws Exception {
        Needs.programs("script");
        rehearse(900, "examples.py");
    }

    private static void rehearse(int seconds, String script, String... options) throws Exception {
        Needs.fuse();
        Needs.programs("python3", "ip", "unshare", "setpriv");
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                Programs.python(),
                Path.of("../conformance/rehearsal", script).toAbsolutePath().toString()));
        command.addAll(List.of(options));

        String output = Programs.succeed(seconds, command);

        System.out.println(output);
        assertThat(output).contains("rehearsal without a finding");
    }
}
