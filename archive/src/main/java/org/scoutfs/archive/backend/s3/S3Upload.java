package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.PartBuffers;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.backend.Transfer;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Uploads one object. It collects bytes until a part is full, and sends the part when more bytes come, with as many
 * parts in flight as the link allows. An object that fits into one part is sent with a single request at the end.
 */
final class S3Upload implements ObjectStorage.Upload {
    /** Most packs and segments are far smaller than they might have become, so the first buffer is small. */
    private static final int MIN_BUFFER = 64 << 10;

    /** A part grows in steps of this size, so that an object which is shorter than expected wastes little. */
    private static final int MAX_BUFFER = PartBuffers.BYTES;

    private final S3Bucket bucket;
    private final String name;
    private final @Nullable String storageClass;
    private final UnfinishedUploads unfinished;
    private final StoreLink link;
    private final int partBytes;
    private final long expectedBytes;
    private final Deque<Transfer<CompletedPart>> inFlight = new ArrayDeque<>();
    private final List<CompletedPart> sent = new ArrayList<>();
    private int startedParts;
    private long startedBytes;
    private final List<ByteBuffer> part = new ArrayList<>();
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
            UnfinishedUploads unfinished,
            StoreLink link)
            throws IOException {
        this.bucket = bucket;
        this.name = name;
        this.storageClass = storageClass;
        this.unfinished = unfinished;
        this.link = link;
        this.partBytes = PartSizes.of(name, expectedBytes);
        this.expectedBytes = expectedBytes;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (filled == partBytes) {
                guarded(this::sendPart);
            }
            if (part.isEmpty() || !part.getLast().hasRemaining()) {
                addBuffer(bytes.remaining());
            }
            int count = Math.min(bytes.remaining(), part.getLast().remaining());
            part.getLast().put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            filled += count;
        }
    }

    private void addBuffer(int neededBytes) {
        long written = startedBytes + filled;
        long wanted = written + neededBytes <= MIN_BUFFER ? 0 : Math.max(neededBytes, expectedBytes - written);
        int bytes = Math.min(Math.clamp(wanted, MIN_BUFFER, MAX_BUFFER), partBytes - filled);
        part.add(ByteBuffer.wrap(PartBuffers.take(bytes)));
    }

    /** Returns the collected bytes, and begins the next part. */
    private Body takePart() {
        Body full = new Body(List.copyOf(part));
        part.clear();
        startedBytes += filled;
        filled = 0;
        return full;
    }

    @FunctionalInterface
    private interface Step {
        void run(S3Parts upload) throws IOException;
    }

    /**
     * Runs a step of the multipart upload, which it starts if necessary. Notes whether a failure is the server's,
     * because then the upload is worth keeping.
     */
    private void guarded(Step step) throws IOException {
        failed = true;
        if (parts == null) {
            parts = unfinished.resumeOrStart(name, storageClass);
        }
        try {
            step.run(parts);
        } catch (RejectedObjectException e) {
            failed = false;
            throw e;
        }
        failed = false;
    }

    /**
     * Starts sending the full part in the background. If the link has no free slot, waits for this upload's parts in
     * flight, and as a last resort sends the part on the calling thread.
     */
    private void sendPart(S3Parts upload) throws IOException {
        while (!inFlight.isEmpty() && inFlight.element().isDone()) {
            awaitOldest();
        }
        StoreLink.Slot slot = link.tryTake(partBytes);
        while (slot == null && !inFlight.isEmpty()) {
            awaitOldest();
            slot = link.tryTake(partBytes);
        }
        if (slot == null) {
            sendOnThisThread(upload);
            return;
        }
        int number = ++startedParts;
        Body full = takePart();
        inFlight.add(link.start(slot, own -> {
            CompletedPart done = send(upload, number, full);
            own.moved(partBytes);
            return done;
        }));
    }

    private void sendOnThisThread(S3Parts upload) throws IOException {
        sent.add(send(upload, ++startedParts, takePart()));
    }

    /** A try that was given up may still read the buffers, but the server refuses its bytes if they change. */
    @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
    private static CompletedPart send(S3Parts upload, int number, Body part) throws IOException {
        CompletedPart done = upload.send(number, part);
        part.buffers().forEach(buffer -> PartBuffers.give(buffer.array()));
        return done;
    }

    private void awaitOldest() throws IOException {
        try (Transfer<CompletedPart> transfer = inFlight.remove()) {
            sent.add(transfer.await());
        }
    }

    @Override
    public void finish() throws IOException {
        if (parts == null) {
            checksum = ETags.normalize(bucket.put(name, new Body(List.copyOf(part)), this::setClass));
        } else {
            guarded(upload -> {
                sendOnThisThread(upload);
                while (!inFlight.isEmpty()) {
                    awaitOldest();
                }
                sent.sort(Comparator.comparing(CompletedPart::partNumber));
                checksum = upload.finish(sent, startedBytes);
            });
        }
        finished = true;
        part.clear();
    }

    @Override
    public String checksum() {
        return checksum;
    }

    private void setClass(PutObjectRequest.Builder request) {
        request.storageClass(storageClass);
    }

    /**
     * Ends the upload. If the server has failed, the parts that it has received stay for the next try. Otherwise the
     * parts of an unfinished or rejected object are removed.
     */
    @Override
    public void close() throws IOException {
        // Wait for the parts in flight: a late one would survive the removal, or replace a part of the next try.
        while (!inFlight.isEmpty()) {
            try {
                awaitOldest();
            } catch (IOException e) {
                // The upload is being abandoned anyway.
            }
        }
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
