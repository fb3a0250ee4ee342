package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.scoutfs.archive.storage.RejectedObjectException;
import software.amazon.awssdk.services.s3.model.CompletedMultipartUpload;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.Part;

/** One upload in parts, new or taken up where another process has left it. All threads may send. */
final class S3Parts {
    private final S3Bucket bucket;
    private final String name;
    private final String uploadId;
    private final Map<Integer, Part> there;
    private final Runnable atEnd;

    /**
     * @param there parts that the server has already, by number
     * @param atEnd once the upload is not this object's any more
     */
    S3Parts(S3Bucket bucket, String name, String uploadId, Map<Integer, Part> there, Runnable atEnd) {
        this.bucket = bucket;
        this.name = name;
        this.uploadId = uploadId;
        this.there = there;
        this.atEnd = atEnd;
    }

    /** Sends a part, unless the server has the same. Numbers begin with 1. */
    CompletedPart send(int number, byte[] part, int length) throws IOException {
        if (number > PartSizes.MAX_PARTS) {
            throw new RejectedObjectException("object " + name + " is longer than was said when it was begun");
        }
        Md5 digest = Md5.of(part, length);
        Part same = there.get(number);
        String etag = same != null && same.size() == length && digest.isOf(same.eTag())
                ? same.eTag()
                : upload(number, part, length, digest);
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    private String upload(int number, byte[] part, int length, Md5 digest) throws IOException {
        return bucket.requests()
                .send(
                        "write part " + number + " of " + bucket.place(name),
                        () -> bucket.client()
                                .uploadPart(
                                        request -> request.bucket(bucket.bucket())
                                                .key(bucket.key(name))
                                                .uploadId(uploadId)
                                                .partNumber(number)
                                                .contentMD5(digest.base64()),
                                        S3Bucket.body(part, length))
                                .eTag());
    }

    /**
     * @param sent all parts in their order, with so many bytes
     * @return the normal ETag of the object
     */
    String finish(List<CompletedPart> sent, long bytes) throws IOException {
        CompletedMultipartUpload all =
                CompletedMultipartUpload.builder().parts(sent).build();
        AtomicInteger tries = new AtomicInteger();
        try {
            bucket.requests().send("finish " + bucket.place(name), () -> {
                tries.incrementAndGet();
                return bucket.client()
                        .completeMultipartUpload(request -> request.bucket(bucket.bucket())
                                .key(bucket.key(name))
                                .uploadId(uploadId)
                                .multipartUpload(all));
            });
        } catch (RefusedException e) {
            // An answer may have been lost, and the request was sent again. If not, what is there is an older object.
            if (e.status() != 404 || tries.get() == 1 || !isThere(bytes)) {
                throw e;
            }
        }
        // A server's answer above may have another ETag than the object has from now on.
        HeadObjectResponse object = bucket.head(name);
        if (object.contentLength() != bytes) {
            throw new IOException("the server made " + object.contentLength() + " bytes of the " + bytes
                    + " that were sent for " + bucket.place(name));
        }
        atEnd.run();
        return ETags.normal(object.eTag());
    }

    private boolean isThere(long bytes) throws IOException {
        try {
            return bucket.head(name).contentLength() == bytes;
        } catch (RefusedException e) {
            return false;
        }
    }

    /** For the next one who writes the same object. */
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
