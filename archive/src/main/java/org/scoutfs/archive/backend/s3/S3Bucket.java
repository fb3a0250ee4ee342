package org.scoutfs.archive.backend.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.RetriedRequests;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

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
            @Nullable String etag,
            @Nullable Instant modified,
            @Nullable Instant serverTime) {}

    String bucket() {
        return name.bucket();
    }

    /**
     * Sends a request, and repeats it after temporary failures.
     *
     * @param what the action, as words that complete "cannot ..."
     */
    <T> T send(String what, Function<S3Client, T> request) throws IOException {
        return requests.send(what, () -> request.apply(client));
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
    String object(@Nullable String listed) throws IOException {
        String key = required(listed, "the name of an entry");
        return key.startsWith(name.prefix())
                        && S3Name.isPath(key.substring(name.prefix().length()))
                ? key.substring(name.prefix().length())
                : null;
    }

    /** Returns a field of an answer without which the work cannot go on. */
    <T> T required(@Nullable T value, String field) throws IOException {
        if (value == null || value.equals("")) {
            throw new IOException("an answer of the server about " + name.place() + " lacks " + field
                    + ": check the server and any proxy in front of it");
        }
        return value;
    }

    /** Returns a time of an answer; null if it is missing or zero. */
    static @Nullable Instant known(@Nullable Instant time) {
        return time == null || time.getEpochSecond() <= 0 ? null : time;
    }

    /** Returns the name of an object together with its bucket and prefix, for messages. */
    String describe(String object) {
        return "'" + object + "' in " + name.place();
    }

    /**
     * Writes an object with one request.
     *
     * @param more adds further settings to the request, such as conditions
     * @return the object's ETag; empty if the server names none
     */
    String put(String object, byte[] bytes, Consumer<PutObjectRequest.Builder> more) throws IOException {
        return put(object, Body.of(bytes), more);
    }

    String put(String object, Body body, Consumer<PutObjectRequest.Builder> more) throws IOException {
        PutObjectRequest.Builder request =
                Md5.of(body).addTo(PutObjectRequest.builder().bucket(bucket()).key(key(object)));
        more.accept(request);
        PutObjectRequest built = request.build();
        return requests.send(
                "write " + describe(object),
                () -> Objects.requireNonNullElse(
                        client.putObject(built, body.forRequest()).eTag(), ""));
    }

    Contents get(String object) throws IOException {
        return requests.send("read " + describe(object), () -> {
            try (ResponseInputStream<GetObjectResponse> input =
                    client.getObject(request -> request.bucket(bucket()).key(key(object)))) {
                GetObjectResponse response = input.response();
                byte[] bytes = input.readAllBytes();
                check(response, bytes);
                return new Contents(
                        bytes, response.eTag(), known(response.lastModified()), time(response.sdkHttpResponse()));
            }
        });
    }

    /** Reads the first bytes of an object with a request that is not signed. */
    byte[] getWithoutKeys(String object, int bytes) throws IOException {
        return requests.send("read " + describe(object) + " without keys", () -> {
            try (InputStream input = client.getObject(request -> request.bucket(bucket())
                    .key(key(object))
                    .overrideConfiguration(own -> own.credentialsProvider(AnonymousCredentialsProvider.create())))) {
                return input.readNBytes(bytes);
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
     * @param version null means the current one
     * @return the number of bytes read. The position of the buffer does not change
     */
    long read(String object, @Nullable String version, long position, ByteBuffer to) throws IOException {
        String range = "bytes=" + position + "-" + (position + to.remaining() - 1);
        return requests.send("read " + describe(object), () -> {
            try (ResponseInputStream<GetObjectResponse> input = client.getObject(request ->
                    request.bucket(bucket()).key(key(object)).versionId(version).range(range))) {
                String got = input.response().contentRange();
                if (got == null ? position != 0 : !got.startsWith("bytes " + position + "-")) {
                    // Closing would read the rest, which may be terabytes.
                    input.abort();
                    throw new IOException("the server was asked for " + range + " but sent " + got);
                }
                return readFully(input, position, to);
            }
        });
    }

    private static long readFully(ResponseInputStream<GetObjectResponse> input, long position, ByteBuffer to)
            throws IOException {
        long count = to.hasArray()
                ? input.readNBytes(to.array(), to.arrayOffset() + to.position(), to.remaining())
                : readInPieces(input, to.slice());
        if (count < to.remaining() && !endsAt(input.response(), position + count)) {
            throw new EOFException("the answer ended after " + count + " of " + to.remaining() + " bytes");
        }
        if (input.read() >= 0) {
            input.abort();
        }
        return count;
    }

    /** Whether an answer shows that its object has this length. Otherwise a short answer is no sign of damage. */
    private static boolean endsAt(GetObjectResponse answer, long bytes) {
        return answer.contentRange() == null
                ? Objects.equals(answer.contentLength(), bytes)
                : answer.contentRange().endsWith("/" + bytes);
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

    /**
     * Returns the metadata of an object, always with its length. If the request fails, the server's answer has no error
     * code or message.
     */
    HeadObjectResponse head(String object) throws IOException {
        HeadObjectResponse answer = head(object, null);
        if (answer.contentLength() != null) {
            return answer;
        }
        // Some proxies drop this header. A listing has the length in its body.
        Long listed = list(object, request -> request.maxKeys(1)).contents().stream()
                .filter(one -> key(object).equals(one.key()))
                .findFirst()
                .map(S3Object::size)
                .orElse(null);
        return answer.toBuilder()
                .contentLength(required(listed, "the length of " + object))
                .build();
    }

    /** Returns the metadata of a version as the server sends it. A null version means the current one. */
    HeadObjectResponse head(String object, @Nullable String version) throws IOException {
        return requests.send(
                "read the metadata of " + describe(object),
                () -> client.headObject(
                        request -> request.bucket(bucket()).key(key(object)).versionId(version)));
    }

    /** Returns only the first page of the objects with a prefix. */
    ListObjectsV2Response list(String prefix, Consumer<ListObjectsV2Request.Builder> more) throws IOException {
        return requests.send(
                "list " + name.place(),
                () -> client.listObjectsV2(
                        request -> more.accept(request.bucket(bucket()).prefix(name.prefix() + prefix))));
    }

    /** Returns the server's time from the Date header of an answer, or null if there is none. */
    static @Nullable Instant time(SdkHttpResponse response) {
        Optional<String> date = response.firstMatchingHeader("Date");
        return date.flatMap(S3Reasons::time).orElse(null);
    }
}
