package org.scoutfs.fuse.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.libc.Platform;

/**
 * The memory of all {@link RingQueue}s of a mount: addresses, most of which are never touched. Had before the kernel is
 * told that requests go over io_uring, because from then on it holds all of them back until each queue is served, and a
 * system that counts addresses as used memory (sysctl {@code vm.overcommit_memory=2}) may refuse so many.
 *
 * @param all the first bank of each queue; given back when nobody refers to it any more
 * @param entryBytes of one {@link RingEntry}
 * @param discarder gives whole pages back to the system
 */
public record RingMemory(MemorySegment all, long entryBytes, Consumer<MemorySegment> discarder, Banks further) {
    /** Between the Java heap and the places that Linux chooses by itself. */
    private static final long FAR_OFF = 0x3000_0000_0000L;

    /** Where a queue gets the memory for {@link RingQueue#ENTRIES} more entries. */
    @FunctionalInterface
    public interface Banks {
        /** @throws OutOfMemoryError if the system does not give the addresses */
        MemorySegment add(int queue);

        /** Returns those that predecessors have added to a queue, the oldest first. None of them runs any more. */
        default List<MemorySegment> inherited(int queue) {
            return List.of();
        }
    }

    /** @throws OutOfMemoryError if the system does not give so much */
    public static RingMemory reserve(int queues, int maxWriteBytes) {
        long each = RingEntry.memoryFor(maxWriteBytes);
        return new RingMemory(
                PageMemory.allocate(Arena.ofAuto(), each * RingQueue.ENTRIES * queues),
                each,
                PageMemory::discard,
                _ -> PageMemory.allocate(Arena.ofAuto(), each * RingQueue.ENTRIES));
    }

    /**
     * As {@link #reserve}, in a ledger. The kernel takes the reply to a request from the address to which it has put
     * that, also from another process. So all daemons of a mount have this memory at one address, where nothing else is
     * likely to be.
     *
     * @throws OutOfMemoryError also if a successor cannot have that address
     */
    public static RingMemory in(Ledger ledger, int queues, int maxWriteBytes) {
        long each = RingEntry.memoryFor(maxWriteBytes);
        long before = ledger.get(Ledger.Word.RING_ADDRESS);
        long bankBytes = each * RingQueue.ENTRIES;
        MemorySegment all = ledger.map(Ledger.Area.RINGS, 0, bankBytes * queues, before == 0 ? FAR_OFF : before);
        if (before != 0) {
            requireAt(all, before);
        }
        ledger.set(Ledger.Word.RING_ADDRESS, all.address());
        return new RingMemory(all, each, ledger::discard, new FurtherBanks(ledger, all, bankBytes));
    }

    static void requireAt(MemorySegment mapped, long address) {
        if (mapped.address() != address) {
            throw new OutOfMemoryError("the address " + Long.toHexString(address) + " is taken");
        }
    }

    /** Returns an entry of a queue's first bank. */
    public MemorySegment entry(int queue, int index) {
        return entries(queue, index, index + 1);
    }

    MemorySegment entries(int queue, int from, int to) {
        return all.asSlice(entryBytes * ((long) queue * RingQueue.ENTRIES + from), entryBytes * (to - from));
    }

    /** Gives back the pages that lie wholly inside of a part. The machine's pages may be larger than 4 KiB. */
    void discard(MemorySegment part) {
        long page = Platform.pageBytes();
        long skipped = -part.address() & (page - 1);
        long bytes = (part.byteSize() - skipped) & -page;
        if (bytes > 0) {
            discarder.accept(part.asSlice(skipped, bytes));
        }
    }
}
