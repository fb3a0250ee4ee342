package org.scoutfs.archive.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/** The memory that all transfers of a process share. Thread-safe. */
public final class MemoryBudget {
    /** The budget of this JVM: 192 MiB, or a quarter of a smaller heap. */
    public static final MemoryBudget OF_PROCESS =
            new MemoryBudget(Math.min(192L << 20, Runtime.getRuntime().maxMemory() / 4));

    private final long totalBytes;

    @GuardedBy("this")
    private long reservedBytes;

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

    synchronized void free(long bytes) {
        reservedBytes -= bytes;
    }
}
