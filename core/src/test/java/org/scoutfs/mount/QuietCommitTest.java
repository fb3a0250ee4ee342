package org.scoutfs.mount;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.vfs.Vfs;

/** A mount commits soon after its last change, and not too often. Each test begins right after a commit. */
class QuietCommitTest {
    private final Cluster cluster = new Cluster(Seeds.next("QuietCommitTest"), 1);
    private final Node node = cluster.member(0);
    private long before;
    private int files;

    QuietCommitTest() throws Exception {}

    @BeforeEach
    void mount() throws Exception {
        cluster.lasting = true;
        cluster.mountAll(List.of(node));
        cluster.run(() -> node.vfs().syncfs());
        before = count("trans_commit_written");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private long count(String counter) {
        return node.get().counters().get(counter).get();
    }

    private long commits() {
        return count("trans_commit_written") - before;
    }

    private void pass(long ms) {
        cluster.simulation.advance(MILLISECONDS.toNanos(ms));
    }

    private void write() throws Exception {
        cluster.run(() -> Cluster.write(node.vfs(), Vfs.ROOT_INO, "file" + files++, new byte[100]));
    }

    private void writeEvery(long ms, long forMs) throws Exception {
        for (long at = 0; at < forMs; at += ms) {
            write();
            pass(ms);
        }
    }

    @Test
    void aChangeSurvivesADaemonThatIsKilledSoonAfterIt() throws Exception {
        write();
        pass(90);
        assertThat(commits()).isZero();
        pass(70);
        assertThat(commits()).isOne();

        node.killDaemon();
        node.sweepUp();
        cluster.run(node::succeed);
        assertThat(cluster.call(() -> node.vfs().lookup(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("file0")))
                        .size())
                .isEqualTo(100);
    }

    @Test
    void aSteadyWriterCausesNoCommitUntilItEnds() throws Exception {
        writeEvery(90, 8_000);
        assertThat(commits()).isZero();
        pass(70);
        assertThat(commits()).isOne();
    }

    @Test
    void readsAndSyncedChangesCauseNone() throws Exception {
        write();
        cluster.run(() -> node.vfs().fsync(Vfs.ROOT_INO));
        for (int i = 0; i < 20; i++) {
            cluster.call(() -> node.vfs().statfs());
            cluster.call(() -> node.vfs().lookup(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("file0")));
            pass(300);
        }
        assertThat(commits()).isOne();
    }

    @Test
    void aFewBurstsAreEachCommittedAtOnce() throws Exception {
        for (int burst = 1; burst <= 5; burst++) {
            write();
            pass(160);
            assertThat(commits()).isEqualTo(burst);
        }
    }

    @Test
    void aTrickleCausesOneCommitASecond() throws Exception {
        writeEvery(160, 30_000);
        assertThat(commits()).isBetween(30L, 36L);

        write();
        long soFar = commits();
        pass(1_200);
        assertThat(commits()).as("its last write is not forgotten").isEqualTo(soFar + 1);
    }

    @Test
    void onSlowDevicesATrickleSpendsATwentiethOfItsTimeInCommits() throws Exception {
        node.slowMetadata(MILLISECONDS.toNanos(50));
        long start = node.clock.nanoTime();
        long excludedMs = count("trans_commit_excluded_ms");

        writeEvery(160, 60_000);

        long tookMs = (node.clock.nanoTime() - start) / 1_000_000;
        assertThat(count("trans_commit_quiet")).isGreaterThan(5);
        assertThat(count("trans_commit_excluded_ms") - excludedMs).isLessThan(tookMs / 16);
    }
}
