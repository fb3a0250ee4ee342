package org.scoutfs.fuse.size;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.testing.Needs;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** How long close(2) waits for other mounts, in simulated time. */
class ClosedFilesTest {
    private static final long MILLI = 1_000_000;
    private static final long MINUTE = 60_000 * MILLI;

    private Simulation simulation;
    private Host host;
    private ClosedFiles closed;
    private long ino;

    /** To look whether other mounts have the file open takes so long. */
    private long lookNanos;

    @BeforeEach
    void open() throws FsException {
        Needs.that(Simulation.isAvailable(), "--add-opens java.base/java.lang=ALL-UNNAMED");
        simulation = new Simulation(1);
        host = simulation.host(1);
        MemoryVfs vfs = new MemoryVfs(false) {
            @Override
            public boolean isUsedElsewhere(long file) {
                Uninterruptibly.await(() -> host.clock().sleep(lookNanos));
                return true;
            }
        };
        ino = vfs.create(SimpleCredentials.root(), Vfs.ROOT_INO, "f".getBytes(StandardCharsets.US_ASCII), 0644, 2)
                .attributes()
                .ino();
        Counters counters = new Counters();
        closed = new ClosedFiles(vfs, host, counters);
    }

    @AfterEach
    void end() {
        if (simulation != null) {
            simulation.close();
        }
    }

    private long closeMillis() throws Exception {
        return simulation.call(MINUTE, () -> {
            long before = host.clock().nanoTime();
            closed.closed(ino, 1);
            return (host.clock().nanoTime() - before) / MILLI;
        });
    }

    @Test
    void aMountThatDoesNotLookIsHardlyWaitedFor() throws Exception {
        assertThat(closeMillis()).isEqualTo(100);
        for (int i = 0; i < 10; i++) {
            simulation.advance(1000 * MILLI);
            assertThat(closeMillis()).isZero();
        }
    }

    @Test
    void aMountThatLooksIsWaitedForOnceASecond() throws Exception {
        for (int i = 0; i < 3; i++) {
            host.clock().schedule("look", 7 * MILLI, () -> closed.asked(ino, ino));
            assertThat(closeMillis()).isEqualTo(7);
            assertThat(closeMillis()).isZero();
            simulation.advance(1000 * MILLI);
        }
    }

    @Test
    void aClusterThatDoesNotAnswerIsWaitedForHalfASecond() throws Exception {
        lookNanos = MINUTE / 2;
        assertThat(closeMillis()).isEqualTo(500);
        assertThat(closeMillis()).isZero();
        // The thread that looks ends, too.
        simulation.advance(MINUTE);
    }
}
