package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LifecycleRecipeTest {
    /** A server counts whole days from the next midnight, and applies the shortest of the rules that match. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock",
                "prune-lock",
                "position",
                "history",
                "expected/latest-state",
                "verification-state",
                "status/a",
                "stamps/a",
                "objects/stamps/a",
                "uses/a",
                "reads/a",
                "staged/a"
            })
    void anObjectThatIsRewrittenAllDayStaysBelow10000Versions(String name) throws IOException {
        assertThat((days(name) + 1) * 1920).isLessThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "store",
                "settings",
                "catalog/states/a",
                "packs/a",
                "objects/a",
                "table/a",
                "tables/a",
                "retired/a/history"
            })
    void whatARestoreNeedsIsKeptForAMonth(String name) throws IOException {
        assertThat(days(name)).isGreaterThanOrEqualTo(30);
    }

    private static int days(String name) throws IOException {
        return Pattern.compile("\"Prefix\":\"volume1/([^\"]*)\".*\"NoncurrentDays\":(\\d+)")
                .matcher(Files.readString(Path.of("../docs/archive-s3.md")))
                .results()
                .filter(rule -> name.startsWith(rule.group(1)))
                .mapToInt(rule -> Integer.parseInt(rule.group(2)))
                .min()
                .orElseThrow();
    }
}
