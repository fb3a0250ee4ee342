package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListPartsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Part;

/**
 * Manages unfinished multipart uploads, of this process and of dead ones. The next writer of the same object resumes
 * such an upload. An upload that has received nothing for a day is removed.
 */
final class UnfinishedUploads {
    /** How long an upload may be idle before it is removed, by the server's clock. */
    private static final Duration MAX_IDLE = Duration.ofDays(1);

    private static final long POLL_NANOS = TimeUnit.HOURS.toNanos(1);

    private final S3Bucket bucket;
    private final HostClock clock;
    private final Set<String> own = ConcurrentHashMap.newKeySet();
    private long nextPollNanos;

    /**
     * An unfinished upload from a listing.
     *
     * @param serverTime the server's time when it was listed; null if the server does not say
     */
    private record Found(
            String object, MultipartUpload upload, @Nullable Instant serverTime) {}

    /** The parts of an upload, and the checksum that was announced at its start. */
    private record Listed(List<Part> parts, @Nullable ChecksumAlgorithm announced) {}

    UnfinishedUploads(S3Bucket bucket, HostClock clock) {
        this.bucket = bucket;
        this.clock = clock;
        nextPollNanos = clock.nanoTime();
    }

    /** Resumes the latest unfinished upload of an object whose parts need no CRC32C, or starts a new one. */
    S3Parts resumeOrStart(String name, @Nullable String storageClass) throws IOException {
        List<Found> found = list(name);
        found.removeIf(one -> !one.object.equals(name));
        found.sort(Comparator.comparing(
                (Found one) -> one.upload.initiated(), Comparator.nullsFirst(Comparator.naturalOrder())));
        for (Found one : found.reversed()) {
            String id = one.upload.uploadId();
            Listed there = own.contains(id) ? null : parts(name, id);
            if (there != null && there.announced != ChecksumAlgorithm.CRC32_C && own.add(id)) {
                Map<Integer, Part> parts = new HashMap<>();
                there.parts.forEach(part -> parts.put(part.partNumber(), part));
                return new S3Parts(bucket, name, id, parts, () -> own.remove(id));
            }
        }
        String id = start(bucket, name, storageClass);
        own.add(id);
        return new S3Parts(bucket, name, id, Map.of(), () -> own.remove(id));
    }

    /** Starts an upload, and returns its id. */
    static String start(S3Bucket bucket, String name, @Nullable String storageClass) throws IOException {
        String id = bucket.send(
                "begin the upload of " + bucket.describe(name),
                s3 -> s3.createMultipartUpload(request -> request.bucket(bucket.bucket())
                                .key(bucket.key(name))
                                .storageClass(storageClass))
                        .uploadId());
        return bucket.required(id, "the id of an upload");
    }

    /**
     * Removes the uploads that have been idle for a day. Checks at most once an hour.
     *
     * @return the number of bytes freed
     */
    synchronized long removeIdle() throws IOException {
        if (clock.nanoTime() - nextPollNanos < 0) {
            return 0;
        }
        long freed = 0;
        for (Found one : list("")) {
            String id = one.upload.uploadId();
            Instant now = one.serverTime;
            if (own.contains(id) || now == null) {
                continue;
            }
            Listed listed = parts(one.object, id);
            if (listed != null && isIdle(one.upload, listed.parts, now.minus(MAX_IDLE))) {
                abort(bucket, one.object, id);
                freed += listed.parts.stream()
                        .mapToLong(part -> Objects.requireNonNullElse(part.size(), 0L))
                        .sum();
            }
        }
        nextPollNanos = clock.nanoTime() + POLL_NANOS;
        return freed;
    }

    private static boolean isIdle(MultipartUpload upload, List<Part> parts, Instant border) {
        return isBefore(upload.initiated(), border)
                && parts.stream().allMatch(part -> isBefore(part.lastModified(), border));
    }

    private static boolean isBefore(@Nullable Instant time, Instant border) {
        Instant known = S3Bucket.known(time);
        return known != null && known.isBefore(border);
    }

    /** Returns the unfinished uploads under a prefix; none if the server cannot list them. */
    private List<Found> list(String prefix) throws IOException {
        try {
            return listed(prefix);
        } catch (RefusedException e) {
            if (e.isUnsupported() || isGone(e)) {
                return new ArrayList<>();
            }
            throw e;
        }
    }

    /**
     * Whether the server says that the upload does not exist. {@code rclone serve s3} also answers so to a listing when
     * it has no uploads.
     */
    private static boolean isGone(RefusedException refused) {
        return refused.code().equals("NoSuchUpload");
    }

    private List<Found> listed(String prefix) throws IOException {
        List<Found> found = new ArrayList<>();
        Pages<ListMultipartUploadsResponse> pages = new Pages<>(
                bucket,
                "list uploads into " + bucket.name().place(),
                (s3, last) -> s3.listMultipartUploads(request -> request.bucket(bucket.bucket())
                        .prefix(bucket.name().prefix() + prefix)
                        .keyMarker(last == null ? null : last.nextKeyMarker())
                        .uploadIdMarker(last == null ? null : last.nextUploadIdMarker())),
                page -> Pages.Shape.of(
                        page.bucket(),
                        page.uploads(),
                        page.isTruncated(),
                        page.nextKeyMarker(),
                        page.nextUploadIdMarker()));
        for (ListMultipartUploadsResponse page = pages.next(); page != null; page = pages.next()) {
            Instant time = S3Bucket.time(page.sdkHttpResponse());
            for (MultipartUpload upload : page.uploads()) {
                String object = bucket.object(upload.key());
                if (object != null && upload.uploadId() != null) {
                    found.add(new Found(object, upload, time));
                }
            }
        }
        return found;
    }

    /**
     * Returns the parts of an upload. Returns null if it has ended since it was listed, or the server cannot list
     * parts.
     */
    private @Nullable Listed parts(String name, String uploadId) throws IOException {
        try {
            return listedParts(name, uploadId);
        } catch (RefusedException e) {
            if (e.isUnsupported() || isGone(e)) {
                return null;
            }
            throw e;
        }
    }

    private Listed listedParts(String name, String uploadId) throws IOException {
        List<Part> parts = new ArrayList<>();
        ChecksumAlgorithm announced = null;
        Pages<ListPartsResponse> pages = new Pages<>(
                bucket,
                "list parts of " + bucket.describe(name),
                (s3, last) -> s3.listParts(request -> request.bucket(bucket.bucket())
                        .key(bucket.key(name))
                        .uploadId(uploadId)
                        .partNumberMarker(last == null ? null : last.nextPartNumberMarker())),
                page -> Pages.Shape.of(page.bucket(), page.parts(), page.isTruncated(), page.nextPartNumberMarker()));
        for (ListPartsResponse page = pages.next(); page != null; page = pages.next()) {
            parts.addAll(page.parts());
            announced = page.checksumAlgorithm();
        }
        return new Listed(parts, announced);
    }

    /** Removes an unfinished upload. One that is already gone is not an error. */
    static void abort(S3Bucket bucket, String name, String uploadId) throws IOException {
        try {
            bucket.send(
                    "cancel the upload of " + bucket.describe(name),
                    s3 -> s3.abortMultipartUpload(request -> request.bucket(bucket.bucket())
                            .key(bucket.key(name))
                            .uploadId(uploadId)));
        } catch (RefusedException e) {
            if (!isGone(e)) {
                throw e;
            }
        }
    }
}
