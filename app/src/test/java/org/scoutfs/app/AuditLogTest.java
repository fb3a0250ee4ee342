package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLogTest {
    private static boolean isLogged(String line) {
        String[] words = line.split(" ", -1);
        return AuditLog.isLogged(Main.commandLineFor(words).parseArgs(words));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "archive prune",
                "archive settings --keep-p 0",
                "archive rules --set f",
                "archive store lose a",
                "archive store set a --upload-limit 0",
                "archive store set a --key-copy f",
                "archive store set a --tape",
                "archive store set --drives-only",
                "archive store accept a",
                "archive verify --all --repair",
                "archive store rewind s3://b --to 1h",
                "remove a",
                "tape set --state lost A1",
                "repair --apply m d"
            })
    void logsChanges(String line) {
        assertThat(isLogged(line)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "archive prune -n",
                "archive prune --help",
                "archive settings -p /m --json",
                "archive rules",
                "archive state",
                "archive store set a",
                "df"
            })
    void logsNoQuestions(String line) {
        assertThat(isLogged(line)).isFalse();
    }

    @Test
    void aLineHasNoSecretAndNoSecondLine() {
        assertThat(AuditLog.command(
                        List.of("--key=age-secret-key-1qqq", "https://me:se/cret@host", "a\nb", "x".repeat(9000))))
                .doesNotContain("qqq", "cret@", "\n")
                .contains("https://host")
                .hasSizeLessThan(2000);
    }
}
