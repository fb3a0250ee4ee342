package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.scoutfs.archive.backend.RejectedObjectException;
import software.amazon.awssdk.services.s3.model.CompletedMultipartUpload;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** One multipart upload, either new or resumed from another process. Any thread may send parts. */
final class S3Parts {
    private final S3Bucket bucket;
    private final String name;
    private final String uploadId;
    private final Map<Integer, Part> existingParts;
    private final Runnable atEnd;

    /**
     * Wraps an upload that has been started on the server.
     *
     * @param there the parts that the server already has, by number
     * @param atEnd runs when this instance has finished, removed or left the upload
     */
    S3Parts(S3Bucket bucket, String name, String uploadId, Map<Integer, Part> there, Runnable atEnd) {
        this.bucket = bucket;
        this.name = name;
        this.uploadId = uploadId;
        this.existingParts = there;
        this.atEnd = atEnd;
    }

    /** Sends a part, unless the server already has an identical one. Part numbers begin with 1. */
    CompletedPart send(int number, Body part) throws IOException {
        if (number > PartSizes.MAX_PARTS) {
            throw new RejectedObjectException(
                    "object " + name + " has grown beyond the size that its upload was started for");
        }
        Md5 sum = Md5.of(part);
        UploadPartRequest request = UploadPartRequest.builder()
                .contentMD5(sum.base64())
                .bucket(bucket.bucket())
                .key(bucket.key(name))
                .uploadId(uploadId)
                .partNumber(number)
                .build();
        Part same = existingParts.get(number);
        String etag = same != null
                        && Objects.equals(same.size(), (long) part.length())
                        && same.eTag() != null
                        && sum.matchesETag(same.eTag())
                ? same.eTag()
                : upload(request, part);
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(bucket.required(etag, "the ETag of a part"))
                .build();
    }

    private String upload(UploadPartRequest request, Body part) throws IOException {
        try {
            return bucket.send(
                    "write part " + request.partNumber() + " of " + bucket.describe(name),
                    s3 -> s3.uploadPart(request, part.forRequest()).eTag());
        } catch (RefusedException e) {
            throw explained(e);
        }
    }

    /** Adds the cause to a refusal that says that the upload is gone. A plain status 404 counts too. */
    private static IOException explained(RefusedException refused) {
        return refused.status() == 404 && List.of("", "NoSuchUpload").contains(refused.code())
                ? new IOException(
                        refused.getMessage() + ": it has removed the unfinished upload, probably because that took too"
                                + " long; allow more time (stale_uploads_expiry on MinIO, elsewhere the lifecycle rule"
                                + " for incomplete multipart uploads), or raise the store's upload-limit",
                        refused)
                : refused;
    }

    /**
     * Completes the upload, and checks the length of the object.
     *
     * @param sent all parts, in order
     * @param bytes the total size of the parts
     * @return the normalized ETag of the object
     */
    String finish(List<CompletedPart> sent, long bytes) throws IOException {
        CompletedMultipartUpload all =
                CompletedMultipartUpload.builder().parts(sent).build();
        AtomicInteger tries = new AtomicInteger();
        try {
            bucket.send("finish the upload of " + bucket.describe(name), s3 -> {
                tries.incrementAndGet();
                return s3.completeMultipartUpload(request -> request.bucket(bucket.bucket())
                        .key(bucket.key(name))
                        .uploadId(uploadId)
                        .multipartUpload(all));
            });
        } catch (RefusedException e) {
            // After a retry, 404 may mean that the first try succeeded and its answer was lost. Without a retry, an
            // existing object is an older one.
            if (e.status() != 404 || tries.get() == 1 || !existsWithLength(bytes)) {
                throw explained(e);
            }
        }
        // Ask for the ETag again: on some servers the one in the answer above differs from the one that the object has
        // from now on.
        HeadObjectResponse object = bucket.head(name);
        if (object.contentLength() != bytes) {
            throw new IOException("the server has stored " + object.contentLength() + " bytes, but " + bytes
                    + " were sent for " + bucket.describe(name));
        }
        atEnd.run();
        return ETags.normalize(object.eTag());
    }

    private boolean existsWithLength(long bytes) throws IOException {
        try {
            return bucket.head(name).contentLength() == bytes;
        } catch (RefusedException e) {
            return false;
        }
    }

    /** Leaves the unfinished upload on the server, so that the next writer of the same object can resume it. */
    void leave() {
        atEnd.run();
    }

    void remove() throws IOException {
        try {
            UnfinishedUploads.abort(bucket, name, uploadId);
        } finally {
            atEnd.run();
        }
    }
}
