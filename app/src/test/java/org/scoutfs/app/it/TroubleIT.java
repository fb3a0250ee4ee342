package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.mounts.MountFacts;

/**
 * An archive that stops, a device that fills up, a leader that dies: each is seen in the metrics, as an alert, on the
 * status page and in the log of the service, with what to do.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class TroubleIT {
    private static final int PORT = 23650;
    private static final int PROMETHEUS_PORT = 23655;

    /** It takes 15 s at the most where nothing else runs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("prometheus", "fallocate", "truncate");
    }

    @Test
    void administratorsAreToldWhatToDo() throws Exception {
        Path run = Files.createDirectory(dir.resolve("run"));
        try (TestCluster cluster = TestCluster.create(dir, PORT, 3, 3, "")) {
            for (MountFacts mount : MountFacts.all(MountFacts.RUN)) {
                if (cluster.mountPoints().contains(mount.get("mountpoint"))) {
                    Files.createSymbolicLink(run.resolve(mount.ident()), MountFacts.RUN.resolve(mount.ident()));
                }
            }
            int leader = cluster.leader();
            Path other = cluster.mountPoint((leader + 1) % 3);
            try (ArchiveAgent agent = new ArchiveAgent(other, dir);
                    MetricsService metrics = MetricsService.start(dir, run, agent.store())) {
                agent.succeed(60, "verify", "--all");
                agent.start();
                try (PrometheusServer prometheus = PrometheusServer.start(dir, PROMETHEUS_PORT, metrics.url())) {
                    await("all is well")
                            .atMost(LIMIT)
                            .ignoreExceptions()
                            .until(() -> metrics.get("/status.json").contains("\"state\":\"fine\"")
                                    && prometheus.has("scoutfs_archive_agent_up == 1")
                                    && prometheus.has("scoutfs_quorum_members == 3")
                                    && !prometheus.has("ALERTS"));

                    agent.kill();
                    expect(metrics, prometheus, "scoutfs_archive_agent_up == 0", "ScoutfsArchiveStopped", "start it");

                    Programs.shell(120, "cd '%s'\n%s".formatted(other, FullVolumeIT.FILL));
                    expect(metrics, prometheus, "scoutfs_data_full == 1", "ScoutfsDataFull", "delete files");
                    assertThat(Files.readString(cluster.log((leader + 1) % 3))).contains("the data device is full");

                    cluster.kill(leader);
                    expect(metrics, prometheus, "scoutfs_mount_up == 0", "ScoutfsMountDown", "mount again");
                    expect(
                            metrics,
                            prometheus,
                            "scoutfs_quorum_members == 2",
                            "ScoutfsMemberMissing",
                            "mount the volume there again");
                }
            }
        }
    }

    private static void expect(
            MetricsService metrics, PrometheusServer prometheus, String metric, String alert, String advice) {
        long begin = System.nanoTime();
        for (String place : List.of("metric", "alert", "page", "log")) {
            await(alert + " as " + place)
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .until(() -> switch (place) {
                        case "metric" -> prometheus.has(metric);
                        case "alert" -> prometheus.has("ALERTS{alertstate=\"firing\", alertname=\"" + alert + "\"}");
                        case "page" -> {
                            String page = metrics.get("/");
                            yield page.contains(alert) && page.contains(advice);
                        }
                        default -> Files.readString(metrics.log()).contains(advice);
                    });
            System.out.printf("%s as %s after %.1f s%n", alert, place, (System.nanoTime() - begin) / 1e9);
        }
    }
}
