package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.ObjectStorage;

/** What does not pass is said at once, in words that tell what to do. */
@Tag("slow")
class S3ErrorsTest extends S3Fixture {
    @TempDir
    private Path dir;

    /** @return the message of all that can be asked */
    private String failure(String name) throws IOException {
        try (ObjectStorage storage = client.open(name)) {
            String message = message(() -> storage.put("a", new byte[1]));
            assertThat(message(() -> storage.get("a"))).endsWith(reason(message));
            assertThat(message(() -> storage.info("a"))).endsWith(reason(message));
            assertThat(message(() -> storage.forEach("", object -> true))).endsWith(reason(message));
            assertThat(message(() -> storage.tryLock("lock"))).endsWith(reason(message));
            assertThat(clock.seconds()).isZero();
            return message;
        }
    }

    private static String reason(String message) {
        return message.substring(message.indexOf(": ") + 2);
    }

    private interface Call {
        void run() throws IOException;
    }

    private static String message(Call call) {
        try {
            call.run();
        } catch (IOException e) {
            return e.getMessage();
        }
        throw new AssertionError("no error");
    }

    @Test
    void aBucketThatIsNotThere() throws IOException {
        assertThat(failure("s3://nowhere/p"))
                .isEqualTo("cannot write 'a' in s3://nowhere/p: there is no bucket 'nowhere' at " + faulty.endpoint()
                        + ": create it, or correct its name or the endpoint");
    }

    @Test
    void aWrongKey() throws IOException {
        client.with("AWS_ACCESS_KEY_ID", "somebody");
        assertThat(failure(store)).contains("does not know the access key: check AWS_ACCESS_KEY_ID");
    }

    @Test
    void aWrongSecret() throws IOException {
        client.with("AWS_SECRET_ACCESS_KEY", "a guess");
        assertThat(failure(store)).contains("secret key does not belong to the access key");
    }

    @Test
    void noCredentials() throws IOException {
        client.without("AWS_ACCESS_KEY_ID");
        assertThat(failure(store)).contains("there are no credentials: set AWS_ACCESS_KEY_ID");
        assertThat(faulty.heard()).isEmpty();
    }

    @Test
    void credentialsOfASharedFile() throws IOException {
        Path shared = Files.writeString(dir.resolve("shared"), """
            [default]
            aws_access_key_id = somebody
            aws_secret_access_key = else
            [tape]
            aws_access_key_id = %s
            aws_secret_access_key = %s
            """.formatted(server.accessKey(), server.secretKey()));
        client.with("AWS_SHARED_CREDENTIALS_FILE", shared.toString()).with("AWS_PROFILE", "default");
        try (ObjectStorage storage = client.open(store)) {
            // the environment's keys go before AWS_PROFILE
            storage.put("a", new byte[1]);
        }
        client.without("AWS_ACCESS_KEY_ID");
        try (ObjectStorage storage = client.open(store + "?profile=tape")) {
            storage.put("a", new byte[1]);
        }
        assertThat(failure(store)).contains("does not know the access key");
        assertThatThrownBy(() -> client.open(store + "?profile=disk")).hasMessageContaining("has a profile 'disk'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "400 | ExpiredToken | the credentials have expired: get new ones",
                "403 | AccessDenied | no right to do that: ask the owner",
                "403 | QuotaExceeded | full: raise it",
                "507 | XMinioStorageFull | full: raise it",
                "400 | EntityTooLarge | larger than the server takes",
                "418 | Teapot | answers with status 418 (Teapot words of the server)"
            })
    void whatAServerRefuses(int status, String code, String words) throws IOException {
        faulty.answer(100, "", "", request -> HttpMessage.error(status, code, ""));
        assertThat(failure(store)).contains(words);
        try (ObjectStorage storage = client.open(store)) {
            assertThat(message(() -> storage.delete(List.of("a")))).contains(words);
            assertThat(message(() -> storage.delete(List.of("a", "b")))).contains(words);
        }
    }

    @Test
    void anotherRegion() throws IOException {
        faulty.answer(
                100,
                "",
                "",
                request -> HttpMessage.answer(
                        400,
                        "<Error><Code>AuthorizationHeaderMalformed</Code><Message>the region 'us-east-1' is wrong; "
                                + "expecting 'eu-north-1'</Message></Error>"));
        assertThat(failure(store)).contains("is in another region: use --region eu-north-1");
    }

    @Test
    void aClockThatIsWrong() throws IOException {
        clock.setWallAhead(-3 * 3600 - 100);
        faulty.answer(
                100,
                "",
                "",
                request -> HttpMessage.error(403, "RequestTimeTooSkewed", "")
                        .with("Date: " + faulty.forward(request).header("Date")));
        assertThat(failure(store)).contains("the clock of this host is 3 hours behind the server's: set it");
    }

    @Test
    void aServerWithoutTls() throws IOException {
        client.with("AWS_ENDPOINT_URL", server.endpoint().toString().replace("http:", "https:"));
        assertThat(failure(store)).contains("does not speak TLS there: write http://");
    }

    @Test
    void aServerThatDoesNotRun() {
        S3Failure failure = S3Failure.of(new IOException("library", new ConnectException("Connection refused")));
        assertThat(failure.isRetryable()).isTrue();
        assertThat(new S3Reasons("b", "http://s3:80", clock).of(failure))
                .isEqualTo(
                        "the connection to http://s3:80 fails (Connection refused): check the network and the server");
    }

    /** Asks no name service. */
    @Test
    void aHostThatNobodyKnows() {
        S3Failure failure = S3Failure.of(new IOException("library", new UnknownHostException("s3.example.org")));
        assertThat(failure.isRetryable()).isFalse();
        assertThat(new S3Reasons("b", "https://s3.example.org", clock).of(failure))
                .startsWith("no host of the name 's3.example.org' is known: check the endpoint");
    }

    @Test
    void aCertificateOfASitesOwn() throws Exception {
        SiteCertificate certificate = SiteCertificate.make(dir);
        try (FaultyServer secure = new FaultyServer(server, certificate.sockets())) {
            client.at(secure.endpoint());
            assertThat(failure(this.store)).contains("is not trusted").contains("--ca-bundle");
            try (ObjectStorage storage = client.open(this.store + "?ca-bundle=" + certificate.bundle())) {
                storage.put("a", new byte[1]);
                assertThat(storage.get("a")).hasSize(1);
            }
        }
    }

    @Test
    void aTrustedCertificateOfAnotherHostIsRefused() throws Exception {
        SiteCertificate certificate = SiteCertificate.make(dir);
        try (FaultyServer secure = new FaultyServer(server, certificate.sockets())) {
            client.at(URI.create("https://localhost:" + secure.endpoint().getPort()));
            assertThat(failure(this.store + "?ca-bundle=" + certificate.bundle()))
                    .contains("certificate")
                    .contains("localhost");
        }
    }
}
