package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** The packages in a fresh Debian without Java: installed, used, upgraded under a mounted volume, removed. */
@Tag("system")
class PackagesIT {
    private static final Path SCRIPT =
            Path.of("../packaging/test-packages").toAbsolutePath().normalize();

    /** What the script says when Debian's packages cannot be reached. */
    private static final int NO_DEBIAN = 75;

    @Test
    void packagesWorkWhereNothingElseIsInstalled() throws Exception {
        Needs.mounts();
        Needs.programs("mmdebstrap", "rpmbuild", "ip");

        ProcessBuilder command = new ProcessBuilder(SCRIPT.toString(), "bookworm").redirectErrorStream(true);
        command.environment().put("SCOUTFS_JAVA_HOME", System.getProperty("java.home"));
        Process process = command.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();

        Needs.that(status != NO_DEBIAN, "a Debian mirror", text);
        assertThat(status).as(text).isZero();
        assertThat(text).containsSubsequence("deb\n", "  removed\n", "rpm\n", "  removed\n", "tar\n", "  runs\n");
    }
}
