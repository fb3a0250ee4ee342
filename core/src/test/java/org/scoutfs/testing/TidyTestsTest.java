package org.scoutfs.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No test of any module drops out of the tiers or is skipped unnoticed. */
class TidyTestsTest {
    @Test
    void onlyNeedsSkips() throws IOException {
        assertThat(testsWith("\\bAssumptions\\b|TestAbortedException|@Disabled|jupiter\\.api\\.(condition|Disabled)"))
                .as("tests that skip without Needs")
                .containsExactlyInAnyOrder(
                        "Needs.java",
                        "NeedsTest.java",
                        "SeedsOnFailure.java",
                        "TeardownAfterSkip.java",
                        "TidyTestsTest.java");
    }

    @Test
    void allTagsAreKnownToTheBuild() throws IOException {
        assertThat(testsWith("@Tag\\((?!\"(slow|system|simulation|alone)\"\\))"))
                .isEmpty();
    }

    private static List<String> testsWith(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> found = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path tests : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(tests)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        if (pattern.matcher(Files.readString(file)).find()) {
                            found.add(file.getFileName().toString());
                        }
                    }
                }
            }
        }
        return found;
    }
}
