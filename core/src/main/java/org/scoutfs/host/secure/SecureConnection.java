package org.scoutfs.host.secure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.StreamConnection;

/** A connection whose first read or write makes the handshake. Until then it has no more than its socket. */
final class SecureConnection implements StreamConnection {
    static final long HANDSHAKE_SECONDS = 30;

    /** One side's part of it. */
    interface Handshake {
        /** @param admitted to be called when the peer has answered its challenge */
        TlsStream run(Runnable admitted) throws IOException;
    }

    private final StreamConnection socket;
    private final HostClock clock;
    private final Handshake handshake;
    private final ReentrantLock opening = new ReentrantLock();

    @GuardedBy("opening")
    private boolean begun;

    private volatile @Nullable TlsStream stream;
    private volatile boolean admitted;
    private volatile boolean timedOut;

    SecureConnection(StreamConnection socket, HostClock clock, Handshake handshake) {
        this.socket = socket;
        this.clock = clock;
        this.handshake = handshake;
    }

    @Override
    public int read(byte[] buffer, int offset, int lengthBytes) throws IOException {
        return stream().read(buffer, offset, lengthBytes);
    }

    @Override
    public void write(byte[]... parts) throws IOException {
        stream().write(parts);
    }

    private TlsStream stream() throws IOException {
        TlsStream open = stream;
        if (open != null) {
            return open;
        }
        opening.lock();
        try {
            if (!begun) {
                begun = true;
                stream = shakeHands();
            }
            open = stream;
            if (open == null) {
                throw new SocketException("the handshake with " + remote() + " has failed");
            }
            return open;
        } finally {
            opening.unlock();
        }
    }

    private TlsStream shakeHands() throws IOException {
        HostTimer timeout = clock.schedule("net-handshake", TimeUnit.SECONDS.toNanos(HANDSHAKE_SECONDS), () -> {
            timedOut = true;
            socket.close();
        });
        try {
            return handshake.run(() -> admitted = true);
        } catch (IOException e) {
            socket.close();
            throw timedOut ? new SocketTimeoutException("no handshake within " + HANDSHAKE_SECONDS + " s") : e;
        } finally {
            timeout.cancel();
        }
    }

    @Override
    public boolean isAdmitted() {
        return admitted;
    }

    @Override
    public Endpoint local() {
        return socket.local();
    }

    @Override
    public Endpoint remote() {
        return socket.remote();
    }

    @Override
    public void noDelay(boolean on) throws IOException {
        socket.noDelay(on);
    }

    @Override
    public void keepAlive(int idleSeconds, int intervalSeconds, int probes) throws IOException {
        socket.keepAlive(idleSeconds, intervalSeconds, probes);
    }

    @Override
    public boolean userTimeout(long millis) throws IOException {
        return socket.userTimeout(millis);
    }

    /** Without TLS's last word, which could block: messages have lengths, and an end means nothing but "reconnect". */
    @Override
    public void close() {
        socket.close();
    }
}
