package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.scoutfs.fuse.ArchiveMounts.BLOCK;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.operation.Callers;
import org.scoutfs.fuse.operation.SlowOperations;
import org.scoutfs.host.CapturedLog;
import org.scoutfs.host.WaitCause;

/** What the log says of operations that wait, on two mounts of one volume; the first one leads. */
@Timeout(value = 60, unit = SECONDS)
@Tag("slow")
class SlowOperationsTest {
    private static final String TOOK = " by client \\(process \\d+, user 0\\) took [\\d.]+ s, waited .*";

    private static ArchiveMounts m;

    @SuppressWarnings("NullAway.Init")
    private CapturedLog log;

    @BeforeAll
    static void mount() throws Exception {
        m = new ArchiveMounts(Transport.DEVICE);
    }

    @AfterAll
    static void unmount() throws Exception {
        m.close();
    }

    @BeforeEach
    void listen() {
        log = new CapturedLog(SlowOperations.class.getName());
        m.a.fuse.logSlowOperations(() -> 1);
    }

    @AfterEach
    void end() {
        log.close();
    }

    @Test
    void namesTheArchiveAndWhoWaitedForIt() throws Exception {
        OpenFile file = m.a.file("offline", 16 * BLOCK, 5);
        m.a.release(file, 0, 16 * BLOCK);
        Client client = m.client();
        long before = m.a.count("fuse_slow_archive");
        long fd = client.number("open", m.a.path("offline"), 0);
        CompletableFuture<String> read = client.later("check", fd, 0, BLOCK, 5);
        await().until(() -> m.a.fuse.waits().stream()
                .anyMatch(wait -> wait.cause() == WaitCause.ARCHIVE
                        && wait.ino() == file.ino()
                        && wait.operation().equals("read")
                        && wait.nanos() > 1_000_000));

        m.a.stage(file, 0, 16 * BLOCK, 5);
        read.get(20, SECONDS);

        assertThat(log.lines())
                .anyMatch(line ->
                        line.matches("slow operation: read of inode " + file.ino() + TOOK + " s for the archive.*"));
        assertThat(m.a.count("fuse_slow_archive")).isGreaterThan(before);
        assertThat(m.a.count("fuse_wait_ns_archive")).isPositive();
    }

    @Test
    void namesTheLockAndTheMountThatHadIt() throws Exception {
        Client a = m.client();
        Client b = m.client();
        a.call("mkdir", m.a.path("shared"), "0755");
        String held = " s for the lock of inodes \\d+\\.\\.\\d+ held by mount %016x.*".formatted(m.b.mount.rid());

        await().atMost(30, SECONDS).until(() -> {
            b.number("put", m.b.path("shared/file"), "x");
            a.number("put", m.a.path("shared/file"), "y");
            return log.lines().stream()
                    .anyMatch(line -> line.matches("slow operation: \\w+ of inode \\d+" + TOOK + held));
        });
    }

    @Test
    void isSilentIfTurnedOff() throws Exception {
        m.a.fuse.logSlowOperations(() -> 0);
        Client client = m.client();
        long before = m.a.count("fuse_wait_ns_commit");

        client.number("put", m.a.path("synced"), "x");
        long fd = client.number("open", m.a.path("synced"), 2);
        client.call("fsync", fd);

        assertThat(m.a.count("fuse_wait_ns_commit")).isGreaterThan(before);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void countsRequestsOfProcessesOnlyWhileSomebodyAsks() throws Exception {
        Client client = m.client();
        client.number("put", m.a.path("counted"), "x");
        Callers callers = m.a.fuse.callers();
        assertThat(callers.processes()).isEmpty();

        callers.ask();
        for (int i = 0; i < 5; i++) {
            client.number("put", m.a.path("counted" + i), "x");
        }

        assertThat(callers.processes()).anySatisfy(process -> {
            assertThat(process.name()).isEqualTo("client");
            assertThat(process.pid()).isPositive();
            assertThat(process.requests()).isGreaterThanOrEqualTo(5);
            assertThat(process.nanos()).isPositive();
        });
        assertThat(callers.latencies()).containsKey("create");
    }
}
