package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.libc.ProcessFiles;

/**
 * FUSE over io_uring (spec/fuse/transport.md#fuse-over-io_uring): the queue of one processor. The kernel puts a request
 * into an entry of the queue of the processor on which its caller runs. The readers of a queue are bound to that
 * processor, so the caller's time slice becomes theirs and no other processor has to be woken.
 *
 * <p>One reader at a time awaits requests; when it is about to wait for something else its pool has another one go on.
 * So nobody holds a request that somebody else has to serve. Whoever answers a request offers its entry for the next
 * one; the two are one command, and it goes to the kernel with the call that waits for the next request.
 *
 * <p>Requests that wait keep their entries, and when all entries of a queue are taken, all callers on that processor
 * wait. So a queue grows by a bank of entries whenever requests that may wait for days leave too few ({@link #keep}).
 *
 * <p>An entry belongs to the thread that offered it last, and a request for it is put there by that thread, woken from
 * whatever it waits for. A thread that has offered entries must not end before the mount.
 */
public final class RingQueue implements AutoCloseable {
    /** The entries of one bank, with which a queue begins and by which it grows. */
    public static final int ENTRIES = 512;

    /** So many entries are left for requests that do not wait for long. */
    private static final int SPARE_ENTRIES = ENTRIES / 4;

    private static final int URING_CMD = 46;
    private static final int REGISTER = 1;
    private static final int COMMIT_AND_FETCH = 2;

    private static final int SQE_FD = 4;
    private static final int SQE_COMMAND = 8;
    private static final int SQE_ADDR = 16;
    private static final int SQE_LEN = 24;
    private static final int SQE_USER_DATA = 32;
    private static final int SQE_FLAGS = 48;
    private static final int SQE_COMMIT_ID = 56;
    private static final int SQE_QUEUE = 64;
    private static final int IOVECS_BYTES = 32;

    private final int fd;
    private final int processor;
    private final List<RingEntry> entries = new CopyOnWriteArrayList<>();
    private final Courtesy.@Nullable Turn turn;
    private final @Nullable RingAnchor anchor;
    private final QueueMemory memory;

    /** Entries whose reply is not noted as delivered yet, the oldest first; under the monitor of the ring. */
    private final ArrayDeque<RingEntry> answered = new ArrayDeque<>();

    /** Entries with a request that came before the first reader was ready. */
    private final Queue<RingEntry> early = new ConcurrentLinkedQueue<>();

    /** How many entries hold a request that may wait for days. */
    private final AtomicInteger kept = new AtomicInteger();

    /** Made by the first reader, before any other is started. */
    private volatile @Nullable IoUring ring;

    /**
     * @param turn of its readers, null where there is no courtesy
     * @param anchor null if the mount ends with this process
     */
    RingQueue(int fd, QueueMemory memory, Courtesy.@Nullable Turn turn, @Nullable RingAnchor anchor) {
        this.anchor = anchor;
        this.fd = fd;
        this.processor = memory.processor();
        this.memory = memory;
        this.turn = turn;
        addEntries();
    }

    /** Makes the entries for which there is new memory, and returns them. */
    private List<RingEntry> addEntries() {
        List<RingEntry> added = new ArrayList<>();
        for (int i = entries.size(); i < memory.size(); i++) {
            added.add(new RingEntry(this, i, memory.entry(i), anchor != null));
        }
        entries.addAll(added);
        return added;
    }

    /** Binds the calling thread and offers all entries if nobody has. @return 0 or a negated errno */
    int open() {
        // A processor that may be plugged in some time cannot be bound to yet; its queue has to be served all the same.
        TransportCalls.bindToProcessor(processor);
        int held = anchor == null ? 0 : anchor.hold();
        if (ring != null || held < 0) {
            return held;
        }
        IoUring made;
        try {
            made = IoUring.make(ENTRIES);
        } catch (IoUring.RingFailure e) {
            return e.negatedErrno();
        }
        ring = made;
        List<RingEntry> unused = new ArrayList<>();
        int inherited = inherit(made, unused);
        if (inherited < 0) {
            return inherited;
        }
        keepOnlyInherited(unused);
        int result = register(unused);
        // An error is there at once; a request would be there with result 0 and is left for later.
        return result == 0 && made.isCompleted() ? Math.min(made.result(), 0) : result;
    }

