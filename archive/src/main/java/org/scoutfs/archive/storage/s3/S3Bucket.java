package org.scoutfs.archive.storage.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RetriedRequests;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Access to the part of a bucket that is under a store's prefix. Only {@link #key} and {@link #object} convert between
 * object names and S3 keys.
 *
 * @param client sends each request once, without retries
 */
record S3Bucket(S3Client client, S3Name name, S3Settings settings, RetriedRequests requests) {
    /**
     * The metadata key for the MD5 of an object that was written with one request. Not all servers return a checksum of
     * their own.
     */
    static final String DIGEST = "md5";

    private static final int PIECE_BYTES = 64 << 10;

    /**
     * A whole object as the server returned it.
     *
     * @param etag changes with the contents
     */
    record Contents(
            byte[] bytes,
            String etag,
            @Nullable Instant modified,
            @Nullable Instant serverTime) {}

    String bucket() {
        return name.bucket();
    }

    /** Returns the same bucket with fewer retries, for requests that must be answered soon. */
    S3Bucket withFewTries() {
        return new S3Bucket(client, name, settings, requests.withFewTries());
    }

    String key(String object) {
        if (!S3Name.isPath(object)) {
            throw new IllegalArgumentException("'" + object + "' is not a valid object name");
        }
        return name.prefix() + object;
    }

    /**
     * Returns the object name for an S3 key, or null if the key is not one of the store's. A server may list such keys
     * even if it was not asked for them.
     */
    @Nullable
    String object(String key) {
        return key.startsWith(name.prefix())
                        && S3Name.isPath(key.substring(name.prefix().length()))
                ? key.substring(name.prefix().length())
                : null;
    }

    /** Returns the name of an object together with its bucket and prefix, for messages. */
    String describe(String object) {
        return "'" + object + "' in " + name.place();
    }

    /**
     * Writes an object with one request.
     *
     * @param more adds further settings to the request, such as conditions
     * @return the object's ETag
     */
    String put(String object, byte[] bytes, Consumer<PutObjectRequest.Builder> more) throws IOException {
        return put(object, Body.of(bytes), BodySum.MD5, more);
    }

    String put(String object, Body body, BodySum sum, Consumer<PutObjectRequest.Builder> more) throws IOException {
        PutObjectRequest.Builder request =
                sum.addTo(PutObjectRequest.builder().bucket(bucket()).key(key(object)), body);
        more.accept(request);
        PutObjectRequest built = request.build();
        return requests.send(
                "write " + describe(object),
                () -> client.putObject(built, body.forRequest()).eTag());
    }

    Contents get(String object) throws IOException {
        return requests.send("read " + describe(object), () -> {
            try (ResponseInputStream<GetObjectResponse> input =
                    client.getObject(request -> request.bucket(bucket()).key(key(object)))) {
                GetObjectResponse response = input.response();
                byte[] bytes = input.readAllBytes();
                check(response, bytes);
                return new Contents(bytes, response.eTag(), response.lastModified(), time(response.sdkHttpResponse()));
            }
        });
    }

    private static void check(GetObjectResponse response, byte[] bytes) throws IOException {
        if (response.contentLength() != null && response.contentLength() != bytes.length) {
            throw new EOFException(
                    "the answer ended after " + bytes.length + " of " + response.contentLength() + " bytes");
        }
        String digest = response.metadata().get(DIGEST);
        if (digest != null && !digest.equals(Md5.of(Body.of(bytes)).hex())) {
            throw new IOException("the answer was corrupted in transit: its checksum is wrong");
        }
    }

    /**
     * Reads a range with one request.
     *
     * @return the number of bytes read. The positions of the buffers do not change
     */
    long read(String object, long position, List<ByteBuffer> to) throws IOException {
        String range = "bytes=" + position + "-" + (position + ObjectStorage.remaining(to) - 1);
        return requests.send("read " + describe(object), () -> {
            try (ResponseInputStream<GetObjectResponse> input = client.getObject(
                    request -> request.bucket(bucket()).key(key(object)).range(range))) {
                String got = input.response().contentRange();
                if (got == null ? position != 0 : !got.startsWith("bytes " + position + "-")) {
                    throw new IOException("the server was asked for " + range + " but sent " + got);
                }
                return readFully(input, to);
            }
        });
    }

    private static long readFully(ResponseInputStream<GetObjectResponse> input, List<ByteBuffer> to)
            throws IOException {
        long announced = input.response().contentLength();
        long expected = Math.min(ObjectStorage.remaining(to), announced);
        long count = 0;
        for (ByteBuffer buffer : to) {
            int bytes = (int) Math.min(buffer.remaining(), expected - count);
            count += buffer.hasArray()
                    ? input.readNBytes(buffer.array(), buffer.arrayOffset() + buffer.position(), bytes)
                    : readInPieces(input, buffer.slice(buffer.position(), bytes));
        }
        if (count < expected) {
            throw new EOFException("the answer ended after " + count + " of " + announced + " bytes");
        }
        if (announced > expected) {
            input.abort();
        }
        return count;
    }

    /** Fills native memory through an array that is small enough to stay in the processor's cache. */
    private static int readInPieces(InputStream input, ByteBuffer to) throws IOException {
        byte[] piece = new byte[Math.min(PIECE_BYTES, to.remaining())];
        while (to.hasRemaining()) {
            int count = input.read(piece, 0, Math.min(piece.length, to.remaining()));
            if (count < 0) {
                break;
            }
            to.put(piece, 0, count);
        }
        return to.position();
    }

    /** Returns the metadata of an object. If the request fails, the server's answer has no error code or message. */
    HeadObjectResponse head(String object) throws IOException {
        return requests.send(
                "read the metadata of " + describe(object),
                () -> client.headObject(request -> request.bucket(bucket()).key(key(object))));
    }

    /** Returns the server's time from the Date header of an answer, or null if there is none. */
    static @Nullable Instant time(SdkHttpResponse response) {
        Optional<String> date = response.firstMatchingHeader("Date");
        return date.flatMap(S3Reasons::time).orElse(null);
    }
}
