package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Users behind NFS-Ganesha and Samba, with the settings of the manual: see {@code conformance/rehearsal/sharing.py}.
 */
@Tag("slow")
@Tag("alone") // its namespaces would keep the mounts of other tests
class SharingIT {
    private static final Path SCRIPT =
            Path.of("../conformance/rehearsal/sharing.py").toAbsolutePath();

    @Test
    void serversGiveTheBytesOfReleasedFilesAndNfsDoesNotWait() throws Exception {
        Programs.require("python3", "ip", "unshare", "setpriv", "pkill", "ganesha.nfsd", "smbd", "smbclient");
        String output = Programs.succeed(
                900,
                List.of(
                        "env",
                        "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                        Programs.python(),
                        SCRIPT.toString()));
        System.out.println(output);
        assertThat(output).contains("256 reads have their bytes", "rehearsal without a finding");
    }
}
