package org.scoutfs.archive.transfer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The memory that all transfers of a process share. Thread-safe. */
public final class MemoryBudget {
    /** The budget of this JVM: 256 MiB, or a quarter of a smaller heap. */
    public static final MemoryBudget OF_PROCESS =
            new MemoryBudget(Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 4));

    /** Buffers whose sizes are multiples of this are kept for reuse. */
    private static final int KEPT_STEP_BYTES = 256 << 10;

    /** Up to this size, a borrowed buffer may be twice as large as needed, so that few buffers serve all sizes. */
    private static final int MAX_OVERSIZED_BYTES = 8 << 20;

    private final long totalBytes;

    @GuardedBy("this")
    private long reservedBytes;

    /**
     * The buffers that are kept for reuse, the oldest first. They only take memory of the budget that is not reserved.
     */
    @GuardedBy("this")
    private final Deque<byte[]> spare = new ArrayDeque<>();

    @GuardedBy("this")
    private long spareBytes;

    public MemoryBudget(long totalBytes) {
        this.totalBytes = totalBytes;
    }

    long totalBytes() {
        return totalBytes;
    }

    synchronized long reservedBytes() {
        return reservedBytes;
    }

    /**
     * Reserves memory, unless all reservations together would then exceed {@code limitBytes}. Returns whether it did.
     */
    synchronized boolean reserve(long bytes, long limitBytes) {
        if (bytes > limitBytes - reservedBytes) {
            return false;
        }
        reservedBytes += bytes;
        return true;
    }

    /** Returns a buffer for memory that the caller has reserved. The buffer may have old contents. */
    byte[] buffer(int bytes) {
        byte[] used = takeSpare(bytes, bytes);
        return used == null ? new byte[bytes] : used;
    }

    /**
     * Returns a buffer of at least this size, without reserving it. It may have old contents. Each garbage collection
     * would copy a new one while its transfer runs: reuse saves a twentieth of the agent's time for files of 2 MiB
     * ({@code bench/run transfers far-many}).
     */
    public byte[] borrow(int bytes) {
        return borrow(bytes, 0);
    }

    /** @param usefulBytes the size up to which the caller can fill a larger buffer that is spare */
    public byte[] borrow(int bytes, long usefulBytes) {
        if (bytes <= KEPT_STEP_BYTES) {
            return new byte[bytes];
        }
        int rounded = Math.ceilDiv(bytes, KEPT_STEP_BYTES) * KEPT_STEP_BYTES;
        byte[] used = takeSpare(
                rounded, Math.max(usefulBytes, Math.max(rounded, Math.min(2L * rounded, MAX_OVERSIZED_BYTES))));
        return used == null ? new byte[rounded] : used;
    }

    /** Takes a buffer for reuse. No thread may use it afterwards. */
    public void giveBack(byte[] buffer) {
        free(0, buffer);
    }

    private synchronized byte @Nullable [] takeSpare(int bytes, long maxBytes) {
        for (Iterator<byte[]> each = spare.descendingIterator(); each.hasNext(); ) {
            byte[] buffer = each.next();
            if (buffer.length >= bytes && buffer.length <= maxBytes) {
                each.remove();
                spareBytes -= buffer.length;
                return buffer;
            }
        }
        // The new buffer replaces old ones of other sizes, so that one kind of work keeps no memory during the next.
        long left = 2L * bytes;
        for (Iterator<byte[]> each = spare.iterator(); each.hasNext(); ) {
            int length = each.next().length;
            if (length <= left) {
                each.remove();
                spareBytes -= length;
                left -= length;
            }
        }
        trim();
        return null;
    }

    synchronized void free(long bytes, byte @Nullable [] buffer) {
        reservedBytes -= bytes;
        if (buffer != null && buffer.length > 0 && buffer.length % KEPT_STEP_BYTES == 0) {
            spare.add(buffer);
            spareBytes += buffer.length;
            trim();
        }
    }

    @GuardedBy("this")
    private void trim() {
        while (!spare.isEmpty() && reservedBytes + spareBytes > totalBytes) {
            spareBytes -= spare.remove().length;
        }
    }
}
