package org.scoutfs.archive.storage.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;

/** A server gives its final answer to an upload before it has got the body. */
class JdkHttpTest {
    @ParameterizedTest
    @ValueSource(ints = {307, 403, 404, 503})
    void aRefusalKeepsItsStatus(int status) throws Exception {
        assertThat(upload(status)).isEqualTo(status);
    }

    @Test
    void aSuccessIsNotBelieved() {
        assertThatIOException().isThrownBy(() -> upload(200)).withMessageContaining("before it got the contents");
    }

    private static int upload(int status) throws Exception {
        ProxyConfiguration direct = ProxyConfiguration.builder()
                .useEnvironmentVariablesValues(false)
                .useSystemPropertyValues(false)
                .build();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                JdkHttp http = new JdkHttp(TrustedCertificates.sockets(null), direct, Duration.ofMinutes(1))) {
            Thread.startVirtualThread(new FutureTask<>(() -> {
                try (Socket client = server.accept()) {
                    BufferedReader head = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
                    boolean whole = head.lines().anyMatch(String::isEmpty);
                    client.getOutputStream()
                            .write(("HTTP/1.1 " + status + " Early\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                                    .getBytes(US_ASCII));
                    return whole;
                }
            }));
            SdkHttpRequest put = SdkHttpRequest.builder()
                    .method(SdkHttpMethod.PUT)
                    .uri(URI.create("http://127.0.0.1:" + server.getLocalPort() + "/bucket/object"))
                    .putHeader("Expect", "100-continue")
                    .putHeader("Content-Length", "1")
                    .build();
            return http.prepareRequest(HttpExecuteRequest.builder()
                            .request(put)
                            .contentStreamProvider(ContentStreamProvider.fromByteArray(new byte[1]))
                            .build())
                    .call()
                    .httpResponse()
                    .statusCode();
        }
    }
}
