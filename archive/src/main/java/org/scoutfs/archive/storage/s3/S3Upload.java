package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Collects bytes until a part is full, and sends it when more come. What fits into one part goes with one request at
 * the end.
 */
final class S3Upload implements ObjectStorage.Upload {
    private static final int MIN_BUFFER = 64 << 10;

    private final S3Bucket bucket;
    private final String name;
    private final @Nullable String storageClass;
    private final UnfinishedUploads unfinished;
    private final int partBytes;
    private byte[] part;
    private int filled;
    private @Nullable S3Parts parts;
    private boolean failed;
    private boolean finished;
    private String checksum = "";

    S3Upload(
            S3Bucket bucket,
            String name,
            long expectedBytes,
            @Nullable String storageClass,
            UnfinishedUploads unfinished)
            throws IOException {
        this.bucket = bucket;
        this.name = name;
        this.storageClass = storageClass;
        this.unfinished = unfinished;
        this.partBytes = PartSizes.of(name, expectedBytes);
        this.part = new byte[Math.clamp(expectedBytes, MIN_BUFFER, partBytes)];
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (filled == partBytes) {
                sendPart();
            }
            if (filled == part.length) {
                part = Arrays.copyOf(part, Math.clamp(2L * part.length, 0, partBytes));
            }
            int count = Math.min(bytes.remaining(), part.length - filled);
            bytes.get(part, filled, count);
            filled += count;
        }
    }

    private void sendPart() throws IOException {
        failed = true;
        if (parts == null) {
            parts = unfinished.take(name, storageClass);
        }
        try {
            parts.send(part, filled);
        } catch (RejectedObjectException e) {
            failed = false;
            throw e;
        }
        filled = 0;
        failed = false;
    }

    @Override
    public void finish() throws IOException {
        if (parts == null) {
            checksum = ETags.normal(bucket.put(name, part, filled, this::setClass));
        } else {
            sendPart();
            failed = true;
            try {
                checksum = parts.finish();
            } catch (RejectedObjectException e) {
                failed = false;
                throw e;
            }
        }
        finished = true;
    }

    @Override
    public String checksum() {
        return checksum;
    }

    private void setClass(PutObjectRequest.Builder request) {
        request.storageClass(storageClass);
    }

    /** If the server did not work, what it has got stays for the next try. Parts of a rejected object go. */
    @Override
    public void close() throws IOException {
        if (parts != null && !finished) {
            if (failed) {
                parts.leave();
            } else {
                parts.remove();
            }
            parts = null;
        }
    }
}
