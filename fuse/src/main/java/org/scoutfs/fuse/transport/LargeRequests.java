package org.scoutfs.fuse.transport;

import java.lang.foreign.MemorySegment;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.libc.PageMemory;

/**
 * A trick for the large READs and WRITEs of one {@link RingQueue}. Gain: a cold file is read through the page cache 1.2
 * to 1.4 times as fast. Measured by {@code bench/run streams --rows read,read-4}.
 *
 * <ul>
 *   <li>A caller does not wait for what the kernel reads ahead: it copies the pages before. So the reader of such a
 *       request may run on any processor, until it gets a request of another kind.
 *   <li>The kernel pins an entry's memory page by page, for the device and again for the reply. So an entry that has
 *       had several large requests gets huge pages, 4 MiB at most.
 * </ul>
 */
final class LargeRequests {
    private static final int LARGE_BYTES = 512 << 10;
    private static final long HUGE_PAGE_BYTES = 2 << 20;

    /** An entry asks for huge pages after so many large requests, and again after twice as many if it got none. */
    private static final int FIRST_ATTEMPT = 8;

    private static final int LAST_ATTEMPT = 1024;

    private final QueueMemory memory;

    /**
     * By entry of the first bank, which one reader has at a time. Further banks are there for requests that wait, and
     * get no huge pages.
     */
    private final int[] counts = new int[RingQueue.ENTRIES];

    /**
     * The kernel uses the entries from the last one down. Huge pages do not reach far below those in use, since the
     * {@link RingBudget} would have to call all entries down to there.
     */
    private int firstUsed = RingQueue.ENTRIES - 16;

    LargeRequests(QueueMemory memory) {
        this.memory = memory;
    }

    /**
     * The calling reader has received the request in {@code entry}.
     *
     * @param unbound what this returned to it the last time; false at first
     * @return whether it may run on any processor now
     */
    boolean received(RingEntry entry, boolean unbound) {
        int opcode = entry.request().opcode();
        // A WRITE has its length at the same place.
        boolean large =
                (opcode == Opcode.READ || opcode == Opcode.WRITE) && entry.fixedArgument(ReadIn.BYTES) >= LARGE_BYTES;
        if (large && entry.index() < counts.length) {
            count(entry.index());
        }
        boolean readAhead =
                large && opcode == Opcode.READ && (entry.fixedArgument(ReadIn.READ_FLAGS) & ReadIn.LOCKOWNER) == 0;
        if (readAhead && !unbound) {
            TransportCalls.unbind();
        } else if (unbound && !readAhead) {
            TransportCalls.bindToProcessor(memory.processor());
        }
        return readAhead;
    }

    private void count(int index) {
        firstUsed = Math.min(firstUsed, index);
        if (counts[index] >= FIRST_ATTEMPT && !memory.hasTouchedAll(index)) {
            // It has given its pages back.
            counts[index] = 0;
        }
        if (counts[index] < LAST_ATTEMPT) {
            int count = ++counts[index];
            if (count >= FIRST_ATTEMPT && Integer.bitCount(count) == 1 && collapse(index)) {
                counts[index] = LAST_ATTEMPT;
            }
        }
    }

    /** Returns false if the kernel refuses, as it does while a transfer of a neighbour has pinned a page. */
    private boolean collapse(int index) {
        MemorySegment used = memory.entries(firstUsed, RingQueue.ENTRIES);
        MemorySegment entry = memory.entry(index);
        long bytes = entry.byteSize();
        long start = Math.max(0, (entry.address() & -HUGE_PAGE_BYTES) - used.address());
        long end = Math.min(
                ((entry.address() + bytes + HUGE_PAGE_BYTES - 1) & -HUGE_PAGE_BYTES) - used.address(), used.byteSize());
        // Also after a refusal: it may have come at the second page.
        for (long neighbour = start / bytes; neighbour * bytes < end; neighbour++) {
            memory.touchedAll(firstUsed + (int) neighbour);
        }
        return PageMemory.collapse(used.asSlice(start, end - start));
    }
}
