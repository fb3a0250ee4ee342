package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.KeptVersions;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CopyPartResult;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.StorageClass;

/** The versions in a bucket. Thread-safe. */
record S3Versions(S3Bucket bucket, ColdObjects cold, HostRandom random) implements KeptVersions {
    /** No server copies more with one request. */
    private static final long MAX_COPY_BYTES = 5L << 30;

    /** A server that copies the wrong version shows that at the start. Verification reads the rest. */
    private static final int COMPARED_BYTES = 64 << 10;

    @Override
    public Protection probe() throws IOException {
        return new VersionProbe(
                        bucket.withFewTries(), "tmp/versions-" + HexFormat.of().toHexDigits(random.nextLong()))
                .run();
    }

    @Override
    public boolean isEnabled() throws IOException {
        return Versioning.status(bucket) == BucketVersioningStatus.ENABLED;
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        Pages<ListObjectVersionsResponse> pages = new Pages<>(
                bucket,
                "list the versions in " + bucket.name().place(),
                (s3, last) -> s3.listObjectVersions(request -> request.bucket(bucket.bucket())
                        .prefix(bucket.name().prefix() + prefix)
                        .keyMarker(last == null ? null : last.nextKeyMarker())
                        .versionIdMarker(last == null ? null : last.nextVersionIdMarker())),
                page -> Pages.Shape.of(
                        page.name(),
                        Stream.concat(page.versions().stream(), page.deleteMarkers().stream())
                                .toList(),
                        page.isTruncated(),
                        page.nextKeyMarker(),
                        page.nextVersionIdMarker()));
        for (ListObjectVersionsResponse page = pages.next(); page != null; page = pages.next()) {
            for (Version version : versionsOf(page)) {
                visitor.visit(version);
            }
        }
    }

    /** The library has separate lists of versions and markers. This puts the names back into the server's order. */
    private List<Version> versionsOf(ListObjectVersionsResponse page) throws IOException {
        List<Version> all = new ArrayList<>();
        for (ObjectVersion one : page.versions()) {
            long bytes = bucket.required(one.size(), "the length of a version");
            all.add(version(one.key(), one.versionId(), one.lastModified(), bytes, one.eTag(), one.isLatest()));
        }
        for (DeleteMarkerEntry one : page.deleteMarkers()) {
            all.add(version(one.key(), one.versionId(), one.lastModified(), -1, null, one.isLatest()));
        }
        all.removeIf(version -> version.name().isEmpty());
        all.sort(Comparator.comparing(
                version -> version.name().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned));
        return all;
    }

    private Version version(String key, String id, Instant time, long bytes, @Nullable String etag, Boolean current)
            throws IOException {
        return new Version(
                Objects.requireNonNullElse(bucket.object(key), ""),
                bucket.required(id, "the id of a version"),
                bucket.required(S3Bucket.known(time), "the time of a version"),
                bytes,
                ETags.normalize(etag),
                bucket.required(current, "which version is the current one"));
    }

    @Override
    public void removeMarker(Version marker) throws IOException {
        if (!marker.isMarker()) {
            throw new IllegalArgumentException("only markers are removed: " + marker);
        }
        bucket.send(
                "undo the deletion of " + bucket.describe(marker.name()),
                s3 -> s3.deleteObject(request -> request.bucket(bucket.bucket())
                        .key(bucket.key(marker.name()))
                        .versionId(marker.id())));
    }

    @Override
    public boolean makeCurrent(Version version) throws IOException {
        String key = bucket.key(version.name());
        String what = "copy an earlier version of " + bucket.describe(version.name());
        HeadObjectResponse object = bucket.head(version.name(), version.id());
        // MinIO shows the name of a tier as the class, and refuses it in a write.
        String storageClass =
                object.storageClass() == StorageClass.UNKNOWN_TO_SDK_VERSION ? null : object.storageClassAsString();
        try {
            if (version.bytes() > MAX_COPY_BYTES
                    || version.bytes() > 0 && version.checksum().contains("-")) {
                copyInParts(version, storageClass, what);
            } else {
                bucket.send(
                        what,
                        s3 -> s3.copyObject(request -> request.sourceBucket(bucket.bucket())
                                .sourceKey(key)
                                .sourceVersionId(version.id())
                                .destinationBucket(bucket.bucket())
                                .destinationKey(key)
                                .storageClass(storageClass)));
            }
        } catch (RefusedException e) {
            if (!List.of(ColdObjects.CODE, "ObjectNotInActiveTierError").contains(e.code())) {
                throw e;
            }
            cold.orderVersion(version.name(), version.id(), object);
            return false;
        }
        if (!isCurrent(version)) {
            throw new IOException("cannot " + what + ": the server reports a success, but readers still get other"
                    + " bytes; get the version " + version.id() + " back with the tools of that server");
        }
        return true;
    }

    /** Whether readers now get the bytes of a version. With KMS or other parts, a right copy has a new ETag. */
    private boolean isCurrent(Version version) throws IOException {
        HeadObjectResponse copy = bucket.head(version.name());
        if (copy.contentLength() != version.bytes()) {
            return false;
        }
        if (version.bytes() == 0
                || !version.checksum().isEmpty() && version.checksum().equals(ETags.normalize(copy.eTag()))) {
            return true;
        }
        return cold.isCold(version.name(), copy) || start(version, null).equals(start(version, version.id()));
    }

    private ByteBuffer start(Version version, @Nullable String id) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(COMPARED_BYTES, version.bytes()));
        return bytes.limit((int) bucket.read(version.name(), id, 0, bytes));
    }

    /** The parts are those of the upload, so that the copy usually gets the same ETag, which the store has noted. */
    private void copyInParts(Version version, @Nullable String storageClass, String what) throws IOException {
        String key = bucket.key(version.name());
        long partBytes = PartSizes.of(version.name(), version.bytes());
        String id = UnfinishedUploads.start(bucket, version.name(), storageClass);
        S3Parts upload = new S3Parts(bucket, version.name(), id, Map.of(), () -> {});
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long at = 0; at < version.bytes(); at += partBytes) {
                int number = parts.size() + 1;
                String range = "bytes=" + at + "-" + (Math.min(version.bytes(), at + partBytes) - 1);
                CopyPartResult copied = bucket.send(
                                what,
                                s3 -> s3.uploadPartCopy(request -> request.sourceBucket(bucket.bucket())
                                        .sourceKey(key)
                                        .sourceVersionId(version.id())
                                        .copySourceRange(range)
                                        .destinationBucket(bucket.bucket())
                                        .destinationKey(key)
                                        .uploadId(id)
                                        .partNumber(number)))
                        .copyPartResult();
                String etag = bucket.required(copied == null ? null : copied.eTag(), "the ETag of a part");
                parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
            }
            String _ = upload.finish(parts, version.bytes());
        } catch (RefusedException e) {
            upload.remove();
            throw e;
        }
    }
}
