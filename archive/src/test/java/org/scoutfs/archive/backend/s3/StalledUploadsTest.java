package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.ObjectStorage;

/** A server stops reading a request, and keeps the connection open. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
class StalledUploadsTest extends S3Fixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static SiteCertificate certificate;

    private final CompletableFuture<Socket> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @BeforeAll
    static void makeCertificate(@TempDir Path dir) throws Exception {
        certificate = SiteCertificate.make(dir);
    }

    @AfterEach
    void endStall() {
        end.complete(true);
    }

    private ObjectStorage open(boolean tls) throws IOException {
        if (tls) {
            faulty.close();
            faulty = new FaultyServer(server, certificate.sockets());
        }
        return client.at(faulty.endpoint()).timeout(TIMEOUT).open(store + "?ca-bundle=" + certificate.bundle());
    }

    /** The sizes are those of a put that fits into the socket's buffer, of a whole object, and of two parts. */
    @ParameterizedTest
    @CsvSource({"false,1", "true,1", "false,15000", "true,15000", "false,17000", "true,17000"})
    void anUploadThatStallsIsSentAgain(boolean tls, int kibibytes) throws Exception {
        byte[] contents = random(kibibytes << 10, 1);
        try (ObjectStorage storage = open(tls)) {
            faulty.readBodies((request, socket, body) -> {
                if (request.is("PUT", "") && stalled.complete(socket)) {
                    end.join();
                }
                return body;
            });

            write(storage, "a", contents);

            assertThat(Arrays.mismatch(read(storage, "a", contents.length), contents))
                    .isNegative();
            OutputStream first = stalled.join().getOutputStream();
            Awaitility.await("the client closes the first connection")
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> first.write(0)).isInstanceOf(IOException.class));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUploadThatTakesLongerThanTheTimeoutButMovesIsSentOnce(boolean tls) throws IOException {
        AtomicInteger puts = new AtomicInteger();
        try (ObjectStorage storage = open(tls)) {
            faulty.readBodies((_, _, body) -> {
                puts.incrementAndGet();
                ByteArrayOutputStream slow = new ByteArrayOutputStream();
                for (int i = 0; i < 32; i++) {
                    slow.write(body.readNBytes(MIB / 4));
                    LockSupport.parkNanos(TIMEOUT.toNanos() / 25);
                }
                return new SequenceInputStream(new ByteArrayInputStream(slow.toByteArray()), body);
            });

            storage.put("a", random(16 * MIB, 2));

            assertThat(puts).hasValue(1);
        }
    }

    /** The kernel accepts the connection, and the server never looks at it. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aServerThatOnlyListensDoesNotAnswerInTime(String scheme) throws IOException {
        try (ServerSocket deaf = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ObjectStorage storage = client.at(URI.create(scheme + "://127.0.0.1:" + deaf.getLocalPort()))
                        .timeout(Duration.ofMillis(100))
                        .open(store)) {
            assertThatThrownBy(() -> storage.get("a")).hasMessageContaining("does not answer in time");
            assertThatThrownBy(() -> storage.put("a", new byte[15 * MIB]))
                    .hasMessageContaining("does not answer in time");
        }
    }
}
