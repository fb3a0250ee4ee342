package org.scoutfs.archive.storage.s3;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Puts a read buffer below TLS, because the JDK makes two system calls for each record of 16 KiB. This optimization
 * shortens staging large files by about a twentieth ({@code bench/run transfers large}). Thread-safe.
 *
 * <p>If the unconnected socket of a factory has no TLS, the JDK's HTTPS client connects it and then asks the factory to
 * add TLS. It does the same with a socket of its own for a proxy, which so has no buffer.
 */
final class BufferedTls extends SSLSocketFactory {
    /** The JDK reads at most this much from a socket in one call. */
    private static final int BUFFER_BYTES = 128 << 10;

    private final SSLSocketFactory tls;

    BufferedTls(SSLSocketFactory tls) {
        this.tls = tls;
    }

    private static final class BufferedSocket extends Socket {
        private @Nullable InputStream buffered;

        @Override
        public synchronized InputStream getInputStream() throws IOException {
            // This call fails for a socket that is closed.
            InputStream plain = super.getInputStream();
            if (buffered == null) {
                buffered = new BufferedInputStream(plain, BUFFER_BYTES);
            }
            return buffered;
        }
    }

    /** Returns a socket without TLS, so only the JDK's HTTPS client may call this. */
    @Override
    public Socket createSocket() {
        return new BufferedSocket();
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
        return tls.createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return tls.createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return tls.createSocket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return tls.createSocket(host, port, localHost, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return tls.createSocket(host, port, localHost, localPort);
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return tls.getSupportedCipherSuites();
    }
}
