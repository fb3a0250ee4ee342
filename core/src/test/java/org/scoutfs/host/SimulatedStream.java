package org.scoutfs.host;

import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One end of a TCP connection of a {@link SimulatedNetwork}, guarded by its lock. */
final class SimulatedStream implements StreamConnection {
    /** Bytes that may be under way and unread; then writers wait. */
    private static final int WINDOW_BYTES = 256 << 10;

    private static final int LARGEST_PIECE_BYTES = WINDOW_BYTES / 4;

    /** As in Linux: TCP_RTO_MIN, TCP_RTO_MAX and tcp_retries2. */
    private static final long MIN_RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MAX_RETRANSMIT_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final int MAX_RETRANSMITS = 15;

    final int hostIpv4;

    private final SimulatedNetwork network;
    private final Endpoint local;
    private final Endpoint remote;
    private final int peerIpv4;
    private final Waiters changed;

    /** Taken before the network's lock: keeps the bytes of one write together. */
    private final ReentrantLock writing = new ReentrantLock();

    private @Nullable SimulatedStream peer;

    /** From the peer, on their way; the first is the next to arrive, whatever the delays of the others. */
    private final ArrayDeque<Piece> inTransit = new ArrayDeque<>();

    /** How many of {@link #inTransit} should have arrived but wait for the path to be unblocked. */
    private int stalled;

    /** Whether the peer waits for its retransmission timer; nothing arrives before it fires. */
    private boolean backingOff;

    /** Of the peer's host when the connection was made. With the next one, what the peer has not delivered is gone. */
    private final int peerPowerLosses;

    private long lastArrivalNanos = Long.MIN_VALUE;

    private final ArrayDeque<byte[]> arrived = new ArrayDeque<>();
    private int headOffset;

    /** Sent by the peer and not read yet. */
    private int unreadBytes;

    private boolean ended;
    private boolean closed;
    private @Nullable String broken;
    private long keepAliveNanos;

    /** Java's sockets have no TCP_USER_TIMEOUT; those of the kernel have. */
    boolean hasUserTimeout;

    private long userTimeoutNanos;
    private int backoffs;

    /** Since when the path to or from the peer is blocked; -1: it is open. */
    private long blockedSinceNanos = -1;

    SimulatedStream(SimulatedNetwork network, int hostIpv4, Endpoint local, Endpoint remote, int peerIpv4) {
        this.network = network;
        this.hostIpv4 = hostIpv4;
        this.local = local;
        this.remote = remote;
        this.peerIpv4 = peerIpv4;
        this.peerPowerLosses = network.powerLosses(peerIpv4);
        this.changed = new Waiters(network.lock, network.clock);
    }

    static void join(SimulatedStream one, SimulatedStream other) {
        one.peer = other;
        other.peer = one;
    }

    /** Bytes, or what ends them. */
    private sealed interface Piece {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bytes(byte[] bytes) implements Piece {}

    private record End() implements Piece {}

    private record Reset() implements Piece {}

    @Override
    public Endpoint local() {
        return local;
    }

    @Override
    public Endpoint remote() {
        return remote;
    }

    @Override
    public int read(byte[] buffer, int offset, int lengthBytes) throws IOException {
        Objects.checkFromIndexSize(offset, lengthBytes, buffer.length);
        network.lock.lock();
        try {
            while (true) {
                if (closed) {
                    throw SimulatedNetwork.closed(this);
                }
                if (lengthBytes == 0) {
                    return 0;
                }
                byte[] head = arrived.peek();
                if (head != null) {
                    return take(head, buffer, offset, lengthBytes);
                }
                if (broken != null) {
                    throw new SocketException(broken + ": " + this);
                }
                if (ended) {
                    return -1;
                }
                changed.await();
            }
        } catch (InterruptedException e) {
            close();
            throw SimulatedNetwork.interrupted(this);
        } finally {
            network.lock.unlock();
        }
    }

    private int take(byte[] head, byte[] buffer, int offset, int lengthBytes) {
        int n = Math.min(lengthBytes, head.length - headOffset);
        System.arraycopy(head, headOffset, buffer, offset, n);
        headOffset += n;
        if (headOffset == head.length) {
            arrived.remove();
            headOffset = 0;
        }
        unreadBytes -= n;
        peer().changed.signalAll();
        return n;
    }

    @Override
    public void write(byte[]... parts) throws IOException {
        writing.lock();
        try {
            network.lock.lock();
            try {
                for (byte[] part : parts) {
                    writePart(part);
                }
            } finally {
                network.lock.unlock();
            }
        } catch (InterruptedException e) {
            close();
            throw SimulatedNetwork.interrupted(this);
        } finally {
            writing.unlock();
        }
    }

    private void writePart(byte[] part) throws IOException, InterruptedException {
        for (int done = 0; done < part.length; ) {
            while (!closed && broken == null && peer().unreadBytes >= WINDOW_BYTES) {
                changed.await();
            }
            if (closed) {
                throw SimulatedNetwork.closed(this);
            }
            if (broken != null) {
                throw new SocketException(broken + ": " + this);
            }
            byte[] piece = new byte[Math.min(part.length - done, LARGEST_PIECE_BYTES)];
            System.arraycopy(part, done, piece, 0, piece.length);
            peer().unreadBytes += piece.length;
            send(new Bytes(piece));
            done += piece.length;
        }
    }

