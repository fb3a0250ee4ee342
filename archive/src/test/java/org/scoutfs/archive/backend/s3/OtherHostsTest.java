package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.PassingClock;
import picocli.CommandLine;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;

/** A command without options gets the server from the volume, and the keys from its host. No request is sent. */
class OtherHostsTest {
    private static final String PLACE = "s3://b/p?endpoint=http://a:1";

    @TempDir
    private Path dir;

    private static final class Role implements S3Environment.Role {
        @Override
        public AwsCredentialsProvider credentials() {
            return () -> AwsBasicCredentials.create("role", "secret");
        }

        @Override
        public String region() {
            throw SdkClientException.create("this host is not at Amazon");
        }
    }

    private S3Environment environment(Map<String, String> variables) throws IOException {
        return new S3Environment(variables::get, dir, new Role(), Duration.ofSeconds(1))
                .withAgentVariables(dir, "/mnt/a");
    }

    private static S3Options options(String... words) {
        return CommandLine.populateCommand(new S3Options(), words);
    }

    private String full(String place, Map<String, String> variables, String... words) throws IOException {
        return FullPlace.of(place, options(words), environment(variables));
    }

    private S3Settings settings(String place, Map<String, String> variables, String... words) throws IOException {
        return S3Settings.of(S3Name.parse(place), options(words), environment(variables));
    }

    private S3ServiceClientConfiguration client(String place, Map<String, String> variables) throws IOException {
        try (S3Client client = S3Clients.open(
                settings(place, variables),
                environment(variables),
                new ExecutionInterceptor() {},
                new PassingClock())) {
            return client.serviceClientConfiguration();
        }
    }

    private String key(String place, Map<String, String> variables) throws IOException {
        return client(place, variables)
                .credentialsProvider()
                .resolveIdentity()
                .join()
                .accessKeyId();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(dir.resolve(file).getParent());
        Files.writeString(dir.resolve(file), text);
    }

    @Test
    void anEmptyCredentialsFileDoesNotHideTheKeysOfTheAgent() throws IOException {
        write("archive.conf", "AWS_ACCESS_KEY_ID=agent\nAWS_SECRET_ACCESS_KEY=hush");
        assertThat(key(PLACE, Map.of("AWS_SHARED_CREDENTIALS_FILE", "/dev/null")))
                .isEqualTo("agent");
    }

    @Test
    void aFullPlaceHasOptionsAndServerButNoCredentials() throws IOException {
        write(".aws/credentials", "[mine]\naws_access_key_id=hush\naws_secret_access_key=hush");
        Map<String, String> variables = Map.of(
                "AWS_ENDPOINT_URL", "https://me:hush@a:1",
                "AWS_REGION", "there",
                "AWS_PROFILE", "mine",
                "AWS_SECRET_ACCESS_KEY", "hush");
        assertThat(full("s3://b/p/?storage-class=GLACIER", variables, "--storage-class=COOL", "--restore-days=2"))
                .isEqualTo("s3://b/p?endpoint=https://a:1&region=there&storage-class=GLACIER&restore-days=2");
        assertThatThrownBy(() -> full("s3://b?secret=hush", variables)).hasMessageNotContaining("hush");
    }

    @Test
    void aFullPlaceMeansTheSameElsewhereAndTakesFurtherOptions() throws IOException {
        String full = full("s3://b", Map.of(), "--endpoint=http://[::1]:1", "--ca-bundle=a b&c+%=.pem");
        Map<String, String> elsewhere = Map.of("AWS_ENDPOINT_URL", "http://other:2", "AWS_REGION", "other");
        assertThat(full(full, elsewhere)).isEqualTo(full).doesNotContain(" ");
        S3Settings settings = settings(full, elsewhere, "--endpoint=http://later:3", "--restore-tier=Bulk");
        assertThat(settings.endpoint()).isEqualTo(URI.create("http://[::1]:1"));
        assertThat(settings.region()).isEqualTo("us-east-1");
        assertThat(settings.caBundle())
                .isEqualTo(Path.of("a b&c+%=.pem").toAbsolutePath().toString());
        assertThat(settings.restoreTier()).isEqualTo("Bulk");
    }

    @Test
    void aFullPlaceHasTheServerOfTheProfile() throws IOException {
        write(".aws/config", "[profile mine]\nendpoint_url=http://a:1\nregion=there");
        assertThat(full("s3://b", Map.of(), "--profile=mine"))
                .isEqualTo("s3://b?endpoint=http://a:1&region=there&profile=mine");
    }

    @Test
    void aBucketAtAmazonStaysThere() throws IOException {
        String full = full("s3://b", Map.of(), "--region=eu-west-1");
        assertThat(full)
                .isEqualTo("s3://b?endpoint=https://s3.eu-west-1.amazonaws.com&path-style=false&region=eu-west-1");
        assertThat(client(full, Map.of()).endpointOverride()).isEmpty();
        assertThat(client(full, Map.of("AWS_ENDPOINT_URL", "http://other:2")).endpointOverride())
                .contains(URI.create("https://s3.eu-west-1.amazonaws.com"));
        assertThatThrownBy(() -> full("s3://b", Map.of())).hasMessageContaining("give --endpoint");
    }

    @Test
    void aCommandWithoutCredentialsTakesThoseOfTheAgent() throws IOException {
        write(
                ".aws/credentials",
                "[default]\naws_access_key_id=home\naws_secret_access_key=s\n"
                        + "[named]\naws_access_key_id=named\naws_secret_access_key=s");
        write("archive-mnt-a.conf", "AWS_ACCESS_KEY_ID=agent\nAWS_SECRET_ACCESS_KEY=s\nAWS_SESSION_TOKEN=t");
        assertThat(key(PLACE, Map.of())).isEqualTo("agent");
        assertThat(key(PLACE + "&profile=named", Map.of())).isEqualTo("named");
        assertThat(key(PLACE, Map.of("AWS_PROFILE", "named"))).isEqualTo("named");
        Map<String, String> own = Map.of("AWS_ACCESS_KEY_ID", "own", "AWS_SECRET_ACCESS_KEY", "s");
        assertThat(key(PLACE, own)).isEqualTo("own");
        assertThat(environment(own).first("AWS_SESSION_TOKEN")).isNull();
    }

    @Test
    void filesWithoutKeysLeaveTheRoleAndTheUsualProfile() throws IOException {
        write("archive.conf", "SCOUTFS_ARCHIVE_OPTIONS=\"--release-after 30d\"\nAWS_ACCESS_KEY_ID=");
        assertThat(key(PLACE, Map.of())).isEqualTo("role");
        write(".aws/credentials", "[default]\naws_access_key_id=home\naws_secret_access_key=s");
        assertThat(key(PLACE, Map.of())).isEqualTo("home");
    }

    @Test
    void theVariablesOfTheCommandGoBeforeThoseOfTheAgent() throws IOException {
        write("archive.conf", "AWS_ENDPOINT_URL_S3=http://agent:1\nAWS_REGION=there\nhttps_proxy=proxy:3");
        Map<String, String> own = Map.of("AWS_ENDPOINT_URL", "http://own:2");
        assertThat(full("s3://b", own)).isEqualTo("s3://b?endpoint=http://own:2&region=there");
        assertThat(Proxies.of(URI.create("https://own"), environment(own)).host())
                .isEqualTo("proxy");
    }
}
