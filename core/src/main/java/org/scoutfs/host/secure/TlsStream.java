package org.scoutfs.host.secure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.scoutfs.host.StreamConnection;

/**
 * Bytes through a TLS engine and a socket. One thread reads at a time, any thread writes.
 *
 * <p>A reader never writes: with both directions full, both readers would wait for each other. The answer to an update
 * of keys stays in the engine until the next write, as RFC 8446, section 4.6.3, allows.
 */
final class TlsStream {
    private final StreamConnection socket;
    private final SSLEngine engine;

    /** From the socket, and from the engine; what remains in them is yet to be taken. Of the reader. */
    private final ByteBuffer received;

    private final ByteBuffer decrypted;

    private final ReentrantLock writing = new ReentrantLock();

    @GuardedBy("writing")
    private final ByteBuffer encrypted;

    private TlsStream(StreamConnection socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
        int recordBytes = engine.getSession().getPacketBufferSize();
        this.received = ByteBuffer.allocate(recordBytes).flip();
        this.decrypted = ByteBuffer.allocate(recordBytes).flip();
        this.encrypted = ByteBuffer.allocate(recordBytes);
    }

    /**
     * Makes the handshake.
     *
     * @throws SSLException if the peer is not trusted, or does not speak TLS
     */
    static TlsStream open(StreamConnection socket, SSLEngine engine) throws IOException {
        TlsStream stream = new TlsStream(socket, engine);
        engine.beginHandshake();
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> stream.runTasks();
                case NEED_WRAP -> stream.write(new byte[0]);
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    if (!stream.decryptRecord()) {
                        throw new EOFException("the peer closed within the TLS handshake");
                    }
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    // Also an engine that has failed or was closed shakes no hands.
                    if (engine.isInboundDone() || engine.isOutboundDone()) {
                        throw new SSLException("the TLS handshake was broken off");
                    }
                    return stream;
                }
            }
        }
    }

    /** As {@link StreamConnection#read}. */
    int read(byte[] buffer, int offset, int lengthBytes) throws IOException {
        while (!decrypted.hasRemaining()) {
            if (!decryptRecord()) {
                return -1;
            }
        }
        int n = Math.min(lengthBytes, decrypted.remaining());
        decrypted.get(buffer, offset, n);
        return n;
    }

    /** Waits for one record, which may hold no bytes for the reader; false at the end. */
    private boolean decryptRecord() throws IOException {
        while (true) {
            SSLEngineResult result;
            decrypted.clear();
            try {
                result = engine.unwrap(received, decrypted);
            } catch (SSLException e) {
                decrypted.clear().flip();
                throw e;
            }
            decrypted.flip();
            switch (result.getStatus()) {
                case OK -> {
                    if (result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_TASK) {
                        runTasks();
                    }
                    return true;
                }
                case CLOSED -> {
                    return false;
                }
                case BUFFER_OVERFLOW -> throw tooLarge();
                case BUFFER_UNDERFLOW -> {
                    if (!receive()) {
                        return false;
                    }
                }
            }
        }
    }

    private boolean receive() throws IOException {
        received.compact().flip();
        int end = received.limit();
        if (end == received.capacity()) {
            throw tooLarge();
        }
        int n = socket.read(received.array(), end, received.capacity() - end);
        received.limit(end + Math.max(n, 0));
        return n >= 0;
    }

    private static SSLException tooLarge() {
        return new SSLException("a TLS record is larger than TLS allows");
    }

    private void runTasks() {
        Runnable task;
        while ((task = engine.getDelegatedTask()) != null) {
            task.run();
        }
    }

    /** As {@link StreamConnection#write}. Sends what the engine has to say first. */
    void write(byte[]... parts) throws IOException {
        ByteBuffer[] plain = new ByteBuffer[parts.length];
        long left = 0;
        for (int i = 0; i < parts.length; i++) {
            plain[i] = ByteBuffer.wrap(parts[i]);
            left += parts[i].length;
        }
        writing.lock();
        try {
            do {
                SSLEngineResult result = engine.wrap(plain, encrypted.clear());
                if (result.getStatus() != SSLEngineResult.Status.OK || (left > 0 && isStuck(result))) {
                    throw new SSLException("TLS takes no more bytes: " + result.getStatus());
                }
                socket.write(Arrays.copyOf(encrypted.array(), encrypted.position()));
                left -= result.bytesConsumed();
            } while (left > 0);
        } finally {
            writing.unlock();
        }
    }

    /** An engine may report the end of its handshake with a call that does nothing else. */
    private static boolean isStuck(SSLEngineResult result) {
        return result.bytesProduced() == 0 && result.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.FINISHED;
    }
}
