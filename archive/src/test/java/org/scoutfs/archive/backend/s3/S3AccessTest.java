package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.ObjectStorage;

/** Credentials files, web identities and proxies. */
@Tag("slow")
class S3AccessTest extends S3Fixture {
    @TempDir
    private Path dir;

    private void put() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", new byte[1]);
        }
    }

    private Path credentials(String text, Charset charset) throws IOException {
        Path file = Files.writeString(dir.resolve("credentials"), text, charset);
        client.without("AWS_ACCESS_KEY_ID").with("AWS_SHARED_CREDENTIALS_FILE", file.toString());
        return file;
    }

    @Test
    void credentialsFilesAsPeopleWriteThem() throws IOException {
        String clean = "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n";
        for (String variant : List.of(
                "\ufeff" + clean,
                clean.replace("\n", "\r\n"),
                clean.replace("%s", "\"%s\""),
                clean.replace("%s", "'%s' # from the console"),
                clean.replace("%s", "%s\u00a0"),
                "[default]\nAWS_ACCESS_KEY_ID=%s\nAWS_SECRET_ACCESS_KEY=%s")) {
            credentials(variant.formatted(server.accessKey(), server.secretKey()), StandardCharsets.UTF_8);
            put();
        }
        credentials(clean.formatted(server.accessKey(), server.secretKey()), StandardCharsets.UTF_16);
        put();
    }

    @Test
    void aBrokenCredentialsFileIsNamedWithItsLineAndWithoutItsSecret() throws IOException {
        Path file =
                credentials("[default]\naws_access_key_id = a\naws_secret_access_key hush\n", StandardCharsets.UTF_8);
        assertThatThrownBy(this::put)
                .hasMessageContainingAll(file.toString(), "line 3")
                .hasMessageNotContaining("hush");
    }

    @Test
    void aCredentialProcessGivesKeysOrIsEnded() throws IOException {
        String keys = "{\"Version\":1,\"AccessKeyId\":\"%s\",\"SecretAccessKey\":\"%s\"}"
                .formatted(server.accessKey(), server.secretKey());
        credentials("[default]\ncredential_process = echo '" + keys + "'\n", StandardCharsets.UTF_8);
        put();
        credentials("[default]\ncredential_process = sleep 1000 | cat\n", StandardCharsets.UTF_8);
        client.timeout(Duration.ofSeconds(1));
        assertThatThrownBy(this::put).hasMessageContaining("credential_process");
    }

    /** The JVM reads the name of its hosts file only once, so this needs another one. */
    @Test
    void theSecondAddressOfANameIsTriedIfTheFirstIsDown() throws Exception {
        int port = faulty.endpoint().getPort();
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.2 gateways.test\n127.0.0.1 gateways.test\n");
        ProcessBuilder writer = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName(),
                        store + "?endpoint=http://gateways.test:" + port)
                .redirectErrorStream(true);
        writer.environment().clear();
        writer.environment().putAll(server.environment());
        try (Socket down = new Socket()) {
            down.bind(new InetSocketAddress("127.0.0.2", port));
            Process process = writer.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        }
    }

    static final class Writer {
        private Writer() {}

        static void main(String[] words) throws IOException {
            try (ObjectStorage storage = new TestClient(System.getenv()).open(words[0])) {
                storage.put("a", new byte[1]);
            }
        }
    }

    private Path webIdentity() throws IOException {
        Path token = Files.writeString(dir.resolve("token"), "first+token\n");
        client.without("AWS_ACCESS_KEY_ID")
                .with("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString())
                .with("AWS_ROLE_ARN", "arn:aws:iam::1:role/tape")
                .with("AWS_ENDPOINT_URL_STS", faulty.endpoint() + "/sts");
        return token;
    }

    @Test
    void aWebIdentityIsExchangedForKeysAndRenewed() throws IOException {
        Path token = webIdentity();
        List<String> forms = new CopyOnWriteArrayList<>();
        faulty.answer(9, "POST", "/sts", request -> {
            forms.add(new String(request.body(), StandardCharsets.UTF_8));
            return HttpMessage.answer(
                    200,
                    "<Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><SessionToken>session%d</SessionToken></Credentials>"
                            .formatted(server.accessKey(), server.secretKey(), forms.size()));
        });
        List<String> sessions = new CopyOnWriteArrayList<>();
        faulty.answer(9, "PUT", "/p/a", request -> {
            sessions.add(request.header("X-Amz-Security-Token"));
            return faulty.forward(request);
        });
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", new byte[1]);
            storage.put("a", new byte[1]);
            Files.writeString(token, "second");
            clock.pass(1800);
            storage.put("a", new byte[1]);
        }
        assertThat(sessions).containsExactly("session1", "session1", "session2");
        assertThat(forms.getFirst())
                .contains("Action=AssumeRoleWithWebIdentity", "RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Ftape")
                .endsWith("WebIdentityToken=first%2Btoken");
        assertThat(forms.getLast()).endsWith("WebIdentityToken=second");
    }

    @Test
    void aWebIdentityThatFailsSaysWhy() throws IOException {
        Path token = webIdentity();
        faulty.answer(1, "POST", "/sts", request -> HttpMessage.error(400, "InvalidIdentityToken", ""));
        assertThatThrownBy(this::put).hasMessageContainingAll("web identity", "InvalidIdentityToken");
        Files.delete(token);
        assertThatThrownBy(this::put).hasMessageContaining("cannot read " + token);
    }

    @Test
    void httpsGoesThroughTheProxyOfItsVariable() throws IOException {
        try (FaultyServer proxy = new FaultyServer(server, ServerSocketFactory.getDefault())) {
            proxy.answer(99, "CONNECT", "", request -> HttpMessage.answer(404, ""));
            String target = "127.0.0.1:" + faulty.endpoint().getPort();
            client.at(URI.create("https://" + target))
                    .with("https_proxy", "http://127.0.0.1:" + proxy.endpoint().getPort());
            assertThatThrownBy(this::put).hasMessageContaining("proxy");
            assertThat(proxy.heard()).contains("CONNECT " + target);
            try (ObjectStorage storage = client.open(store)) {
                assertThatThrownBy(() -> storage.get("a")).hasMessageContaining("refuses the tunnel with status 404");
            }
        }
    }

    @Test
    void httpsWorksThroughATunnel() throws Exception {
        SiteCertificate certificate = SiteCertificate.make(dir);
        try (FaultyServer secure = new FaultyServer(server, certificate.sockets());
                FaultyServer proxy = new FaultyServer(server, ServerSocketFactory.getDefault())) {
            proxy.readBodies((_, near, _) -> {
                try (Socket far = new Socket(
                        InetAddress.getLoopbackAddress(), secure.endpoint().getPort())) {
                    near.getOutputStream()
                            .write(HttpMessage.answer(200, "", "Via: test").head());
                    Thread.startVirtualThread(
                            new FutureTask<>(() -> near.getInputStream().transferTo(far.getOutputStream())));
                    far.getInputStream().transferTo(near.getOutputStream());
                }
                throw new EOFException();
            });
            client.at(secure.endpoint()).with("https_proxy", proxy.endpoint().toString());
            try (ObjectStorage storage = client.open(store + "?ca-bundle=" + certificate.bundle())) {
                storage.put("a", text("a"));
                assertThat(storage.get("a")).isEqualTo(text("a"));
                assertThat(storage.info("b")).isNull();
            }
        }
    }

    @Test
    void aProxyOfHttpGetsItsLogin() throws IOException {
        try (FaultyServer proxy = new FaultyServer(server, ServerSocketFactory.getDefault())) {
            proxy.answer(
                    1,
                    "PUT",
                    faulty.endpoint().toString(),
                    request -> HttpMessage.answer(
                            request.header("Proxy-Authorization").equals("Basic bWU6cEBzcw==") ? 200 : 407, ""));
            client.with(
                    "http_proxy",
                    "http://me:p%40ss@127.0.0.1:" + proxy.endpoint().getPort());
            put();
            assertThat(proxy.heard()).hasSize(1);
        }
    }

    /** Sends nothing. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://s3.example.org | secure:1 | plain:2 | | secure",
                "http://s3.example.org | secure:1 | plain:2 | | plain",
                "http://s3.example.org | secure:1 | | |",
                "https://s3.example.org | | http://plain:2/ | | plain",
                "https://s3.example.org | secure:1 | | localhost, .example.org |",
                "https://s3.example.org:9000 | secure:1 | | s3.example.org:9000 |",
                "https://s3.example.org | secure:1 | | * |",
                "https://s3.example.org | secure:1 | | ample.org | secure"
            })
    void whichProxyIsChosen(URI endpoint, String https, String http, String exempt, String expected) {
        Map<String, String> variables = new HashMap<>();
        variables.put("HTTPS_PROXY", https);
        variables.put("http_proxy", http);
        variables.put("no_proxy", exempt);
        S3Environment environment = new S3Environment(variables::get, dir, null, Duration.ZERO);
        assertThat(Proxies.of(endpoint, environment).host()).isEqualTo(expected);
    }
}
