package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.scoutfs.fuse.ArchiveMounts.BLOCK;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.testing.Needs;

/** Thousands of callers on one processor wait for offline data, and the mount goes on serving others there. */
@Timeout(value = 5, unit = MINUTES)
@ParameterizedClass
@EnumSource(
        value = Transport.class,
        names = {"DEVICE", "IO_URING"})
@Tag("slow")
class ManyWaitersTest {
    private static final int ALICE = 1001;
    private static final int BOB = 1002;

    @Parameter
    Transport transport;

    private ArchiveMounts m;

    @BeforeEach
    void mount() throws Exception {
        Needs.root();
        MountedDevice.showConnections();
        m = new ArchiveMounts(transport);
    }

    @AfterEach
    void unmount() throws Exception {
        m.close();
    }

    @ParameterizedTest
    @CsvSource({"map, 10000", "aio, 2000", "append, 2000"})
    void allWaitAndGetTheirBytes(String how, int count) throws Exception {
        int bytes = how.equals("map") ? count * BLOCK : BLOCK;
        OpenFile file = offline("f", bytes);
        String limit = maxBackground();

        CompletableFuture<String> crowd = m.client().later("together", m.a.path("f"), count, how, 0);
        awaitWaiting(count);
        othersAreServedOnTheSameProcessor();
        m.a.stage(file, 0, bytes + BLOCK, 5);

        assertThat(crowd.get()).isEqualTo(count + " 0 0");
        assertThat(m.a.count("fuse_parked_refused") + m.a.count("data_wait_refused"))
                .isZero();
        assertThat(maxBackground()).isEqualTo(limit);
    }

    @Test
    void aUserWhoHasUsedUpTheirRoomGetsEioAndLeavesRoomToOthers() throws Exception {
        OpenFile file = offline("f", BLOCK);
        int share = ParkedRequests.MAX_REQUESTS / 2;

        CompletableFuture<String> alice = m.client().later("together", m.a.path("f"), share + 100, "read", ALICE);
        await().atMost(2, MINUTES).until(() -> m.a.count("fuse_parked_refused") == 100);
        CompletableFuture<String> bob = m.client().later("together", m.a.path("f"), 1000, "read", BOB);
        awaitWaiting(share + 1000);
        othersAreServedOnTheSameProcessor();
        // Staging a part of a file makes all its readers begin again, and none may lose its place by that.
        m.a.stage(file, BLOCK, BLOCK, 5);
        await().atMost(2, MINUTES).until(() -> m.a.count("fuse_parked") == 2L * (share + 1000));
        m.a.stage(file, 0, BLOCK, 5);

        assertThat(alice.get()).isEqualTo(share + " 100 0");
        assertThat(bob.get()).isEqualTo("1000 0 0");
    }

    /** The file has one more block, which is offline too. */
    private OpenFile offline(String name, int bytes) throws FsException {
        OpenFile file = m.a.file(name, bytes + BLOCK, 5);
        m.a.release(file, 0, bytes + BLOCK);
        return file;
    }

    private void awaitWaiting(int count) {
        await().atMost(2, MINUTES).until(() -> m.a.fuse.waits().size() == count);
    }

    /** By requests in the background, which the kernel limits. */
    private void othersAreServedOnTheSameProcessor() throws Exception {
        m.a.file("online", 20 * BLOCK, 5);
        assertThat(m.client().call("together", m.a.path("online"), 20, "map", 0))
                .isEqualTo("20 0 0");
    }

    private String maxBackground() throws Exception {
        return Files.readString(Path.of("/sys/fs/fuse/connections/" + m.a.fuse.connection(), "max_background"));
    }
}
