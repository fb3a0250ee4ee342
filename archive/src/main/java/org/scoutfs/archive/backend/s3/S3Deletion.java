package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** Removes objects, up to a thousand with one request. */
final class S3Deletion {
    private static final int BATCH = 1000;

    private final S3Bucket bucket;

    /**
     * Whether the server supports deleting many objects with one request. Some lack that request, or refuse one of its
     * headers.
     */
    private volatile boolean supportsBatches = true;

    S3Deletion(S3Bucket bucket) {
        this.bucket = bucket;
    }

    void delete(Collection<String> names) throws IOException {
        List<String> all = List.copyOf(names);
        for (int from = 0; from < all.size(); from += BATCH) {
            List<String> batch = all.subList(from, Math.min(all.size(), from + BATCH));
            // Objects that remain are deleted one by one, so that each gets its own retries and error message.
            for (String name : supportsBatches && batch.size() > 1 ? deleteTogether(batch) : batch) {
                delete(name);
            }
        }
    }

    private void delete(String name) throws IOException {
        try {
            bucket.send(
                    "remove " + bucket.describe(name),
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.bucket()).key(bucket.key(name))));
        } catch (RefusedException e) {
            if (!e.isMissingObject()) {
                throw e;
            }
        }
    }

    /**
     * Deletes objects with one request.
     *
     * @return the objects that were not deleted; all of them if the server does not support the request
     */
    private List<String> deleteTogether(List<String> names) throws IOException {
        List<ObjectIdentifier> keys = names.stream()
                .map(name -> ObjectIdentifier.builder().key(bucket.key(name)).build())
                .toList();
        List<S3Error> errors;
        try {
            errors = bucket.send(
                    "remove objects in " + bucket.name().place(),
                    s3 -> s3.deleteObjects(request -> request.bucket(bucket.bucket())
                                    .delete(what -> what.objects(keys).quiet(true)))
                            .errors());
        } catch (RefusedException e) {
            if (e.isUnsupported()) {
                supportsBatches = false;
                return names;
            }
            throw e;
        }
        List<String> left = new ArrayList<>();
        for (S3Error error : errors) {
            String name = error.key() == null ? null : bucket.object(error.key());
            if (name == null) {
                return names;
            }
            if (!"NoSuchKey".equals(error.code())) {
                left.add(name);
            }
        }
        return left;
    }
}
