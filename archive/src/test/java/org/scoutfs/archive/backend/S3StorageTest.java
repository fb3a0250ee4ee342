package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.s3.S3Server;
import org.scoutfs.archive.backend.s3.TestClient;

@Tag("slow")
class S3StorageTest extends ObjectStorageContract {
    private static final AtomicInteger BUCKETS = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static S3Server server;
    private static TestClient client;

    private String bucket = "";

    @BeforeAll
    static void start() throws IOException {
        server = S3Server.start(directory);
        client = new TestClient(server.environment());
    }

    @AfterAll
    static void end() {
        server.close();
    }

    @BeforeEach
    void makeBucket() {
        bucket = "bucket" + BUCKETS.incrementAndGet();
        server.makeBucket(bucket);
    }

    @Override
    ObjectStorage storage() throws IOException {
        return client.open("s3://" + bucket + "/some/prefix");
    }
}
