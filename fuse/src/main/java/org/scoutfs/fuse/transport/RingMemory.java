package org.scoutfs.fuse.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.libc.Platform;

/**
 * The memory of all {@link RingQueue}s of a mount: addresses, most of which are never touched. Had before the kernel is
 * told that requests go over io_uring, because from then on it holds all of them back until each queue is served, and a
 * system that counts addresses as used memory (sysctl {@code vm.overcommit_memory=2}) may refuse so many.
 *
 * @param all given back when nobody refers to it any more
 * @param entryBytes of one {@link RingEntry}
 * @param discarder gives whole pages back to the system
 */
public record RingMemory(MemorySegment all, long entryBytes, Consumer<MemorySegment> discarder) {
    /** Between the Java heap and the places that Linux chooses by itself. */
    private static final long FAR_OFF = 0x3000_0000_0000L;

    /** @throws OutOfMemoryError if the system does not give so much */
    public static RingMemory reserve(int queues, int maxWriteBytes) {
        long each = RingEntry.memoryFor(maxWriteBytes);
        return new RingMemory(
                PageMemory.allocate(Arena.ofAuto(), each * RingQueue.ENTRIES * queues), each, PageMemory::discard);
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
        MemorySegment all =
                ledger.map(Ledger.Area.RINGS, each * RingQueue.ENTRIES * queues, before == 0 ? FAR_OFF : before);
        if (before != 0 && all.address() != before) {
            throw new OutOfMemoryError("the address " + Long.toHexString(before) + " is taken");
        }
        ledger.set(Ledger.Word.RING_ADDRESS, all.address());
        return new RingMemory(all, each, ledger::discard);
    }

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
