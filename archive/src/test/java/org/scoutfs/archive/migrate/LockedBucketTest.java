package org.scoutfs.archive.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.s3.S3Server;
import org.scoutfs.archive.backend.s3.TestClient;
import org.scoutfs.archive.store.ArchiveStore;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** Migrates frozen stores in a bucket of MinIO that lets nobody destroy a version. */
@Tag("system")
class LockedBucketTest {
    private static final String BUCKET = "locked";

    @ParameterizedTest
    @ValueSource(strings = {"mixed-f48882aa/packed", "thinned-7ff9044d/sealed"})
    void onlyTheHeaderGetsASecondVersion(String name, @TempDir Path dir) throws Exception {
        FrozenStore frozen = FrozenStore.unpack(name, dir);
        try (S3Server server = S3Server.startMinio(Files.createDirectory(dir.resolve("server")));
                S3Client owner = S3Client.builder()
                        .region(Region.US_EAST_1)
                        .endpointOverride(server.endpoint())
                        .forcePathStyle(true)
                        .addPlugin(LegacyMd5Plugin.create())
                        .credentialsProvider(() -> AwsBasicCredentials.create(server.accessKey(), server.secretKey()))
                        .build()) {
            // This call waits until the server is ready.
            server.createBucket("other", false);
            owner.createBucket(request -> request.bucket(BUCKET).objectLockEnabledForBucket(true));
            owner.putObjectLockConfiguration(request -> request.bucket(BUCKET)
                    .objectLockConfiguration(lock -> lock.objectLockEnabled(ObjectLockEnabled.ENABLED)
                            .rule(rule -> rule.defaultRetention(retention -> retention
                                    .mode(ObjectLockRetentionMode.COMPLIANCE)
                                    .days(1)))));
            ObjectStorage bucket = new TestClient(server.environment()).open("s3://" + BUCKET + "/p");
            for (Path file : frozen.find("(?!.*lock$).*")) {
                bucket.put(frozen.root().relativize(file).toString(), Files.readAllBytes(file));
            }
            try (ArchiveStore store = frozen.open(bucket)) {
                frozen.requireListedStates(store);
                store.raiseVersion();
                assertThat(store.version()).isEqualTo(ArchiveStore.VERSION);
                frozen.requireListedStates(store);
            }
            ListObjectVersionsResponse all = owner.listObjectVersions(request -> request.bucket(BUCKET));
            assertThat(all.deleteMarkers()).isEmpty();
            assertThat(all.versions().stream()
                            .filter(version -> !version.isLatest())
                            .map(ObjectVersion::key))
                    .containsExactly("p/store");
        }
    }
}