    @Override
    public void noDelay(boolean on) {
        // nothing is ever held back here
    }

    @Override
    public void keepAlive(int idleSeconds, int intervalSeconds, int probes) {
        network.lock.lock();
        try {
            keepAliveNanos = (idleSeconds + (long) intervalSeconds * probes) * 1_000_000_000L;
            watchPath();
        } finally {
            network.lock.unlock();
        }
    }

    @Override
    public boolean userTimeout(long millis) {
        userTimeoutNanos = hasUserTimeout ? TimeUnit.MILLISECONDS.toNanos(millis) : 0;
        return hasUserTimeout;
    }

    /** As TCP: who closes without having read everything resets the connection. */
    @Override
    public void close() {
        network.lock.lock();
        try {
            if (closed) {
                return;
            }
            if (broken == null) {
                send(arrived.isEmpty() ? new End() : new Reset());
            }
            shut();
        } finally {
            network.lock.unlock();
        }
    }

    /** The process that had it is dead. */
    void abort() {
        if (!closed) {
            send(new Reset());
            shut();
        }
    }

    private void shut() {
        closed = true;
        network.forget(this);
        changed.signalAll();
        peer().changed.signalAll();
    }

    private void send(Piece piece) {
        SimulatedStream to = peer();
        if (piece instanceof Reset && to.backingOff && !network.isBlocked(hostIpv4, peerIpv4)) {
            // A reset does not wait behind lost bytes.
            network.deliverAt(network.arrivalNanos(), () -> to.breakOff("Connection reset"));
            return;
        }
        to.inTransit.add(piece);
        to.lastArrivalNanos = Math.max(to.lastArrivalNanos, network.arrivalNanos());
        network.deliverAt(to.lastArrivalNanos, to::arriveNext);
    }

    private void arriveNext() {
        if (stalled > 0 || backingOff || losesNext()) {
            stalled++;
            backOff();
        } else {
            deliverNext();
        }
    }

    private boolean losesNext() {
        int lengthBytes = inTransit.peek() instanceof Bytes next ? next.bytes().length : 0;
        return network.losesSegment(peerIpv4, hostIpv4, lengthBytes);
    }

    private void deliverNext() {
        Piece piece = inTransit.remove();
        boolean unanswered = network.backoff && network.isBlocked(hostIpv4, peerIpv4);
        if (unanswered) {
            backOff();
        }
        if (closed) {
            unreadBytes = 0;
            if (piece instanceof Bytes && !unanswered) {
                peer().breakOff("Connection reset");
            }
            return;
        }
        switch (network.powerLosses(peerIpv4) == peerPowerLosses ? piece : new Reset()) {
            case Bytes bytes -> arrived.add(bytes.bytes());
            case End() -> ended = true;
            case Reset() -> breakOff("Connection reset");
        }
        changed.signalAll();
    }

    private void backOff() {
        if (network.backoff && !backingOff) {
            backingOff = true;
            retransmitLater(0);
            int backoff = ++backoffs;
            if (peer().userTimeoutNanos > 0) {
                network.deliverAt(network.clock.nanoTime() + peer().userTimeoutNanos, () -> {
                    if (backingOff && backoffs == backoff) {
                        peer().breakOff("Connection timed out");
                    }
                });
            }
        }
    }

    private void retransmitLater(int retransmits) {
        long delay = Math.min(MIN_RETRANSMIT_NANOS << retransmits, MAX_RETRANSMIT_NANOS);
        network.deliverAt(network.clock.nanoTime() + delay, () -> {
            if (!losesNext() && !network.isBlocked(hostIpv4, peerIpv4)) {
                retransmitted();
            } else if (retransmits < MAX_RETRANSMITS) {
                retransmitLater(retransmits + 1);
            } else {
                peer().breakOff("Connection timed out");
            }
        });
    }

    private void retransmitted() {
        backingOff = false;
        int waiting = stalled;
        stalled = 0;
        if (waiting > 0) {
            deliverNext();
        } else if (closed) {
            peer().breakOff("Connection reset");
        }
        for (int i = 1; i < waiting; i++) {
            arriveNext();
        }
    }

    private void breakOff(String why) {
        if (broken == null) {
            broken = why;
            changed.signalAll();
        }
    }

    /** Called for open streams whenever a path was blocked or unblocked. */
    void pathsChanged() {
        if (!network.backoff && stalled > 0) {
            int waiting = stalled;
            stalled = 0;
            for (int i = 0; i < waiting; i++) {
                arriveNext();
            }
        }
        boolean blockedNow = network.isBlocked(peerIpv4, hostIpv4) || network.isBlocked(hostIpv4, peerIpv4);
        if (!blockedNow) {
            blockedSinceNanos = -1;
        } else if (blockedSinceNanos < 0) {
            blockedSinceNanos = network.clock.nanoTime();
            watchPath();
        }
    }

    private void watchPath() {
        if (keepAliveNanos > 0 && blockedSinceNanos >= 0) {
            long since = blockedSinceNanos;
            network.deliverAt(since + keepAliveNanos, () -> {
                if (blockedSinceNanos == since) {
                    breakOff("Connection timed out");
                }
            });
        }
    }

    private SimulatedStream peer() {
        return Objects.requireNonNull(peer);
    }

    @Override
    public String toString() {
        return "TCP " + local + " to " + remote;
    }
}
