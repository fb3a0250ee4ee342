package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.KeptVersions.Protection;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Finds out what the credentials can destroy, by trying it on a test object. It believes what happens to the object,
 * and not the bucket's settings.
 */
record VersionProbe(S3Bucket bucket, String name) {
    Protection run() throws IOException {
        byte[] body = {'a'};
        PutObjectRequest request = Md5.of(Body.of(body))
                .addTo(PutObjectRequest.builder().bucket(bucket.bucket()).key(bucket.key(name)))
                .build();
        String version = bucket.send(
                        "write " + bucket.describe(name),
                        s3 -> s3.putObject(request, Body.of(body).forRequest()))
                .versionId();
        if (version == null || version.equals("null")) {
            hide();
            return Protection.NO_VERSIONS;
        }
        tryToDelete(version);
        if (!exists()) {
            return Protection.DELETABLE;
        }
        // With this header, MinIO removes all versions for anybody who may delete, unless the bucket has Object Lock.
        // Other servers ignore it.
        String marker = hide(own -> own.putHeader("x-minio-force-delete", "true"));
        if (marker == null ? !exists() : isGone(version)) {
            return Protection.DELETABLE;
        }
        // Retention protects a new version, and says nothing about old ones. Markers have no retention, so they show
        // the right itself.
        marker = marker == null ? hide() : marker;
        if (marker == null) {
            return bucket.head(name).objectLockMode() == null ? Protection.PROTECTED : Protection.UNKNOWN;
        }
        tryToDelete(marker);
        if (!exists()) {
            return Protection.PROTECTED;
        }
        hide();
        return Protection.RETAINED;
    }

    /** Deletes the object in the ordinary way. Returns the id of the marker; null if there is none. */
    private @Nullable String hide() throws IOException {
        return hide(_ -> {});
    }

    private @Nullable String hide(Consumer<AwsRequestOverrideConfiguration.Builder> more) throws IOException {
        return attempt(s3 -> s3.deleteObject(request ->
                        request.bucket(bucket.bucket()).key(bucket.key(name)).overrideConfiguration(more)))
                .map(answer -> answer.versionId())
                .orElse(null);
    }

    /** Servers check the rights for these two requests separately. */
    private void tryToDelete(String version) throws IOException {
        attempt(s3 -> s3.deleteObject(
                request -> request.bucket(bucket.bucket()).key(bucket.key(name)).versionId(version)));
        ObjectIdentifier one = ObjectIdentifier.builder()
                .key(bucket.key(name))
                .versionId(version)
                .build();
        attempt(s3 ->
                s3.deleteObjects(request -> request.bucket(bucket.bucket()).delete(what -> what.objects(one))));
    }

    /** Returns nothing if the server refuses. A server that fails has not refused. */
    private <T> Optional<T> attempt(Function<S3Client, T> request) throws IOException {
        try {
            return Optional.of(bucket.send("remove " + bucket.describe(name), request));
        } catch (RefusedException e) {
            if (e.isOverload() && !e.isUnsupported()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Amazon refuses this request without the right to read versions. Its marker is then the evidence. */
    private boolean isGone(String version) throws IOException {
        try {
            HeadObjectResponse _ = bucket.head(name, version);
            return false;
        } catch (RefusedException e) {
            if (e.status() != 403 && e.status() != 404) {
                throw e;
            }
            return e.status() == 404;
        }
    }

    private boolean exists() throws IOException {
        try {
            HeadObjectResponse _ = bucket.head(name);
            return true;
        } catch (RefusedException e) {
            if (!e.isMissingObject()) {
                throw e;
            }
            return false;
        }
    }
}
