package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.s3.S3Server;
import org.scoutfs.archive.backend.s3.TestClient;

/** On a server with conditional writes and versions. */
@Tag("system")
class MinioStorageTest extends ObjectStorageContract {
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static S3Server server;
    private static TestClient client;

    private String store = "";

    @BeforeAll
    static void start() throws IOException {
        server = S3Server.startMinio(directory);
        client = new TestClient(server.environment());
        server.createBucket("plain", false);
        server.createBucket("versioned", true);
    }

    @AfterAll
    static void end() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void choosePrefix() {
        store = "s3://versioned/" + PREFIXES.incrementAndGet();
    }

    @Override
    ObjectStorage storage() throws IOException {
        return client.open(store);
    }

    @Test
    void onlyAVersionedBucketKeepsWhatIsDeleted() throws IOException {
        try (ObjectStorage versioned = storage();
                ObjectStorage plain = client.open("s3://plain/p")) {
            assertThat(versioned.whyDeleteFreesNothing()).contains("lifecycle rule");
            assertThat(plain.whyDeleteFreesNothing()).isEmpty();
        }
    }
}
