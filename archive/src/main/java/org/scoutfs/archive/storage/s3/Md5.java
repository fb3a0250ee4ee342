package org.scoutfs.archive.storage.s3;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

/**
 * The checksum that every S3 server checks when it gets bytes, and of which it makes ETags. Against accidents, not
 * against people.
 */
record Md5(byte[] bytes) {
    static Md5 of(byte[] contents, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(contents, 0, length);
            return new Md5(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }

    /** For the header Content-MD5. */
    String base64() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    String hex() {
        return HexFormat.of().formatHex(bytes);
    }

    /** Of a part, or of an object that one request wrote; never if the server encrypts with keys from elsewhere. */
    boolean isOf(String etag) {
        return ETags.normal(etag).equals(hex());
    }
}
