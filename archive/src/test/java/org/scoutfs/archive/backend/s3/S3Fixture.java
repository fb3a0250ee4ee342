package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.PassingClock;

/**
 * An empty bucket for each test, reached through a server that may have faults, by processes for which pauses take no
 * time.
 */
@Timeout(120)
abstract class S3Fixture {
    static final int MIB = 1 << 20;

    private static final AtomicInteger BUCKETS = new AtomicInteger();

    final PassingClock clock = new PassingClock();
    final S3Server server = S3Server.shared();
    final String bucket = "faults" + BUCKETS.incrementAndGet();
    final String store = "s3://" + bucket + "/p";

    Path files;
    FaultyServer faulty;
    TestClient client;

    @BeforeEach
    void open() throws IOException {
        files = server.makeBucket(bucket);
        faulty = new FaultyServer(server, ServerSocketFactory.getDefault());
        client = new TestClient(server.environment(), clock).at(faulty.endpoint());
    }

    @AfterEach
    void close() {
        faulty.close();
    }

    static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static byte[] random(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    /** @return its checksum */
    static String write(ObjectStorage storage, String name, byte[] contents) throws IOException {
        try (ObjectStorage.Upload upload = storage.create(name, contents.length)) {
            upload.write(ByteBuffer.wrap(contents));
            upload.finish();
            return upload.checksum();
        }
    }

    static byte[] read(ObjectStorage storage, String name, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        storage.read(name, 0, buffer);
        return buffer.array();
    }
}
