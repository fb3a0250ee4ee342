package org.scoutfs.archive.backend.s3;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * An MD5 checksum. Every S3 server checks it when it receives bytes, and makes its ETags from it. It protects against
 * accidents, not against attacks.
 */
record Md5(byte[] bytes) {
    static Md5 of(Body contents) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            contents.forEach(digest::update);
            return new Md5(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }

    /** Returns the checksum in the form that the header Content-MD5 needs. */
    String base64() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    PutObjectRequest.Builder addTo(PutObjectRequest.Builder request) {
        return request.contentMD5(base64()).metadata(Map.of(S3Bucket.DIGEST, hex()));
    }

    String hex() {
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * Whether this checksum equals the ETag of a part, or of an object written with one request. It never does if the
     * server encrypts with external keys.
     */
    boolean matchesETag(String etag) {
        return ETags.normalize(etag).equals(hex());
    }
}