    /** Offers entries that the kernel does not know. @return 0 or a negated errno */
    private int register(List<RingEntry> unknown) {
        IoUring made = opened();
        // The kernel reads the vectors when it takes the command.
        try (Arena arena = Arena.ofConfined()) {
            synchronized (made) {
                for (RingEntry entry : unknown) {
                    MemorySegment vectors = arena.allocate(IOVECS_BYTES, Long.BYTES);
                    entry.describe(vectors);
                    MemorySegment sqe = made.entry();
                    fill(sqe, REGISTER, entry);
                    sqe.set(JAVA_LONG, SQE_ADDR, vectors.address());
                    sqe.set(JAVA_INT, SQE_LEN, 2);
                    made.prepare(true);
                    memory.offered(entry.index());
                }
                return made.submit();
            }
        }
    }

    /**
     * The request in this entry may wait for days. A reader of this queue is the first to say so.
     *
     * <p>Requests that came while no entry was idle are queued in the kernel, which gives one out only in exchange for
     * a reply, and none to a new entry. A request that waits gives no reply. So an idle entry is called in its place,
     * and the reply to that call fetches the next request.
     *
     * @throws FsException EIO if the queue has to grow and cannot
     */
    void keep(RingEntry entry) throws FsException {
        if (entry.setKept(true)) {
            return;
        }
        growFor(kept.incrementAndGet());
        if (entries.size() > ENTRIES) {
            memory.call(entry.request().nodeId());
        }
    }

    private synchronized void growFor(int keptEntries) throws FsException {
        if (entries.size() - keptEntries >= SPARE_ENTRIES) {
            return;
        }
        String failure = "the queue of processor " + processor + " cannot grow beyond " + entries.size() + " entries: ";
        try {
            memory.addBank();
        } catch (OutOfMemoryError e) {
            throw new FsException(Errno.EIO, failure + e.getMessage(), e);
        }
        int result = register(addEntries());
        if (result < 0) {
            throw new IllegalStateException(failure + Errno.of(-result).text());
        }
    }

    /**
     * Takes up the requests and the replies that a predecessor has left in the entries.
     *
     * @param unused gets the entries that the kernel does not know
     * @return 0 or a negated errno
     */
    private int inherit(IoUring made, List<RingEntry> unused) {
        for (RingEntry entry : entries) {
            switch (entry.progress == null ? RingEntryRecord.Left.NOTHING : entry.progress.inherit()) {
                case NOTHING -> unused.add(entry);
                case REQUEST -> {
                    entry.exchange().inherits(entry.commitId());
                    early.add(entry);
                }
                case REPLY -> commit(entry, entry.commitId(), true);
            }
        }
        int result = made.submit();
        for (; result == 0 && made.isCompleted(); made.take()) {
            RingEntry entry = entries.get((int) made.userData());
            if (made.result() == -Errno.ENOENT.number()) {
                // The kernel had that reply.
                unused.add(entry);
            } else {
                result = Math.min(made.result(), 0);
                early.add(entry);
            }
        }
        return result;
    }

    /** Gives back what a predecessor has used of these entries, and the pages that {@link #inherit} has looked at. */
    private void keepOnlyInherited(List<RingEntry> unused) {
        BitSet free = new BitSet();
        unused.forEach(entry -> free.set(entry.index()));
        for (int from = 0; from <= entries.size(); ) {
            int inherited = free.nextClearBit(from);
            memory.discard(from, inherited);
            if (inherited < entries.size()) {
                memory.touchedAll(inherited);
            }
            from = inherited + 1;
        }
    }

