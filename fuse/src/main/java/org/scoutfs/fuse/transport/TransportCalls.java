package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.PageMemory;

/**
 * The system calls by which requests, replies and notifications travel. Each returns what the call returned, or the
 * negated errno; nothing here decides or retries.
 *
 * <p>{@link #read} and {@link #write} are the hot ones: they take plain addresses, allocate nothing, and may block, so
 * they run on platform threads only.
 */
public final class TransportCalls {
    /** The same numbers on all processors. */
    private static final long SYS_IO_URING_SETUP = 425;

    private static final long SYS_IO_URING_ENTER = 426;
    private static final int MAP_SHARED_POPULATE = 0x1 | 0x8000;
    private static final CFunction READ = CFunction.ofLong("read");
    private static final CFunction WRITE = CFunction.ofLong("write");
    private static final CFunction WRITEV = CFunction.ofLong("writev");
    private static final CFunction SYSCALL = CFunction.ofLong("syscall");
    private static final CFunction SCHED_SETAFFINITY = CFunction.ofInt("sched_setaffinity");
    private static final CFunction SCHED_SETSCHEDULER = CFunction.ofInt("sched_setscheduler");

    /** {@code struct sched_param} of the policies that have no priority. */
    private static final MemorySegment NO_PRIORITY = Arena.global().allocate(JAVA_INT);

    private TransportCalls() {}

    static long read(int fd, long address, long bytes) {
        return READ.call(fd, address, bytes);
    }

    static long write(int fd, long address, long bytes) {
        return WRITE.call(fd, address, bytes);
    }

    static long writev(int fd, long vectors, int count) {
        return WRITEV.call(fd, vectors, count);
    }

    /** A part of a file that the kernel uses too, given back when nobody refers to it any more. */
    static MemorySegment mapShared(int fd, long offset, long bytes) {
        return PageMemory.map(MAP_SHARED_POPULATE, fd, offset, bytes).reinterpret(Arena.ofAuto(), PageMemory::unmap);
    }

    /** @param params as {@link IoUring} describes; filled in. @return a descriptor or a negated errno */
    static int ioUringSetup(int entries, MemorySegment params) {
        return (int) SYSCALL.call(SYS_IO_URING_SETUP, entries, params.address());
    }

    static long ioUringEnter(int fd, int toSubmit, int toAwait, int flags) {
        return SYSCALL.call(SYS_IO_URING_ENTER, fd, toSubmit, toAwait, flags, 0, 0);
    }

    /**
     * Gives a thread of this process a scheduling policy without a priority; 0 is the calling one. @return 0 or a
     * negated errno
     */
    static int schedule(int tid, int policy) {
        return (int) SCHED_SETSCHEDULER.call(tid, policy, NO_PRIORITY.address());
    }

    /** Binds the calling thread. @return 0 or a negated errno, as if the processor is not there or not for us */
    static int bindToProcessor(int processor) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment mask = arena.allocate(Math.max(128, processor / Byte.SIZE + Long.BYTES), 8);
            long word = (long) processor / Long.SIZE * Long.BYTES;
            mask.set(JAVA_LONG, word, 1L << (processor % Long.SIZE));
            return (int) SCHED_SETAFFINITY.call(0, mask.byteSize(), mask.address());
        }
    }
}
