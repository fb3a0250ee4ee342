package org.scoutfs.ledger;

import java.lang.foreign.MemorySegment;

/** The bytes of a {@link Ledger}: zeros that cost nothing until they are touched. Safe for all threads. */
public interface LedgerMemory {
    /**
     * A part, for as long as this memory lives. Every daemon asks for the same parts, and parts do not overlap.
     *
     * @param offset a multiple of {@link Ledger#ALIGNMENT}
     * @param address where it is wanted in this process, 0 for anywhere; it is elsewhere if that place is taken
     * @throws OutOfMemoryError if the process may not have more
     */
    MemorySegment map(long offset, long bytes, long address);

    /** Makes a part, or whole pages of it, zeros again. */
    void discard(MemorySegment part);
}
