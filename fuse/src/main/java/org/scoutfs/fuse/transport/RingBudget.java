package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fuse.protocol.Wire.Notify;
import org.scoutfs.fuse.protocol.Wire.OutHeader;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.Uninterruptibly;

/**
 * One limit for the memory that the entries of all {@link RingQueue}s of a mount keep after their requests
 * (spec/fuse/transport.md#memory-of-queues). Safe for all threads.
 *
 * <p>No request ever waits for memory, so one that waits for the archive cannot hold others up. Instead, while the sum
 * is above the limit, a thread has whole queues give back what their idle entries hold. It begins with the queue that
 * has not grown for the longest time.
 *
 * <p>The kernel may put a request into an idle entry at any moment, so its memory can go only while the daemon has the
 * entry. The daemon gets it by a <i>call</i>: a RETRIEVE of no bytes, whose NOTIFY_REPLY comes in an idle entry of the
 * caller's processor.
 */
final class RingBudget implements AutoCloseable {
    /** Queues that are in use fault their pages in again, so they are not asked more often. */
    private static final long PAUSE_NANOS = 100_000_000;

    /** Numbers of calls are far from those of the kernel's own requests, and even like them. */
    private static final long FIRST_CALL = 1L << 61;

    private final long limitBytes;
    private final FuseDevice device;
    private final HostClock clock;
    private final List<QueueMemory> queues = new ArrayList<>();
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong growths = new AtomicLong();
    private final AtomicLong calls;

    /** The kernel takes a call only for a regular file that it knows: this is the last one that needed memory. */
    private volatile long fileNode;

    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    RingBudget(long limitBytes, FuseDevice device, HostClock clock) {
        this.limitBytes = limitBytes;
        this.device = device;
        this.clock = clock;
        // An entry that a predecessor has left must not get a number for the second time.
        this.calls = new AtomicLong(FIRST_CALL + 2 * Math.floorMod(clock.nanoTime(), FIRST_CALL / 4));
    }

    /** Adds the queue of the next processor, before {@link #start}. */
    QueueMemory addQueue(RingMemory memory) {
        QueueMemory queue = new QueueMemory(this, memory, queues.size());
        queues.add(queue);
        return queue;
    }

    void start(HostThreads threads) {
        thread = threads.platform("fuse-memory", this::watch);
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /** Returns a number that is greater than that of all earlier growths. */
    long grow(long bytes) {
        if (usedBytes.addAndGet(bytes) > limitBytes) {
            LockSupport.unpark(thread);
        }
        return growths.incrementAndGet();
    }

    void shrink(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    void noteFile(long node) {
        fileNode = node;
    }

    private void watch() {
        while (!closed) {
            if (usedBytes() > limitBytes) {
                trim(processor -> TransportCalls.bindToProcessor(processor) == 0);
                Uninterruptibly.await(() -> clock.sleep(PAUSE_NANOS));
            } else {
                LockSupport.park(this);
            }
        }
    }

    /**
     * Asks as many queues as it takes to get below the limit. Their readers do the rest.
     *
     * @param moveTo brings the calling thread to a processor, or returns false
     */
    void trim(IntPredicate moveTo) {
        SortedMap<Long, QueueMemory> oldestFirst = new TreeMap<>();
        queues.forEach(queue -> oldestFirst.put(queue.lastGrowth(), queue));
        long excess = usedBytes() - limitBytes;
        for (QueueMemory queue : oldestFirst.values()) {
            long idle = excess > 0 ? queue.idleBytes() : 0;
            if (idle > 0 && moveTo.test(queue.processor())) {
                queue.askToGiveBack();
                call(1);
                excess -= idle;
            }
        }
    }

    /**
     * Calls so many idle entries of the calling thread's processor; never blocks. If the kernel has forgotten the file,
     * none comes, and the next growth names another file.
     */
    void call(int entries) {
        call(fileNode, entries);
    }

    /** The same in the name of a regular file that the kernel knows. */
    void call(long node, int entries) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment message = arena.allocate(OutHeader.SIZE + Notify.RETRIEVE_SIZE, Long.BYTES);
            message.set(JAVA_INT, OutHeader.LEN, (int) message.byteSize());
            message.set(JAVA_INT, OutHeader.ERROR, Notify.RETRIEVE);
            message.set(JAVA_LONG, OutHeader.SIZE + Notify.RETRIEVE_NODE, node);
            for (int i = 0; i < entries; i++) {
                message.set(JAVA_LONG, OutHeader.SIZE + Notify.RETRIEVE_UNIQUE, calls.addAndGet(2));
                device.write(message.address(), message.byteSize());
            }
        }
    }

    /** Nothing is written to the device after this. All readers have gone. */
    @Override
    public void close() {
        closed = true;
        Thread own = thread;
        if (own != null) {
            LockSupport.unpark(own);
            Uninterruptibly.await(own::join);
        }
    }
}
