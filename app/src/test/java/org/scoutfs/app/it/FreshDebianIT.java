package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/**
 * The README's demo builds and runs on a machine with nothing but what the README names. Without arguments,
 * {@code .ci/fresh-debian} also runs {@code mvn verify} there, which takes ten minutes more.
 */
@Tag("system")
@Tag("alone")
class FreshDebianIT {
    /** The script's exit status when Debian's packages cannot be reached. */
    private static final int NO_DEBIAN = 75;

    @Test
    void theDemoBuildsAndRuns() throws Exception {
        Path root = Path.of("..").toRealPath();
        Needs.mounts();
        Needs.programs("mmdebstrap", "git", "ip", "unshare");
        Needs.that(Files.exists(root.resolve(".git")), "a git clone");
        String repository = "MAVEN_REPOSITORY=" + System.getProperty("localRepository", "");

        Programs.Result result =
                Programs.run(2400, List.of("nice", "env", repository, root + "/.ci/fresh-debian", "./scoutfs demo"));

        System.out.println(result.output());
        Needs.that(result.exitCode() != NO_DEBIAN, "a Debian mirror", result.output());
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).containsSubsequence("got every byte", " s: ./scoutfs demo\n");
    }
}
