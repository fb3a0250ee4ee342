package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * Makes the kernel withdraw the entries that a thread has offered as soon as that thread dies
 * (spec/fuse/restarts.md#io_uring). Safe for all threads.
 *
 * <p>By itself it does so only when the ring is closed, tens of milliseconds later. Each request that it puts into such
 * an entry meanwhile fails with ECANCELED. But a thread that waits for a ring cancels all its commands as the first
 * step of its end ({@code io_uring_cancel_generic}). So each reader polls one more ring, for an event that never comes.
 */
final class RingAnchor implements AutoCloseable {
    private static final int POLL_ADD = 6;
    private static final int SQE_FD = 4;
    private static final int SQE_EVENTS = 28;
    private static final int POLLPRI = 2;

    private final IoUring ring;

    RingAnchor() throws IOException {
        try {
            this.ring = IoUring.make(1);
        } catch (IoUring.RingFailure e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** For the calling thread, until it ends. @return 0 or a negated errno */
    int hold() {
        synchronized (ring) {
            MemorySegment sqe = ring.entry().fill((byte) 0);
            sqe.set(JAVA_BYTE, 0, (byte) POLL_ADD);
            sqe.set(JAVA_INT, SQE_FD, ring.fd());
            sqe.set(JAVA_INT, SQE_EVENTS, POLLPRI);
            ring.prepare(true);
            return ring.submit();
        }
    }

    @Override
    public void close() {
        ring.close();
    }
}
