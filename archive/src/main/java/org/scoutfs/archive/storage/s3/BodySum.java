package org.scoutfs.archive.storage.s3;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** The kind of checksum with which the server compares the bytes that it receives. */
enum BodySum {
    MD5,
    CRC;

    /** Returns what an upload in parts must announce at its start; null if it need not announce anything. */
    @Nullable
    ChecksumAlgorithm announced() {
        return this == CRC ? ChecksumAlgorithm.CRC32_C : null;
    }

    PutObjectRequest.Builder addTo(PutObjectRequest.Builder request, Body body) {
        if (this == CRC) {
            return request.checksumCRC32C(crc(body));
        }
        Md5 digest = Md5.of(body);
        return request.contentMD5(digest.base64()).metadata(Map.of(S3Bucket.DIGEST, digest.hex()));
    }

    UploadPartRequest.Builder addTo(UploadPartRequest.Builder request, Body body) {
        return this == CRC
                ? request.checksumCRC32C(crc(body))
                : request.contentMD5(Md5.of(body).base64());
    }

    private static String crc(Body body) {
        CRC32C crc = new CRC32C();
        body.forEach(crc::update);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
    }
}
