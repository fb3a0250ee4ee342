package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** The README's commands work on a machine with nothing but what the README names: see {@code .ci/fresh-debian}. */
@Tag("system")
@Tag("alone")
class FreshDebianIT {
    /** The script's exit status when Debian's packages cannot be reached. */
    private static final int NO_DEBIAN = 75;

    /**
     * The formatter and Error Prone must start there. Their findings depend only on the sources, which the quick tier
     * has checked.
     */
    private static final String FEWER_CHECKS =
            "MORE_MAVEN_ARGS=-Dstyle.under=style -Derrorprone.checks=-XepExcludedPaths:.+";

    @Test
    void demoAndTestsPass() throws Exception {
        Path root = Path.of("..").toRealPath();
        Needs.mounts();
        Needs.programs("mmdebstrap", "git", "ip", "unshare");
        Needs.that(Files.exists(root.resolve(".git")), "a git clone");
        String repository = "MAVEN_REPOSITORY=" + System.getProperty("localRepository", "");

        Programs.Result result =
                Programs.run(2400, List.of("nice", "env", repository, FEWER_CHECKS, root + "/.ci/fresh-debian"));

        System.out.println(result.output());
        Needs.that(result.exitCode() != NO_DEBIAN, "a Debian mirror", result.output());
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output())
                .containsSubsequence(
                        "is as copied", " s: ./scoutfs demo\n", "apt install ", "needs root", " s: mvn verify\n");
    }
}
