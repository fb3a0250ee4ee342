package org.scoutfs.archive.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.PassingClock;

/** Which checksum an upload has. MinIO checks CRC32C, and the faults make other servers of it. */
@Tag("slow")
@Timeout(120)
@SuppressWarnings("NullAway.Init")
class CrcProbeTest {
    private static final String CRC = "x-amz-checksum-crc32c";
    private static final byte[] WHOLE = S3Fixture.random(2 << 20, 1);
    private static final byte[] IN_PARTS = S3Fixture.random(17 << 20, 2);
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    private static S3Server minio;
    private static SiteCertificate certificate;

    private final PassingClock clock = new PassingClock();
    private final String place = "s3://sums/" + PREFIXES.incrementAndGet() + "?ca-bundle=" + certificate.bundle();
    private final List<String> sums = new CopyOnWriteArrayList<>();
    private FaultyServer faulty;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        minio = S3Server.startMinio(directory);
        certificate = SiteCertificate.make(directory);
        minio.createBucket("sums", false);
    }

    @AfterAll
    static void end() {
        if (minio != null) {
            minio.close();
        }
    }

    @AfterEach
    void close() {
        if (faulty != null) {
            faulty.close();
        }
    }

    private ObjectStorage open(boolean tls) throws IOException {
        close();
        faulty = new FaultyServer(minio, tls ? certificate.sockets() : ServerSocketFactory.getDefault());
        faulty.filter("PUT", "/objects/", request -> {
            sums.add((request.header("Content-MD5").isEmpty() ? "" : "md5")
                    + (request.header(CRC).isEmpty() ? "" : "crc"));
            return null;
        });
        return new TestClient(minio.environment(), clock).at(faulty.endpoint()).open(place);
    }

    private List<String> sumsOfWriting(ObjectStorage storage, byte[] contents) throws IOException {
        sums.clear();
        S3Fixture.write(storage, "objects/a", contents);
        assertThat(Arrays.mismatch(storage.get("objects/a"), contents)).isNegative();
        return sums;
    }

    @Test
    void bytesThatChangeOnTheWayAreRefusedByTheirCrcAndSentAgain() throws IOException {
        try (ObjectStorage storage = open(true)) {
            for (byte[] contents : List.of(WHOLE, IN_PARTS)) {
                faulty.answer(1, "PUT", "/objects/", request -> {
                    request.body()[1000] ^= 1;
                    return faulty.forward(request);
                });
                assertThat(sumsOfWriting(storage, contents)).containsOnly("crc").hasSize(contents == WHOLE ? 2 : 3);
            }
            assertThat(faulty.heard())
                    .filteredOn(line -> line.contains("/tmp/"))
                    .hasSize(9);
            storage.forEach("tmp/", left -> {
                throw new AssertionError("the probe has left " + left);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"/tmp/,200", "partNumber=,200", "/tmp/,501", "partNumber=,400"})
    void aServerThatBeginsToIgnoreOrRefuseTheCrcGetsMd5(String requests, int status) throws Exception {
        try (ObjectStorage storage = open(true)) {
            assertThat(sumsOfWriting(storage, WHOLE)).containsExactly("crc");
            faulty.filter(
                    "PUT",
                    requests,
                    request -> request.header(CRC).isEmpty()
                            ? null
                            : status == 200
                                    ? faulty.forward(request.with(S3Fixture.text("a")))
                                    : HttpMessage.error(status, "InvalidRequest", ""));
            clock.sleep(TimeUnit.HOURS.toNanos(1));
            assertThat(sumsOfWriting(storage, WHOLE)).containsExactly("md5");
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true,crc", "false,true,md5", "true,false,md5 md5"})
    void anUploadIsResumedWithItsOwnChecksumAndWithoutTlsOnlyWithMd5(boolean begunWithTls, boolean tls, String sent)
            throws IOException {
        try (ObjectStorage killed = open(begunWithTls)) {
            killed.create("objects/a", IN_PARTS.length).write(ByteBuffer.wrap(IN_PARTS));
        }
        try (ObjectStorage next = open(tls)) {
            assertThat(String.join(" ", sumsOfWriting(next, IN_PARTS))).isEqualTo(sent);
        }
    }
}
