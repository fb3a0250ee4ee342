package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** What users write, in the name of a store, as options, and in the environment. */
class S3SettingsTest {
    @Command
    private static final class SomeCommand {
        @Mixin
        private final S3Options s3 = new S3Options();
    }

    private static S3Settings settings(String name, Map<String, String> variables, String... options) {
        SomeCommand command = new SomeCommand();
        new CommandLine(command).parseArgs(options);
        return S3Settings.of(
                S3Name.parse(name),
                command.s3,
                new S3Environment(variables::get, Path.of("/nonexistent"), null, Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({
        "s3://b, b, ''",
        "s3://b/, b, ''",
        "s3://b/p, b, p/",
        "s3://b/p/q/, b, p/q/",
        "s3://b/p?region=x, b, p/",
        "s3://b?region=x, b, ''"
    })
    void namesOfStores(String text, String bucket, String prefix) {
        S3Name name = S3Name.parse(text);
        assertThat(name.bucket()).isEqualTo(bucket);
        assertThat(name.prefix()).isEqualTo(prefix);
    }

    @ParameterizedTest
    @CsvSource({
        "s3://, names no bucket",
        "s3:///p, names no bucket",
        "s3://b/../c, or a step",
        "s3://b//c, empty step",
        "s3://b?region, not of the form",
        "s3://b?colour=red, one of endpoint",
        "s3://b?path-style=yes, true or false",
        "s3://b?endpoint=host:80, not of the form https://",
        "s3://b?restore-days=0, 1 to",
        "s3://b?restore-tier=soon, 'one of Expedited, Standard, Bulk'"
    })
    void whatIsWrongIsSaid(String text, String words) {
        assertThatThrownBy(() -> settings(text, Map.of())).hasMessageContaining(words);
    }

    @Test
    void theNameOfAStoreGoesBeforeOptionsAndThoseBeforeTheEnvironment() {
        Map<String, String> variables =
                Map.of("AWS_ENDPOINT_URL", "http://a:1", "AWS_REGION", "there", "AWS_PROFILE", "p");
        S3Settings settings = settings(
                "s3://b?endpoint=https%3A%2F%2Fc:3&storage-class=GLACIER",
                variables, "--endpoint=http://b:2", "--region", "here", "--path-style");
        assertThat(settings.endpoint()).isEqualTo(URI.create("https://c:3"));
        assertThat(settings.storageClass()).isEqualTo("GLACIER");
        assertThat(settings.region()).isEqualTo("here");
        assertThat(settings.profile()).isEqualTo("p");
        assertThat(settings.pathStyle()).isTrue();
    }

    @Test
    void pathStyleMayBeRefused() {
        assertThat(settings("s3://b", Map.of(), "--no-path-style").pathStyle()).isFalse();
        assertThat(settings("s3://b", Map.of()).pathStyle()).isNull();
    }
}
