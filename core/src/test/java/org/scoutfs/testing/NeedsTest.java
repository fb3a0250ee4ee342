package org.scoutfs.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** Skips, from the call to the last lines of the build. */
class NeedsTest {
    private final Properties before = (Properties) System.getProperties().clone();
    private Path skips;

    @BeforeEach
    void recordElsewhere(@TempDir Path dir) {
        skips = dir.resolve("skips");
        System.setProperty("test.skips", skips.toString());
        System.clearProperty("test.strict");
    }

    @AfterEach
    void restore() {
        System.setProperties(before);
    }

    @Test
    void summaryNamesEachRemedyOnce() throws Exception {
        Needs.programs("sh", "/proc/self");
        for (int i = 0; i < 2; i++) {
            assertSkips(() -> Needs.programs("sh", "no-such-program"));
            assertSkips(() -> Needs.that(false, "root"));
        }
        assertSkips(() -> Needs.machine(false, "autofs"));
        assertSkips(() -> Needs.applicable(false, "is not listed"));

        assertThat(summary()).isEqualTo("""
            Skipped:
              apt install no-such-program: tests in NeedsTest
              needs root: tests in NeedsTest
              this machine lacks autofs: tests in NeedsTest\
            """);
        assertThat(summary()).as("of the next build").startsWith("No test was skipped");
    }

    @Test
    void strictRunsSkipOnlyWhatCannotBeProvided() {
        System.setProperty("test.strict", "true");

        assertThatThrownBy(() -> Needs.programs("no-such-program")).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> Needs.that(false, "root")).isInstanceOf(AssertionError.class);
        assertSkips(() -> Needs.machine(false, "autofs"));
    }

    @Test
    void programsAreKnownByTheirPackage() {
        assertThat(Needs.packageOf("setfacl")).isEqualTo("acl");
        assertThat(Needs.packageOf("/usr/include/stdio.h")).isEqualTo("libc6-dev");
    }

    private static void assertSkips(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(TestAbortedException.class);
    }

    private String summary() throws Exception {
        Process script = new ProcessBuilder("../build/skipped-tests/skipped", skips.toString(), "slow")
                .redirectErrorStream(true)
                .start();
        String text = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).as(text).isZero();
        return text.strip();
    }
}
