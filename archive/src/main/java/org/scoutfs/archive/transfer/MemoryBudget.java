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

    /** Buffers whose sizes are multiples of this are kept for reuse. They hold the parts of large files. */
    private static final int KEPT_STEP_BYTES = 1 << 20;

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
        byte[] used = takeSpare(bytes);
        return used == null ? new byte[bytes] : used;
    }

    private synchronized byte @Nullable [] takeSpare(int bytes) {
        for (Iterator<byte[]> each = spare.descendingIterator(); each.hasNext(); ) {
            byte[] buffer = each.next();
            if (buffer.length == bytes) {
                each.remove();
                spareBytes -= bytes;
                return buffer;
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
