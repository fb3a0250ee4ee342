package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.archive.transfer.MemoryBudget;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.transfer.Transfer;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Uploads one object. It collects bytes until a part is full, and sends the part when more bytes come, with as many
 * parts in flight as the link allows. An object that fits into one part is sent with a single request at the end.
 */
final class S3Upload implements ObjectStorage.Upload {
    /** Most packs and segments are far smaller than they might have become, so the buffer begins small. */
    private static final int MIN_BUFFER = 64 << 10;

    private static final int GROWTH = 16;

    private final S3Bucket bucket;
    private final String name;
    private final @Nullable String storageClass;
    private final UnfinishedUploads unfinished;
    private final CrcProbe checksums;
    private final StoreLink link;
    private final int partBytes;
    private final long expectedBytes;
    private final Deque<Transfer<CompletedPart>> inFlight = new ArrayDeque<>();
    private final List<CompletedPart> sent = new ArrayList<>();
    private int startedParts;
    private long startedBytes;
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
            UnfinishedUploads unfinished,
            CrcProbe checksums,
            StoreLink link)
            throws IOException {
        this.bucket = bucket;
        this.name = name;
        this.storageClass = storageClass;
        this.unfinished = unfinished;
        this.checksums = checksums;
        this.link = link;
        this.partBytes = PartSizes.of(name, expectedBytes);
        this.expectedBytes = expectedBytes;
        this.part = new byte[MIN_BUFFER];
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (filled == partBytes) {
                guarded(this::sendPart);
            }
            if (filled == part.length) {
                long wanted =
                        Math.clamp(expectedBytes, 2L * filled, GROWTH * (long) Math.max(filled, bytes.remaining()));
                byte[] larger = MemoryBudget.OF_PROCESS.borrow((int) Math.min(wanted, partBytes));
                System.arraycopy(part, 0, larger, 0, filled);
                replacePart(larger);
            }
            int count = Math.min(bytes.remaining(), Math.min(part.length, partBytes) - filled);
            bytes.get(part, filled, count);
            filled += count;
        }
    }

    private void replacePart(byte[] next) {
        MemoryBudget.OF_PROCESS.giveBack(part);
        part = next;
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
            parts = unfinished.resumeOrStart(name, storageClass, checksums.sumFor(name, filled));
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
        part = slot.exchange(part);
        inFlight.add(link.start(slot, own -> {
            CompletedPart done = upload.send(number, own.buffer(), partBytes);
            own.moved(partBytes);
            return done;
        }));
        startedBytes += filled;
        filled = 0;
    }

    private void sendOnThisThread(S3Parts upload) throws IOException {
        sent.add(upload.send(++startedParts, part, filled));
        startedBytes += filled;
        filled = 0;
    }

    private void awaitOldest() throws IOException {
        try (Transfer<CompletedPart> oldest = inFlight.remove()) {
            sent.add(oldest.await());
        }
    }

    @Override
    public void finish() throws IOException {
        if (parts == null) {
            checksum = ETags.normalize(bucket.put(name, part, filled, checksums.sumFor(name, filled), this::setClass));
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
        replacePart(new byte[0]);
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
