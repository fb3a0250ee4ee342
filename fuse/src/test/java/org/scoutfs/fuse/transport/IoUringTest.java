package org.scoutfs.fuse.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.testing.Needs;

/** When commands go to the kernel. These do nothing there, and are completed at once. */
class IoUringTest {
    private IoUring ring;

    @BeforeEach
    void make() throws Exception {
        Needs.machine(IoUring.probe() == 0, "io_uring");
        ring = IoUring.make(8);
    }

    @AfterEach
    void close() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void whatNobodyWaitsForGoesWithTheNextCall() {
        prepare(true);
        prepare(true);
        await();
        int patient = prepare(false);
        await();
        assertThat(ring.isSubmitted(patient)).isFalse();
        await();
        assertThat(ring.isSubmitted(patient)).isTrue();
    }

    @Test
    void whatSomebodyWaitsForTakesTheOthersAlong() {
        prepare(true);
        prepare(true);
        await();
        int patient = prepare(false);
        int waited = prepare(true);
        await();
        assertThat(ring.isSubmitted(patient)).isTrue();
        assertThat(ring.isSubmitted(waited)).isTrue();
    }

    private int prepare(boolean waited) {
        IoUring made = ring;
        synchronized (made) {
            int number = made.next();
            made.entry().fill((byte) 0);
            made.prepare(waited);
            return number;
        }
    }

    /** Takes one completion. */
    private void await() {
        assertThat(ring.await()).isZero();
        assertThat(ring.result()).isZero();
        ring.take();
    }
}