    private void fill(MemorySegment sqe, int command, RingEntry entry) {
        sqe.fill((byte) 0);
        sqe.set(JAVA_BYTE, 0, (byte) URING_CMD);
        sqe.set(JAVA_INT, SQE_FD, fd);
        sqe.set(JAVA_INT, SQE_COMMAND, command);
        sqe.set(JAVA_LONG, SQE_USER_DATA, entry.index());
        sqe.set(JAVA_LONG, SQE_FLAGS, 0);
        sqe.set(JAVA_SHORT, SQE_QUEUE, (short) processor);
    }

    /**
     * Answers the request of an entry and offers it; {@link RingEntry#commits} hears the number of the command, for
     * {@link #isSubmitted}.
     *
     * @param waited for by a caller; else the answer may go with the next one
     */
    void commit(RingEntry entry, long commitId, boolean waited) {
        IoUring made = opened();
        if (entry.setKept(false)) {
            kept.decrementAndGet();
        }
        synchronized (made) {
            if (anchor != null) {
                while (!answered.isEmpty() && answered.getFirst().noteDelivery()) {
                    answered.removeFirst();
                }
                answered.addLast(entry);
            }
            MemorySegment sqe = made.entry();
            fill(sqe, COMMIT_AND_FETCH, entry);
            sqe.set(JAVA_LONG, SQE_COMMIT_ID, commitId);
            entry.commits(made.next());
            made.prepare(waited);
            memory.offered(entry.index());
        }
    }

    boolean isSubmitted(int number) {
        return opened().isSubmitted(number);
    }

    /** Everything that was committed is with the kernel on return. */
    void flush() {
        opened().flush();
    }

    /** Waits for a request; {@code tid} is the calling thread. @return its entry's index, or a negated errno */
    int await(int tid) {
        IoUring made = opened();
        if (turn != null) {
            turn.awaits(tid);
        }
        RingEntry waiting = early.poll();
        if (waiting != null) {
            made.submit();
            return waiting.index();
        }
        int result = made.await();
        if (result == 0) {
            result = made.result();
            int index = (int) made.userData();
            made.take();
            if (result == 0) {
                return index;
            }
        }
        return result < 0 ? result : -Errno.EIO.number();
    }

    int processor() {
        return processor;
    }

    QueueMemory memory() {
        return memory;
    }

    RingEntry entry(int index) {
        return entries.get(index);
    }

    /** After all readers have gone. */
    @Override
    public void close() {
        IoUring made = ring;
        if (made != null) {
            made.close();
        }
    }

    private IoUring opened() {
        IoUring made = ring;
        if (made == null) {
            throw new IllegalStateException("the queue of processor " + processor + " is not open");
        }
        return made;
    }

    /** What one reader sees of the queue. */
    static final class End implements Source {
        private final RingQueue queue;
        private final Exchange nothing;
        private volatile Exchange exchange;
        private int tid;

        End(RingQueue queue) {
            this.queue = queue;
            this.nothing = queue.entry(0).unused();
            this.exchange = nothing;
        }

        @Override
        public int open() {
            tid = ProcessFiles.PROC.ownThread();
            return queue.open();
        }

        @Override
        public long receive() {
            int index = queue.await(tid);
            if (index < 0) {
                return index;
            }
            RingEntry entry = queue.entry(index);
            exchange = entry.exchange();
            int length = entry.received();
            queue.memory.received(entry);
            return length;
        }

        @Override
        public Exchange exchange() {
            return exchange;
        }

        @Override
        public void flush() {
            queue.flush();
            exchange = nothing;
        }

        @Override
        public void leave() {
            exchange = nothing;
        }

        @Override
        public void blocks() {
            // An answer that no caller waits for: a revocation may wait for it, and this thread for that. Failures are
            // the next receive's to tell.
            queue.opened().submit();
            if (queue.turn != null) {
                queue.turn.leaves(tid);
            }
        }

        /** A reader of the device is there as well. */
        @Override
        public boolean reportsEnd() {
            return false;
        }

        @Override
        public void close() {}
    }

    /** Largest body of a request or a reply. */
    static long payloadBytes(int maxWriteBytes) {
        // Not less than the kernel takes.
        return Math.max(maxWriteBytes, 2 * Wire.PAGE_BYTES);
    }
}
