package org.scoutfs.archive.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** {@link S3ErrorsTest} and {@link StalledUploadsTest} use these sockets with TLS. */
class BufferedTlsTest {
    @Test
    void readingTheHeaderOfARecordAlsoFetchesItsBody() throws IOException {
        byte[] record = {23, 3, 3, 0, 2, 8, 9};
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new BufferedTls(TrustedCertificates.sockets(null)).createSocket()) {
            client.connect(server.getLocalSocketAddress());
            try (Socket accepted = server.accept()) {
                accepted.getOutputStream().write(record);
            }
            assertThat(client.getInputStream().readNBytes(5)).containsExactly(23, 3, 3, 0, 2);
            InputStream again = client.getInputStream();
            // From here on, the socket itself gives no more bytes.
            client.shutdownInput();
            assertThat(again.readAllBytes()).containsExactly(8, 9);
        }
    }
}
