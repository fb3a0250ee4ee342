package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.TaggedObjects;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Reads and writes lock objects in a bucket. Their tags are ETags, and the conditions are If-Match and If-None-Match.
 */
final class S3TaggedObjects implements TaggedObjects {
    private final S3Bucket bucket;

    /** Whether the server has rejected conditional writes as unsupported. */
    private volatile boolean refusesConditions;

    /**
     * Whether ETags are sent with the quotes that HTTP requires. At first they are not, because Ceph accepts them only
     * without.
     */
    private volatile boolean wantsQuotes;

    S3TaggedObjects(S3Bucket bucket) {
        this.bucket = bucket.withFewTries();
    }

    @Override
    public @Nullable Tagged read(String name) throws IOException {
        try {
            S3Bucket.Contents contents = bucket.get(name);
            Duration age = contents.modified() == null || contents.serverTime() == null
                    ? null
                    : Duration.between(contents.modified(), contents.serverTime());
            return new Tagged(contents.bytes(), bucket.required(contents.etag(), "the ETag of " + name), age);
        } catch (RefusedException e) {
            if (e.isMissingObject()) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public @Nullable String write(String name, byte[] bytes, @Nullable String expectedTag) throws IOException {
        return put(
                name,
                bytes,
                expectedTag == null
                        ? request -> request.ifNoneMatch("*")
                        : request -> request.ifMatch(spelled(expectedTag, wantsQuotes)));
    }

    /**
     * Retries the write with the other spelling of the ETag, with or without quotes, and keeps that spelling if it
     * works.
     */
    @Override
    public @Nullable String writeAfterWrongRefusal(String name, byte[] bytes, String expectedTag) throws IOException {
        boolean quotes = !wantsQuotes;
        String etag = put(name, bytes, request -> request.ifMatch(spelled(expectedTag, quotes)));
        if (etag != null) {
            wantsQuotes = quotes;
        }
        return etag;
    }

    @Override
    public boolean sendsConditions() {
        return !refusesConditions;
    }

    private static String spelled(String etag, boolean quotes) {
        String bare = etag.replace("\"", "");
        return quotes ? '"' + bare + '"' : bare;
    }

    private @Nullable String put(String name, byte[] bytes, Consumer<PutObjectRequest.Builder> condition)
            throws IOException {
        if (!refusesConditions) {
            try {
                return bucket.required(bucket.put(name, bytes, condition), "the ETag of " + name);
            } catch (RefusedException e) {
                if (e.isConditionFailed()) {
                    return null;
                }
                if (!e.isUnsupported()) {
                    throw e;
                }
                refusesConditions = true;
            }
        }
        return bucket.required(bucket.put(name, bytes, request -> {}), "the ETag of " + name);
    }
}
