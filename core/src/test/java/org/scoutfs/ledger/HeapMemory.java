package org.scoutfs.ledger;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The memory of a ledger on the heap, for daemons that are no processes. */
public final class HeapMemory implements LedgerMemory {
    private final SortedMap<Long, MemorySegment> parts = new TreeMap<>();

    @Override
    public synchronized MemorySegment map(long offset, long bytes, long address) {
        return parts.computeIfAbsent(offset, _ -> MemorySegment.ofArray(new long[Math.toIntExact(bytes / Long.BYTES)]));
    }

    @Override
    public void discard(MemorySegment part) {
        part.fill((byte) 0);
    }

    /** What a successor finds if the daemon dies now. */
    public synchronized HeapMemory copy() {
        HeapMemory copy = new HeapMemory();
        parts.forEach((offset, part) -> copy.map(offset, part.byteSize(), 0).copyFrom(part));
        return copy;
    }

    /** All that are not 0, by their offsets. */
    public synchronized Map<Long, Long> words() {
        Map<Long, Long> words = new TreeMap<>();
        parts.forEach((offset, part) -> {
            for (long at = 0; at < part.byteSize(); at += Long.BYTES) {
                if (part.get(ValueLayout.JAVA_LONG, at) != 0) {
                    words.put(offset + at, part.get(ValueLayout.JAVA_LONG, at));
                }
            }
        });
        return words;
    }
}
