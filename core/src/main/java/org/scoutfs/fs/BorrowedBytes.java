package org.scoutfs.fs;

import java.lang.foreign.MemorySegment;

/** Bytes that can be read without waiting, until their memory is given back. */
public record BorrowedBytes(MemorySegment bytes, Runnable giveBack) implements AutoCloseable {
    /** Wraps memory that nobody wants back. */
    public BorrowedBytes(MemorySegment bytes) {
        this(bytes, () -> {});
    }

    @Override
    public void close() {
        giveBack.run();
    }
}
