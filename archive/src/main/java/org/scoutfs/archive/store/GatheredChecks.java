package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.transfer.Awaited;

/**
 * Checks the parts of parallel downloads against their digests together, with {@link Sha256Lanes}. With few processors,
 * this optimization saves about two thirds of their time for SHA-256 ({@code bench/run transfers large}). It works in
 * real time, because it only decides which thread hashes. Thread-safe.
 *
 * <p>Parts are longer than the inputs for which the library promises the right digest. So its result only counts if it
 * is the expected one, which a wrong computation cannot find. Any other part is hashed again in the usual way.
 */
final class GatheredChecks {
    /** Each part of a batch may need a copy, which makes 48 MiB. */
    private static final int MAX_PARTS = 12;

    /** Smaller parts take less time to hash than to wait for. */
    private static final long MIN_BYTES = 1 << 20;

    static final GatheredChecks OF_PROCESS = Sha256Lanes.OF_HOST == null
            ? new GatheredChecks(_ -> List.of(), Integer.MAX_VALUE, 0)
            : new GatheredChecks(
                    new Sha256Lanes(Sha256Lanes.OF_HOST)::digests,
                    // One thread hashes all batches. Many processors are faster without them.
                    Math.max(4, 2 * Runtime.getRuntime().availableProcessors()),
                    TimeUnit.MILLISECONDS.toNanos(200));

    /** After a wait for nothing, parts do not wait for this many times as long. The link then has other traffic. */
    private static final int PAUSE_WAITS = 5;

    private final Function<List<MemorySegment>, List<byte[]>> lanes;
    private final int minParts;
    private final long waitNanos;

    /** The batch that further parts join. It is guarded by this object. */
    private Batch open = new Batch();

    private volatile long resumeNanos = System.nanoTime();

    private static final class Batch {
        final List<MemorySegment> parts = new ArrayList<>();

        /** The digests of the parts; none if each thread has to hash its own. */
        final CompletableFuture<List<byte[]>> digests = new CompletableFuture<>();
    }

    /**
     * Creates the checks.
     *
     * @param lanes hashes a batch; it is called by one thread at a time
     * @param minParts the smallest batch that is worth waiting for
     * @param waitNanos how long a part waits for others
     */
    GatheredChecks(Function<List<MemorySegment>, List<byte[]>> lanes, int minParts, long waitNanos) {
        this.lanes = lanes;
        this.minParts = minParts;
        this.waitNanos = waitNanos;
    }

    /**
     * Whether a part has the expected SHA-256.
     *
     * @param inFlight the number of downloads that are running, which will have parts to check, too
     */
    boolean check(MemorySegment part, int inFlight, Predicate<byte[]> isExpected) {
        // The other half keeps the link busy. With longer waits, the link would seem overloaded and start fewer.
        int wanted = Math.min(MAX_PARTS, inFlight / 2);
        // The long call into the library would hold up the carrier of a virtual thread.
        boolean mayWait = part.byteSize() >= MIN_BYTES
                && !Awaited.isNow()
                && !Thread.currentThread().isVirtual();
        byte[] digest = mayWait ? hashInBatch(part, wanted) : null;
        return digest != null && isExpected.test(digest) || isExpected.test(Digests.of(part));
    }

    /** Returns null if the caller has to hash the part itself. */
    private byte @Nullable [] hashInBatch(MemorySegment part, int wanted) {
        Batch batch;
        int number;
        boolean full;
        synchronized (this) {
            batch = open;
            // The last downloads still join a batch that has begun, so that it need not wait for its timeout.
            if (batch.parts.isEmpty() && (wanted < minParts || System.nanoTime() - resumeNanos < 0)) {
                return null;
            }
            number = batch.parts.size();
            batch.parts.add(part);
            full = number + 1 >= wanted && close(batch);
        }
        if (full) {
            hash(batch);
        } else if (!awaitDigests(batch) && close(batch)) {
            if (batch.parts.size() == 1) {
                resumeNanos = System.nanoTime() + PAUSE_WAITS * waitNanos;
            }
            hash(batch);
        }
        // An interrupt must not end this wait: the part may be freed afterwards, while the library reads it.
        List<byte[]> digests = batch.digests.join();
        return digests.isEmpty() ? null : digests.get(number);
    }

    /** Ends the gathering of a batch. Returns false if another thread has done so, which then hashes it. */
    private synchronized boolean close(Batch batch) {
        boolean wasOpen = open.equals(batch);
        if (wasOpen) {
            open = new Batch();
        }
        return wasOpen;
    }

    private boolean awaitDigests(Batch batch) {
        try {
            List<byte[]> _ = batch.digests.get(waitNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
    }

    private void hash(Batch batch) {
        try {
            if (Sha256Lanes.areFasterFor(batch.parts)) {
                synchronized (lanes) {
                    batch.digests.complete(lanes.apply(batch.parts));
                }
            }
        } finally {
            batch.digests.complete(List.of());
        }
    }
}
