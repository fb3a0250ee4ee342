package org.scoutfs.app.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.facts.TestFacts;
import org.scoutfs.archive.hosts.StoreView;

/** Directories of files stand for mounts. */
class MetricsCommandTest {
    private static final String IDENT = "f.012345.r.fedcba";
    private static final String LABELS =
            "fsid=\"0123456789abcdef\",mount=\"f.012345.r.fedcba\",mountpoint=\"/mnt/a \\\"b\\\"\\nc\\\\d\\\\xff\\n\"";

    @TempDir
    private Path run;

    /** Its mount point has quotes, line ends, a backslash and a byte that is not UTF-8. */
    private Path mount() throws IOException {
        Path directory = Files.createDirectories(run.resolve(IDENT));
        Files.createDirectories(directory.resolve("quorum"));
        Files.createDirectories(directory.resolve("mount_options"));
        Files.write(
                directory.resolve("mountpoint"), "/mnt/a \"b\"\nc\\d\377\n\n".getBytes(StandardCharsets.ISO_8859_1));
        for (String[] file : new String[][] {
            {"fsid", "0123456789abcdef\n"},
            {"rid", "fedcba9876543210\n"},
            {"format_version", "2\n"},
            {"mount_options/metadev_path", "/dev/vg/meta"},
            {"mounted_secs", "725.250\n"},
            {"server", "\n"},
            {"quorum/status", "quorum_slot_nr 0\nterm 17\nrole 0 (follower)\nvote_for -1\n"},
            {
                "figures",
                "corrupt_dirent_name_len 0\ndata_device_errors 4\ndata_waiting 3\nfuse_op_lookup 40\nfuse_op_read 0\n"
                        + "fuse_slow_lock 2\nfuse_wait_ns_lock 1500000000\n"
            },
            {"troubles", "data_device /dev/x: read failed\n"},
            {"latencies", "bounds 10000 1000000000\nlookup 1500030000 3 0 1\n"},
            {"volume_figures", "total_meta_blocks 10\nfree_data_blocks 5\nunmerged_trees 0\n"}
        }) {
            Files.writeString(directory.resolve(file[0]), file[1]);
        }
        return directory;
    }

    private String print() {
        InProcess.Result result = InProcess.run("metrics", "--mounts", run.toString());
        assertThat(result.exitCode()).isZero();
        return result.out();
    }

    @Test
    void everyNumberHasItsMountWhateverThatIsCalled() throws Exception {
        mount();

        assertThat(print().lines())
                .contains(
                        "# TYPE scoutfs_fuse_requests_total counter",
                        "scoutfs_mount_up{mount=\"" + IDENT + "\"} 1",
                        "scoutfs_mount_age_seconds{" + LABELS + "} 725.250",
                        "scoutfs_fuse_requests_total{" + LABELS + ",operation=\"lookup\"} 40",
                        "scoutfs_fuse_slow_requests_total{" + LABELS + ",cause=\"lock\"} 2",
                        "scoutfs_fuse_wait_seconds_total{" + LABELS + ",cause=\"lock\"} 1.500000000",
                        "scoutfs_offline_waiting{" + LABELS + "} 3",
                        "scoutfs_mount_trouble{" + LABELS + ",trouble=\"data_device\"} 1",
                        "scoutfs_mount_trouble{" + LABELS + ",trouble=\"commit\"} 0",
                        "scoutfs_device_errors_total{" + LABELS + ",device=\"data\"} 4",
                        "scoutfs_leader_connected{" + LABELS + "} 0",
                        "scoutfs_quorum_term{" + LABELS + "} 17",
                        "scoutfs_quorum_role{" + LABELS + ",role=\"follower\"} 1",
                        "scoutfs_quorum_role{" + LABELS + ",role=\"leader\"} 0",
                        "scoutfs_corruptions_total{" + LABELS + ",kind=\"dirent_name_len\"} 0",
                        "scoutfs_metadata_size_bytes{fsid=\"0123456789abcdef\"} 655360",
                        "scoutfs_data_free_bytes{fsid=\"0123456789abcdef\"} 20480")
                .noneMatch(line -> line.contains("operation=\"read\""));
    }

