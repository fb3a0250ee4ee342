package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** The commands of manual pages do what the pages say, as they stand there, on three hosts: see {@code .ci/manual}. */
@Tag("system")
class ManualIT {
    /** What the script says where it cannot make hosts. */
    private static final int NO_HOSTS = 75;

    @Test
    void administratorsCanDoWhatTheManualSays() throws Exception {
        // NFS comes last: its packages bring a unit that fails in containers at the next boot.
        run("cluster", "running", "quotas", "copying", "check", "archive", "backup", "requests", "samba", "sharing");
    }

    /** Runs pages in this order, on one set of hosts. */
    private static void run(String... pages) throws Exception {
        Programs.require("systemd-nspawn", "mmdebstrap", "ipmi_sim", "ip", "losetup");
        Path root = Path.of("..").toRealPath();
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                root.resolve(".ci/manual").toString()));
        for (String page : pages) {
            command.add(root.resolve("docs").resolve(page + ".md").toString());
        }
        Programs.Result result = Programs.run(1800, command);
        Needs.that(result.exitCode() != NO_HOSTS, "overlayfs and a Debian mirror", result.output());
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).contains(" s: " + pages[pages.length - 1] + ": ");
    }
}
