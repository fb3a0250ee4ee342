package org.scoutfs.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Memory in whole pages, taken from the operating system: zeroed, and of no cost until it is touched. An arena's own
 * memory is touched from end to end when it is allocated.
 */
public final class PageMemory {
    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_PRIVATE_ANONYMOUS_NORESERVE = 0x2 | 0x20 | 0x4000;

    private static final CFunction MMAP = CFunction.ofLong("mmap");
    private static final CFunction MUNMAP = CFunction.ofInt("munmap");
    private static final CFunction MADVISE = CFunction.ofInt("madvise");

    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;

    private PageMemory() {}

    /**
     * Memory that lives as long as an arena.
     *
     * @throws OutOfMemoryError if the process may not have more
     * @throws IllegalStateException if the arena is closed
     */
    public static MemorySegment allocate(Arena arena, long bytes) {
        MemorySegment memory = map(bytes);
        try {
            return memory.reinterpret(arena, PageMemory::unmap);
        } catch (RuntimeException e) {
            unmap(memory);
            throw e;
        }
    }

    /**
     * As {@link #allocate} for memory that will be used from end to end: in huge pages if the kernel gives them, which
     * makes the first touch many times cheaper. Takes effect from 2 MiB.
     */
    public static MemorySegment allocateDense(Arena arena, long bytes) {
        MemorySegment memory = allocate(arena, bytes);
        // a kernel without them refuses, and nothing is lost
        MADVISE.call(memory.address(), bytes, MADV_HUGEPAGE);
        return memory;
    }

    /** Makes whole pages of what {@link #allocate} has returned zeros again, which take no memory. */
    public static void discard(MemorySegment pages) {
        MADVISE.call(pages.address(), pages.byteSize(), MADV_DONTNEED);
    }

    /** As {@link #allocate}, given back by {@link #unmap}. */
    public static MemorySegment map(long bytes) {
        return map(MAP_PRIVATE_ANONYMOUS_NORESERVE, -1, 0, bytes);
    }

    /**
     * Part of a file, or of what a driver shows as one, for reading and writing.
     *
     * @param flags {@code MAP_...}
     * @throws OutOfMemoryError if the kernel refuses
     */
    public static MemorySegment map(int flags, int fd, long offset, long bytes) {
        long address = MMAP.call(0, bytes, PROT_READ_WRITE, flags, fd, offset, 0);
        if (address < 0) {
            throw new OutOfMemoryError("mmap of " + bytes + " bytes: errno " + -address);
        }
        return MemorySegment.ofAddress(address).reinterpret(bytes);
    }

    /** Gives back all of what one call mapped. */
    public static void unmap(MemorySegment memory) {
        long result = MUNMAP.call(memory.address(), memory.byteSize());
        if (result < 0) {
            throw new IllegalStateException("munmap: errno " + -result);
        }
    }
}
