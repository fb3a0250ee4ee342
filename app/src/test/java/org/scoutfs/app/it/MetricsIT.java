package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.mounts.MountFacts;

/** A mount, {@code scoutfs metrics} and a Prometheus of its own, all on loopback addresses. */
@Tag("slow")
class MetricsIT {
    private static final int PORT = 23640;
    private static final int PROMETHEUS_PORT = 23641;
    private static final Path RULES = PrometheusServer.RULES;

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("prometheus", "promtool", "truncate");
    }

    @Test
    void rulesFireWhenTheyShould() throws Exception {
        Programs.succeed(
                240,
                List.of(
                        "promtool",
                        "test",
                        "rules",
                        RULES.resolve("scoutfs.rules.test.yml").toString()));
    }

    @Test
    void prometheusScrapesMountsWhateverTheyAreCalled() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path run = onlyThisMount(volume);
            oddMount(run);
            Path store = Files.createDirectory(dir.resolve("store"));
            String mountPoint = volume.mountPoint().toString();
            Programs.scoutfs("archive", "store", "add", "-p", mountPoint, "store", store.toString());
            Programs.shell(
                    30,
                    "cd '%s'; for i in $(seq 100); do echo $i > $i; done; stat * > /dev/null; sync -f ."
                            .formatted(mountPoint));
            try (MetricsService metrics = MetricsService.start(dir, run, store)) {
                Programs.shell(30, "promtool check metrics < '%s'".formatted(saved(metrics)));
                try (PrometheusServer prometheus = PrometheusServer.start(dir, PROMETHEUS_PORT, metrics.url())) {
                    awaitSamples(prometheus, volume.mountPoint());
                }
            }
            volume.unmount();
        }
    }

    /** Nothing is asked of other mounts of this machine, not even which they are. */
    private Path onlyThisMount(TestVolume volume) throws Exception {
        Path run = Files.createDirectory(dir.resolve("run"));
        Matcher line =
                Pattern.compile("(f\\.\\w{6}\\.r\\.\\w{6}): mounted on ").matcher(Files.readString(volume.log()));
        assertThat(line.find()).isTrue();
        String ident = line.group(1);
        Files.createSymbolicLink(run.resolve(ident), MountFacts.RUN.resolve(ident));
        return run;
    }

    private static void oddMount(Path run) throws IOException {
        Path odd = Files.createDirectory(run.resolve("f.000001.r.000002"));
        Files.writeString(odd.resolve("fsid"), "0000010000000000\n");
        Files.writeString(odd.resolve("rid"), "0000020000000000\n");
        Files.write(odd.resolve("mountpoint"), "/mnt/\"x\"\n\\\377\n".getBytes(StandardCharsets.ISO_8859_1));
    }

    private Path saved(MetricsService metrics) throws Exception {
        String text = metrics.get("/metrics");
        assertThat(text).contains("scoutfs_fuse_request_duration_seconds_bucket");
        return Files.writeString(dir.resolve("metrics.txt"), text);
    }

    private static void awaitSamples(PrometheusServer prometheus, Path mountPoint) throws Exception {
        String here = "{mountpoint=\"" + mountPoint + "\"}";
        for (String query : List.of(
                "up{job=\"scoutfs\"} == 1",
                "scoutfs_mount_info{mountpoint=\"/mnt/\\\"x\\\"\\n\\\\\\\\xff\"}",
                "scoutfs_leader_connected" + here + " == 1",
                "scoutfs_quorum_role{role=\"leader\"} == 1",
                "scoutfs_fuse_requests_total{operation=\"create\"} >= 100",
                "histogram_quantile(0.5, sum by (le) (scoutfs_fuse_request_duration_seconds_bucket)) > 0",
                "scoutfs_metadata_free_bytes > scoutfs_metadata_reserve_bytes",
                "scoutfs_archive_backlog_files == 100",
                "time() - scoutfs_archive_backlog_oldest_timestamp_seconds < 600",
                "sum(scoutfs_corruptions_total" + here + ") == 0")) {
            await(query).atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> prometheus.has(query));
        }
        for (String query : dashboardQueries()) {
            assertThat(prometheus.query(query)).as(query).startsWith("{\"status\":\"success\"");
        }
        await("rules").atMost(Duration.ofSeconds(60)).until(() -> {
            String rules = prometheus.get("/api/v1/rules");
            return rules.contains("\"health\":\"ok\"")
                    && !rules.contains("\"health\":\"err\"")
                    && !rules.contains("\"health\":\"unknown\"");
        });
    }

    /** With what Grafana puts in for its variables. */
    private static List<String> dashboardQueries() throws IOException {
        List<String> queries = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"")
                .matcher(Files.readString(RULES.resolve("dashboard.json")))
                .results()
                .map(match -> match.group(1)
                        .replace("\\\"", "\"")
                        .replace("$fsid", ".*")
                        .replace("$__rate_interval", "1m"))
                .toList();
        assertThat(queries).hasSizeGreaterThan(15);
        return queries;
    }
}
