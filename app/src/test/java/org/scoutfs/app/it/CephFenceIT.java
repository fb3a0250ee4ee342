package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code fence-ceph-rbd} with a cluster whose disks hang. Needs the packages {@code ceph-mon}, {@code ceph-osd} and
 * {@code ceph-common}, which are too large to be installed for a test.
 */
@Tag("system")
class CephFenceIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int CHUNK_BYTES = 64 << 10;

    /** A pipe may give the client as little of a chunk, which it sends then. */
    private static final int PAGE_BYTES = 4096;

    @TempDir
    private Path temporary;

    private Path dir = Path.of("");
    private StorageNetwork network;
    private final Process[] daemons = new Process[2];

    @BeforeEach
    void startCluster() throws Exception {
        Programs.require("ip", "ss", "ps", "ceph-mon", "ceph-osd", "ceph", "rados", "monmaptool");
        dir = temporary.toRealPath();
        network = new StorageNetwork(dir);
        network.open();
        // Over protocol v1, a client may send a command before it knows the fsid, and gets EPERM.
        // A placement group whose only OSD was stopped beyond its read lease, 0.8 of the grace, can stay unreadable.
        Files.writeString(config(), """
            [global]
            fsid = 11111111-2222-3333-4444-555555555555
            mon host = v2:%2$s:3300
            public addr = %2$s
            auth cluster required = none
            auth service required = none
            auth client required = none
            osd objectstore = memstore
            memstore device bytes = 268435456
            osd pool default size = 1
            osd heartbeat grace = 600
            osd class update on start = false
            run dir = %1$s
            admin socket = %1$s/$name.asok
            log file = %1$s/$name.log
            mon data = %1$s/mon
            osd data = %1$s/osd$id
            [client]
            public addr =
            admin socket =
            log file =
            """.formatted(dir, StorageNetwork.SERVER));
        succeed("""
            cd %s; mkdir mon
            monmaptool --create --addv a '[v2:%s:3300]' --fsid 11111111-2222-3333-4444-555555555555 monmap
            ceph-mon -i a --mkfs --monmap monmap
            """.formatted(dir, StorageNetwork.SERVER));
        network.serve(dir.resolve("mon.out"), "ceph-mon", "-c", config().toString(), "-i", "a", "-f");
        for (int osd = 0; osd < 2; osd++) {
            succeed("""
                cd %1$s; mkdir osd%2$d; uuid=$(cat /proc/sys/kernel/random/uuid)
                ceph osd new $uuid %2$d
                ceph-osd -i %2$d --mkfs --osd-uuid $uuid
                """.formatted(dir, osd));
            start(osd);
        }
        succeed("ceph osd pool create p 8 8 replicated");
    }

    /** One that comes before the monitor knows of it ends at once. */
    private void start(int osd) {
        await().atMost(WAIT).until(() -> {
            if (daemons[osd] == null || !daemons[osd].isAlive()) {
                daemons[osd] = network.serve(
                        dir.resolve("osd" + osd + ".out"),
                        "ceph-osd",
                        "-c",
                        config().toString(),
                        "-i",
                        Integer.toString(osd),
                        "-f");
            }
            return ceph("ceph osd dump").output().contains("osd." + osd + " up ");
        });
    }

    @AfterEach
    void end() throws Exception {
        if (network != null) {
            network.close();
        }
    }

    private Path config() {
        return dir.resolve("ceph.conf");
    }

    /** On the server. */
    private Programs.Result ceph(String script) throws IOException, InterruptedException {
        return network.ask("export CEPH_CONF='%s'; %s".formatted(config(), script));
    }

    private String succeed(String script) throws IOException, InterruptedException {
        Programs.Result result = ceph("set -e; " + script);
        assertThat(result.exitCode()).as("%s: %s", script, result.output()).isZero();
        return result.output();
    }

    private Programs.Result fence() throws IOException, InterruptedException {
        Path script = StorageNetwork.script("fence-ceph-rbd");
        return ceph("SCOUTFS_FENCED_REQ_IP=" + StorageNetwork.VICTIM + " '" + script + "'");
    }

    private Programs.Result test() throws IOException, InterruptedException {
        Path script = StorageNetwork.script("fence-ceph-rbd");
        return ceph("SCOUTFS_FENCED_TEST_IP=" + StorageNetwork.VICTIM + " '" + script + "'");
    }

    @Test
    void testModeNeedsAllDaemonsAndBlocksNoHost() throws Exception {
        await().atMost(WAIT).until(() -> test().exitCode() == 0);
        assertThat(succeed("ceph osd blocklist ls")).doesNotContain(StorageNetwork.VICTIM);

        stop(Long.toString(daemons[1].pid()));
        assertThat(test().exitCode()).isEqualTo(1);
    }

    /** Threads go on until one of them has taken the signal, which takes a while on a busy machine. */
    private static void stop(String pid) throws IOException, InterruptedException {
        Programs.succeed(10, List.of("kill", "-STOP", pid));
        await().atMost(WAIT)
                .until(() -> Programs.succeed(10, List.of("ps", "-L", "-o", "state=", "-p", pid))
                        .lines()
                        .allMatch(state -> state.equals("T")));
    }

    /** As the agent: until it says yes. */
    private void fenceAtLast() {
        await().atMost(WAIT).until(() -> fence().exitCode() == 0);
    }

    private String size(String object) throws IOException, InterruptedException {
        String answer = ceph("rados -p p stat " + object).output().strip();
        return answer.substring(answer.lastIndexOf(' ') + 1);
    }

    /** Of the daemon that has an object. */
    private String daemonOf(String object) throws IOException, InterruptedException {
        String osd = succeed("ceph osd map p " + object).replaceAll("(?s).*acting \\(\\[([0-9]+)\\].*", "$1");
        return Long.toString(daemons[Integer.parseInt(osd)].pid());
    }

    /**
     * A host sends a write to a daemon that hangs, and then hangs itself. The daemon knows nothing of the blocklist
     * when it goes on.
     */
    @Test
    void saysNoWhileADaemonMayTakeWritesOfTheHost() throws Exception {
        Process writer = network.use(
                dir.resolve("host.log"),
                "rados",
                "-c",
                config().toString(),
                "-p",
                "p",
                "-b",
                "65536",
                "put",
                "object",
                "-");
        String written;
        try (OutputStream input = writer.getOutputStream()) {
            input.write(new byte[CHUNK_BYTES]);
            input.flush();
            await().atMost(WAIT).until(() -> size("object").equals(Integer.toString(CHUNK_BYTES)));
            // only now is it certain which one has the object
            String daemon = daemonOf("object");
            stop(daemon);
            input.write(new byte[CHUNK_BYTES]);
            input.flush();
            await().atMost(WAIT)
                    .until(() -> network.ask("ss -Htn dst " + StorageNetwork.VICTIM).lines().stream()
                            .anyMatch(line -> Long.parseLong(line.split(" +")[1]) > PAGE_BYTES));
            stop(Long.toString(writer.pid()));

            Programs.Result whileItHangs = fence();
            assertThat(whileItHangs.output()).contains("may still take writes of " + StorageNetwork.VICTIM);
            assertThat(whileItHangs.exitCode()).isEqualTo(1);

            Programs.succeed(10, List.of("kill", "-CONT", daemon));
            fenceAtLast();
            written = size("object");
            Programs.succeed(10, List.of("kill", "-CONT", Long.toString(writer.pid())));
            writeUnlessItHasEnded(input);
        }
        assertThat(writer.waitFor()).isNotZero();
        assertThat(size("object")).isEqualTo(written);
        assertThat(Files.readString(dir.resolve("host.log"))).contains("error putting");
        replacesAnEntryThatWillEnd();
    }

    /** The host learns that it is shut out with this write, or has learned it already and is gone. */
    private static void writeUnlessItHasEnded(OutputStream input) {
        try {
            input.write(new byte[CHUNK_BYTES]);
        } catch (IOException gone) {
            assertThat(gone).hasMessageContaining("Broken pipe");
        }
    }

    /** Ceph leaves the end of an entry as it is when the host is put on the list again. */
    private void replacesAnEntryThatWillEnd() throws Exception {
        succeed("ceph osd blocklist rm " + StorageNetwork.VICTIM);
        succeed("ceph osd blocklist add %s 100".formatted(StorageNetwork.VICTIM));
        fenceAtLast();
        String entry = succeed("ceph osd blocklist ls");
        int year = Integer.parseInt(entry.replaceAll("(?s).*:0/0 ([0-9]{4})-.*", "$1"));
        assertThat(year).isGreaterThan(Year.now(ZoneOffset.UTC).getValue() + 5);
    }
}
