package org.scoutfs.fuse.transport;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire;

/**
 * The memory of one {@link RingQueue}, as the {@link RingBudget} counts it: how much of its payload each entry has
 * touched beyond the first page. Safe for all threads, but only the thread that has an entry may shrink it.
 */
final class QueueMemory {
    private static final int PAGE = Wire.PAGE_BYTES;

    private final RingBudget budget;
    private final RingMemory memory;
    private final int processor;
    private final List<Bank> banks = new CopyOnWriteArrayList<>();

    private long offers;
    private volatile long lastGrowth;
    private volatile boolean asked;

    /** {@link RingQueue#ENTRIES} entries in one piece of memory. */
    private static final class Bank {
        final MemorySegment memory;
        final AtomicIntegerArray counted = new AtomicIntegerArray(RingQueue.ENTRIES);

        /**
         * When each entry was offered to the kernel, as a count of offers; 0 while the daemon has it. Read without a
         * lock: an old value only makes a call too many or too few.
         */
        final long[] offeredAt = new long[RingQueue.ENTRIES];

        Bank(MemorySegment memory) {
            this.memory = memory;
        }
    }

    QueueMemory(RingBudget budget, RingMemory memory, int processor) {
        this.budget = budget;
        this.memory = memory;
        this.processor = processor;
        banks.add(new Bank(memory.entries(processor, 0, RingQueue.ENTRIES)));
        memory.further().inherited(processor).forEach(bank -> banks.add(new Bank(bank)));
    }

    /** Returns for how many entries there is memory. */
    int size() {
        return banks.size() * RingQueue.ENTRIES;
    }

    /** @throws OutOfMemoryError if the system does not give the addresses */
    void addBank() {
        banks.add(new Bank(memory.further().add(processor)));
    }

    private Bank bank(int index) {
        return banks.get(index / RingQueue.ENTRIES);
    }

    private static int inBank(int index) {
        return index % RingQueue.ENTRIES;
    }

    private int counted(int index) {
        return bank(index).counted.get(inBank(index));
    }

    private long offeredAt(int index) {
        return bank(index).offeredAt[inBank(index)];
    }

    /** Calls one idle entry of the calling thread's processor; the kernel knows the regular file {@code node}. */
    void call(long node) {
        budget.call(node, 1);
    }

    int processor() {
        return processor;
    }

    MemorySegment entry(int index) {
        return entries(index, index + 1);
    }

    /** Returns the memory of the entries {@code from..to-1}, which lie in one bank. */
    MemorySegment entries(int from, int to) {
        return bank(from).memory.asSlice(memory.entryBytes() * inBank(from), memory.entryBytes() * (to - from));
    }

    /** The reader that awaits requests has got this one, and runs on the queue's processor. */
    void received(RingEntry entry) {
        bank(entry.index()).offeredAt[inBank(entry.index())] = 0;
        if (entry.request().opcode() != Opcode.NOTIFY_REPLY) {
            touched(entry, entry.payloadBytes());
            return;
        }
        shrink(entry);
        if (asked) {
            asked = false;
            // Only this thread can call the others: it answers no call meanwhile, so each comes in another entry.
            budget.call(depthOfIdleMemory());
        }
    }

    /** The request in this entry, or its reply, has used so many bytes of the payload. */
    void touched(RingEntry entry, int bytes) {
        if (bytes - PAGE > counted(entry.index())) {
            int opcode = entry.request().opcode();
            if (opcode == Opcode.READ || opcode == Opcode.WRITE) {
                budget.noteFile(entry.request().nodeId());
            }
            count(entry.index(), bytes);
        }
    }

    /** All of this entry may be in memory. */
    void touchedAll(int index) {
        count(index, payloadRoom());
    }

    private int payloadRoom() {
        return (int) memory.entryBytes() - RingEntry.PAYLOAD;
    }

    private void count(int index, int payloadBytes) {
        int bytes = beyondFirstPage(payloadBytes);
        int before = bank(index).counted.getAndAccumulate(inBank(index), bytes, Math::max);
        if (bytes > before) {
            lastGrowth = budget.grow(bytes - before);
        }
    }

    private static int beyondFirstPage(int payloadBytes) {
        return Math.max(0, payloadBytes - 1) & -PAGE;
    }

    /** Gives back all of the payload that the entry's request does not fill. */
    void shrink(RingEntry entry) {
        int needed = beyondFirstPage(entry.payloadBytes());
        int index = entry.index();
        if (counted(index) > needed) {
            budget.shrink(bank(index).counted.getAndSet(inBank(index), needed) - needed);
            memory.discard(entry(index).asSlice(RingEntry.PAYLOAD + PAGE + (long) needed));
        }
    }

    /** Gives back the entries {@code from..to-1}, which are not counted and which the kernel does not know. */
    void discard(int from, int to) {
        for (int next = from; next < to; ) {
            int end = Math.min(to, next - inBank(next) + RingQueue.ENTRIES);
            memory.discard(entries(next, end));
            next = end;
        }
    }

    /** The entry goes to the kernel behind all that were offered before. The monitor of the ring is held. */
    void offered(int index) {
        bank(index).offeredAt[inBank(index)] = ++offers;
    }

    long lastGrowth() {
        return lastGrowth;
    }

    long idleBytes() {
        long sum = 0;
        for (int i = 0; i < size(); i++) {
            sum += offeredAt(i) == 0 ? 0 : counted(i);
        }
        return sum;
    }

    /** The reader that gets the next call is to call all idle entries that have memory. */
    void askToGiveBack() {
        asked = true;
    }

    /** Returns how many calls reach each idle entry that has memory. The kernel takes the one offered last first. */
    private int depthOfIdleMemory() {
        long oldest = Long.MAX_VALUE;
        for (int i = 0; i < size(); i++) {
            long at = offeredAt(i);
            if (at != 0 && counted(i) > 0) {
                oldest = Math.min(oldest, at);
            }
        }
        int depth = 0;
        for (int i = 0; i < size(); i++) {
            depth += offeredAt(i) >= oldest ? 1 : 0;
        }
        return depth;
    }
}
