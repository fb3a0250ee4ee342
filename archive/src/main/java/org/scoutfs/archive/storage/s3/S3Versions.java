package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.gate.Witness.Version;
import org.scoutfs.archive.storage.KeptVersions;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.StorageClass;

/** The versions in a bucket. Thread-safe. */
record S3Versions(S3Bucket bucket, ColdObjects cold, HostRandom random) implements KeptVersions {
    /** No server copies more with one request. */
    private static final long MAX_COPY_BYTES = 5L << 30;

    @Override
    public Protection probe() throws IOException {
        return new VersionProbe(
                        bucket.withFewTries(), "tmp/versions-" + HexFormat.of().toHexDigits(random.nextLong()))
                .run();
    }

    @Override
    public boolean isEnabled() throws IOException {
        return bucket.requests()
                        .send(
                                "read the versioning of bucket '" + bucket.bucket() + "'",
                                () -> bucket.client().getBucketVersioning(request -> request.bucket(bucket.bucket())))
                        .status()
                == BucketVersioningStatus.ENABLED;
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        ListObjectVersionsResponse page = null;
        do {
            ListObjectVersionsResponse last = page;
            page = bucket.requests()
                    .send(
                            "list the versions in " + bucket.name().place(),
                            () -> bucket.client()
                                    .listObjectVersions(request -> request.bucket(bucket.bucket())
                                            .prefix(bucket.name().prefix() + prefix)
                                            .keyMarker(last == null ? null : last.nextKeyMarker())
                                            .versionIdMarker(last == null ? null : last.nextVersionIdMarker())));
            for (Version version : versionsOf(page)) {
                visitor.visit(version);
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
    }

    /** The library has separate lists of versions and markers. This puts the names back into the server's order. */
    private List<Version> versionsOf(ListObjectVersionsResponse page) {
        return Stream.concat(
                        page.versions().stream()
                                .map(one -> new Version(
                                        name(one.key()),
                                        one.versionId(),
                                        one.lastModified(),
                                        one.size(),
                                        ETags.normalize(one.eTag()),
                                        one.isLatest())),
                        page.deleteMarkers().stream()
                                .map(one -> new Version(
                                        name(one.key()), one.versionId(), one.lastModified(), -1, "", one.isLatest())))
                .filter(version -> !version.name().isEmpty())
                .sorted(Comparator.comparing(
                        version -> version.name().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned))
                .toList();
    }

    private String name(String key) {
        return Objects.requireNonNullElse(bucket.object(key), "");
    }

    @Override
    public void removeMarker(Version marker) throws IOException {
        if (!marker.isMarker()) {
            throw new IllegalArgumentException("only markers are removed: " + marker);
        }
        bucket.requests()
                .send(
                        "undo the deletion of " + bucket.describe(marker.name()),
                        () -> bucket.client()
                                .deleteObject(request -> request.bucket(bucket.bucket())
                                        .key(bucket.key(marker.name()))
                                        .versionId(marker.id())));
    }

    @Override
    public boolean makeCurrent(Version version) throws IOException {
        String key = bucket.key(version.name());
        String what = "copy an earlier version of " + bucket.describe(version.name());
        HeadObjectResponse object = bucket.requests()
                .send(
                        what,
                        () -> bucket.client()
                                .headObject(request ->
                                        request.bucket(bucket.bucket()).key(key).versionId(version.id())));
        // MinIO shows the name of a tier as the class, and refuses it in a write.
        String storageClass =
                object.storageClass() == StorageClass.UNKNOWN_TO_SDK_VERSION ? null : object.storageClassAsString();
        try {
            if (version.bytes() > MAX_COPY_BYTES
                    || version.bytes() > 0 && version.checksum().contains("-")) {
                copyInParts(version, storageClass, what);
            } else {
                bucket.requests()
                        .send(
                                what,
                                () -> bucket.client()
                                        .copyObject(request -> request.sourceBucket(bucket.bucket())
                                                .sourceKey(key)
                                                .sourceVersionId(version.id())
                                                .destinationBucket(bucket.bucket())
                                                .destinationKey(key)
                                                .storageClass(storageClass)));
            }
            return true;
        } catch (RefusedException e) {
            if (!List.of(ColdObjects.CODE, "ObjectNotInActiveTierError").contains(e.code())) {
                throw e;
            }
            cold.orderVersion(version.name(), version.id(), object);
            return false;
        }
    }

    /** The parts are those of the upload, so that the copy usually gets the same ETag, which the store has noted. */
    private void copyInParts(Version version, @Nullable String storageClass, String what) throws IOException {
        String key = bucket.key(version.name());
        long partBytes = PartSizes.of(version.name(), version.bytes());
        String id = UnfinishedUploads.start(bucket, version.name(), storageClass, BodySum.MD5);
        S3Parts upload = new S3Parts(bucket, version.name(), id, BodySum.MD5, Map.of(), () -> {});
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long at = 0; at < version.bytes(); at += partBytes) {
                int number = parts.size() + 1;
                String range = "bytes=" + at + "-" + (Math.min(version.bytes(), at + partBytes) - 1);
                String etag = bucket.requests()
                        .send(
                                what,
                                () -> bucket.client()
                                        .uploadPartCopy(request -> request.sourceBucket(bucket.bucket())
                                                .sourceKey(key)
                                                .sourceVersionId(version.id())
                                                .copySourceRange(range)
                                                .destinationBucket(bucket.bucket())
                                                .destinationKey(key)
                                                .uploadId(id)
                                                .partNumber(number)))
                        .copyPartResult()
                        .eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
            }
            String _ = upload.finish(parts, version.bytes());
        } catch (RefusedException e) {
            upload.remove();
            throw e;
        }
    }
}
