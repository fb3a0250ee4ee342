package org.scoutfs.item;

import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.counter.Counters;

/** What all ranges of one item cache use together. Read and changed by any thread. */
final class ItemMemory {
    final ItemCounters count;
    /** Heap bytes of all pages, roughly. */
    final AtomicLong usedBytes = new AtomicLong();
    /**
     * Bytes that the open transaction inserts: structs and padded values of dirty items, and their earlier values that
     * were inserted.
     */
    final AtomicLong dirtyBytes = new AtomicLong();
    /** Pages that have had dirty items since the last commit. */
    final AtomicLong dirtyPages = new AtomicLong();

    ItemMemory(Counters counters) {
        count = new ItemCounters(counters);
    }
}
