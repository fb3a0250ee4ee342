package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/**
 * Finds out whether a bucket keeps old versions of objects. If the credentials may not ask for that, a version id in
 * any answer of the server is the evidence, so this class sees all answers. Thread-safe.
 */
final class Versioning implements ExecutionInterceptor {
    private volatile boolean sawVersion;

    /**
     * Sends a request about any object of the store. A version id in the answer shows that the bucket keeps old
     * versions.
     */
    @FunctionalInterface
    interface Probe {
        void send() throws IOException;
    }

    @Override
    public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
        // "null" is the id of an object that was written without versioning
        if (!context.httpResponse()
                .firstMatchingHeader("x-amz-version-id")
                .orElse("null")
                .equals("null")) {
            sawVersion = true;
        }
    }

    /**
     * Whether the bucket keeps old versions. Suspended versioning counts, because objects from before keep their
     * versions.
     */
    boolean isUsed(S3Bucket bucket, Probe probe) throws IOException {
        try {
            return askServer(bucket);
        } catch (RefusedException e) {
            if (e.isOverload()) {
                throw e;
            }
            if (e.isUnsupported()) {
                return false;
            }
        }
        if (!sawVersion) {
            probe.send();
        }
        return sawVersion;
    }

    /**
     * Whether the bucket may keep old versions: true unless the server says that it keeps none. Version ids cannot
     * decide this, because an emptied bucket has no object to show one.
     */
    static boolean mayBeUsed(S3Bucket bucket) {
        try {
            return askServer(bucket);
        } catch (IOException e) {
            return true;
        }
    }

    private static boolean askServer(S3Bucket bucket) throws IOException {
        BucketVersioningStatus status = status(bucket);
        return status == BucketVersioningStatus.ENABLED || status == BucketVersioningStatus.SUSPENDED;
    }

    /** Returns null if the bucket never had versioning. */
    static @Nullable BucketVersioningStatus status(S3Bucket bucket) throws IOException {
        return bucket.send(
                        "read the versioning of bucket '" + bucket.bucket() + "'",
                        s3 -> s3.getBucketVersioning(request -> request.bucket(bucket.bucket())))
                .status();
    }
}
