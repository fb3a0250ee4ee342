package org.scoutfs.quorum;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;

/**
 * Sends the heartbeats of a leader while its agent waits for a write of the own quorum block, from a thread that ends
 * with {@link #close}. Without them, a device that hangs would get only the heartbeat timeout.
 */
final class HeartbeatsMeanwhile implements AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition closing = lock.newCondition();
    private boolean closed;

    /** @param nanos after so long the heartbeats end, so that the others elect another leader */
    HeartbeatsMeanwhile(Host host, long nanos, Runnable heartbeat) {
        long end = host.clock().nanoTime() + nanos;
        host.threads().virtual("quorum-heartbeats", () -> Uninterruptibly.await(() -> send(host, end, heartbeat)));
    }

    private void send(Host host, long endNanos, Runnable heartbeat) throws InterruptedException {
        lock.lock();
        try {
            while (!closed && endNanos - host.clock().nanoTime() > 0) {
                if (host.clock().awaitNanos(lock, closing, Election.HEARTBEAT_INTERVAL_NANOS) <= 0 && !closed) {
                    heartbeat.run();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** No heartbeat follows. The thread is not waited for (race R19). */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            closing.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