    @Test
    void bucketsOfHistogramsContainThoseBefore() throws Exception {
        mount();
        String name = "scoutfs_fuse_request_duration_seconds";
        String labels = "{" + LABELS + ",operation=\"lookup\"";

        assertThat(print().lines().filter(line -> line.startsWith(name)))
                .containsExactly(
                        name + "_bucket" + labels + ",le=\"0.00001\"} 3",
                        name + "_bucket" + labels + ",le=\"1.0\"} 3",
                        name + "_bucket" + labels + ",le=\"+Inf\"} 4",
                        name + "_sum" + labels + "} 1.500030000",
                        name + "_count" + labels + "} 4");
    }

    /** A pipe that nobody writes to stands for a daemon that hangs; what it has begun to ask is not asked again. */
    @Test
    @Timeout(60)
    void mountThatHangsIsDownAndHidesNoOther() throws Exception {
        mount();
        Path hanging = Files.createDirectories(run.resolve("f.000001.r.000000"));
        assertThat(new ProcessBuilder("mkfifo", hanging.resolve("fsid").toString())
                        .start()
                        .waitFor())
                .isZero();
        Collector collector = new Collector(run, List.of());

        for (int look = 0; look < 3; look++) {
            assertThat(MetricText.PROMETHEUS.write(collector.collect()).lines())
                    .contains(
                            "scoutfs_mount_up{mount=\"f.000001.r.000000\"} 0",
                            "scoutfs_mount_up{mount=\"" + IDENT + "\"} 1",
                            "scoutfs_metadata_size_bytes{fsid=\"0123456789abcdef\"} 655360");
        }
        // A thread that has answered may take a moment to end. A second one that hangs runs into the timeout.
        while (questionThreads() > 1 && !Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
        assertThat(questionThreads()).isEqualTo(1);
    }

    private static long questionThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.isAlive() && thread.getName().equals("question"))
                .count();
    }

    @Test
    void fileIsReplacedAsAWhole() throws Exception {
        mount();
        Path directory = Files.createDirectory(run.resolve("out"));

        for (int i = 0; i < 2; i++) {
            assertThat(InProcess.run(
                                    "metrics", "--once", "--mounts", run.toString(), "--textfile", directory.toString())
                            .exitCode())
                    .isZero();
        }

        assertThat(directory.toFile().list()).containsExactly("scoutfs.prom");
        assertThat(Files.readString(directory.resolve("scoutfs.prom"))).isEqualTo(print());
    }

    @Test
    void openMetricsNamesFamiliesWithoutTheirEndings() throws Exception {
        mount();

        List<String> lines = MetricText.OPEN_METRICS
                .write(new Collector(run, List.of()).collect())
                .lines()
                .toList();

        assertThat(lines)
                .contains(
                        "# TYPE scoutfs_fuse_requests counter",
                        "# TYPE scoutfs_mount info",
                        "# UNIT scoutfs_mount_age_seconds seconds",
                        "scoutfs_fuse_requests_total{" + LABELS + ",operation=\"lookup\"} 40")
                .endsWith("# EOF");
    }

    @Test
    void wrongAddressesAreRefused() {
        for (String bad : List.of("", "x", "127.0.0.1:", "70000", "127.0.0.1:99999")) {
            assertThat(InProcess.run("metrics", "--http", bad).exitCode())
                    .as(bad)
                    .isNotZero();
        }
    }

    @Test
    void aHostThatSeesACloneHasASampleAlsoWhileThisHostLacksTheStore() {
        Samples samples = new Samples();
        Collector.add(
                TestFacts.listed(
                        TestFacts.failed("/cold", new IOException("gone")),
                        TestFacts.agent("host1", StoreView.Access.WRITES, ""),
                        TestFacts.agent("host2", StoreView.Access.CLONE, "lacks")),
                samples);

        assertThat(MetricText.PROMETHEUS.write(samples).lines())
                .contains(
                        "scoutfs_archive_store_info{store=\"/cold\",name=\"cold\",state=\"active\"} 1",
                        "scoutfs_archive_store_hosts{store=\"/cold\"} 1",
                        "scoutfs_archive_host_fault{store=\"/cold\",host=\"host2\",fault=\"clone\"} 1")
                .noneMatch(line -> line.startsWith("scoutfs_archive_store_room_bytes"));
    }

    @Test
    void aStoreThatTimesOutSaysNothingOfItsAgent() {
        Samples samples = new Samples();
        Collector.add(TestFacts.failed("/cold", new SocketTimeoutException()), samples);

        assertThat(samples.of(Metric.ARCHIVE_TIMED_OUT)).hasSize(1);
        assertThat(samples.of(Metric.ARCHIVE_AGENT)).isEmpty();
    }
}
