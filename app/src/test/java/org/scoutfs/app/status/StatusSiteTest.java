package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.testing.Needs;

/** The page as browsers and other programs get it. */
class StatusSiteTest {
    private static final String NASTY = "/mnt/<script>document.title='taken'</script>\"&'\u202e";

    @TempDir
    private Path dir;

    private Watch watch;
    private WebServer server;
    private URI uri;

    @BeforeEach
    void serve() throws Exception {
        Path run = Files.createDirectory(dir.resolve("run"));
        new MountFolder(run).mount("f.012345.r.fedcba", NASTY, "", "fuse_op_read 5\n", MountFolder.SOUND);
        WebServer.Address address =
                new WebServer.Address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "Storage1.example");
        watch = new Watch(run, List.of(), new PrintWriter(new StringWriter()));
        server = WebServer.start(address, Map.of("/", new StatusSite(watch, address)));
        uri = URI.create(
                "http://127.0.0.1" + server.url().substring(server.url().lastIndexOf(':')));
    }

    @AfterEach
    void stop() {
        server.close();
        watch.close();
    }

    /** Of a request as it is written here; HTTP clients do not let one choose these headers. */
    private String ask(String method, String path, String... headers) throws IOException {
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(20_000);
            String request = method + " " + path + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers)
                    + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void namesAreTextAndNothingComesFromElsewhere() throws Exception {
        String answer = ask("GET", "/", "Host: " + uri.getAuthority());

        assertThat(answer)
                .startsWith("HTTP/1.1 200 ")
                .contains(
                        "<bdi>/mnt/&lt;script&gt;document.title=&#39;taken&#39;&lt;/script&gt;&quot;&amp;&#39;\\u{202e}</bdi>")
                .contains("no leader: changes, syncs and new mounts wait", "What to do:")
                .doesNotContain("<script>document")
                .containsIgnoringCase("Content-Security-Policy: default-src 'none'")
                .containsIgnoringCase("X-Frame-Options: DENY")
                .containsIgnoringCase("Cache-Control: no-store");
        String body = answer.substring(answer.indexOf("\r\n\r\n"));
        assertThat(body.replace("http://www.w3.org/2000/svg", "")).doesNotContain("http:", "https:", "src=\"");
    }

    @Test
    void otherSitesGetNothing() throws Exception {
        String here = "Host: " + uri.getAuthority();
        for (String host :
                List.of(here, "Host: localhost:1", "Host: [::1]:80", "Host: storage1.EXAMPLE", "Host: 10.0.0.1")) {
            assertThat(ask("GET", "/", host)).as(host).startsWith("HTTP/1.1 200 ");
        }
        for (String[] headers : new String[][] {
            {"Host: evil.example:" + uri.getPort()},
            {"Host: 127.0.0.1.evil.example"},
            {"Host: "},
            {here, "Origin: http://evil.example"},
            {here, "Origin: null"},
            {here, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: image"},
            {here, "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: iframe"}
        }) {
            for (String path : List.of("/", "/status.json")) {
                assertThat(ask("GET", path, headers))
                        .as(Arrays.toString(headers))
                        .startsWith("HTTP/1.1 403 ")
                        .doesNotContain("<bdi>", "0123456789abcdef");
            }
        }
        assertThat(ask("GET", "/", here, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"))
                .as("a link")
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void namesNoFilesOfUsers() throws Exception {
        Path store = dir.resolve("store");
        TestStores.createVersion1(store, 1, 2);
        try (ArchiveStore opened = ArchiveStore.open(store, 1)) {
            opened.statuses()
                    .save(
                            "agent",
                            TestStatus.report(
                                    0,
                                    false,
                                    true,
                                    Stream.of(
                                                    ArchiveTrouble.STORE,
                                                    ArchiveTrouble.ARCHIVING,
                                                    ArchiveTrouble.STAGING,
                                                    ArchiveTrouble.LOST)
                                            .map(kind -> TestStatus.trouble(kind, "/home/salaries: fails"))
                                            .toArray(AgentTroubles.Trouble[]::new)));
        }
        stop();
        WebServer.Address address =
                new WebServer.Address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "");
        watch = new Watch(dir.resolve("run"), List.of(store.toString()), new PrintWriter(new StringWriter()));
        server = WebServer.start(address, Map.of("/", new StatusSite(watch, address)));
        uri = URI.create(
                "http://127.0.0.1" + server.url().substring(server.url().lastIndexOf(':')));

        for (String path : List.of("/", "/status.json")) {
            assertThat(ask("GET", path, "Host: " + uri.getAuthority()))
                    .contains("files cannot be archived", "ScoutfsStagingFails")
                    .doesNotContain("salaries");
        }
        assertThat(InProcess.run("status", "--mounts", dir.resolve("run").toString(), "--store", store.toString())
                        .out())
                .contains("/home/salaries: fails");
    }

    @Test
    void onlyReads() throws Exception {
        String here = "Host: " + uri.getAuthority();
        assertThat(ask("POST", "/", here, "Content-Length: 0")).startsWith("HTTP/1.1 405 ");
        assertThat(ask("GET", "/other", here)).startsWith("HTTP/1.1 404 ");
        assertThat(ask("GET", "/status.json", here)).contains("application/json", "\"alert\":\"ScoutfsNoLeader\"");
        assertThat(ask("HEAD", "/", here)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\n");
    }

    /** Its script runs, asks again and puts the answer in; a name's does not. */
    @Test
    @Tag("slow")
    void browserShowsIt() throws Exception {
        Needs.programs("chromium");
        Path out = dir.resolve("dom.html");
        Process browser = new ProcessBuilder(
                        "chromium",
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--user-data-dir=" + dir.resolve("profile"),
                        "--virtual-time-budget=12000",
                        "--dump-dom",
                        uri + "/")
                .redirectOutput(out.toFile())
                .redirectError(dir.resolve("browser.log").toFile())
                .start();
        try {
            assertThat(browser.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            browser.destroyForcibly().waitFor();
        }
        String dom = Files.readString(out);
        assertThat(dom)
                .as(Files.readString(dir.resolve("browser.log")))
                .contains("<title>2 problems, 1 urgent - ")
                .contains("/mnt/&lt;script&gt;document.title")
                .contains("<button id=\"pause\" type=\"button\">Pause updates</button>")
                // the script has set the class
                .contains("<p id=\"time\" class=\"\">As of ");
    }
}
