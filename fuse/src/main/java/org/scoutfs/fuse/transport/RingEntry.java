package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.OutHeader;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.libc.ProcessFiles;

/**
 * One entry of a {@link RingQueue}: the memory of one request and its reply.
 *
 * <pre>
 * page 0    in and out header @0, fixed arguments @128, {flags u64, commit id u64, payload bytes u32} @256
 * page 1    at its end, the header and the fixed arguments again: with what follows, the request in one piece, as the device gives it
 * page 2 -  names and data of the request, then the body of the reply
 * </pre>
 */
public final class RingEntry implements Port {
    private static final int ARGUMENTS = 128;
    private static final int MAX_ARGUMENTS = 128;
    static final int COMMIT_ID = 264;
    static final int PAYLOAD_BYTES = 272;
    private static final int HEADER_AREA = 288;
    static final int PAYLOAD = 2 * Wire.PAGE_BYTES;

    private final RingQueue queue;
    private final int index;
    private final MemorySegment memory;
    private final Request request;
    private final ReplyBuffer reply;
    private final Exchange exchange;

    /** Null if the mount ends with this process. */
    final @Nullable RingEntryRecord progress;

    /** Of the last request that was answered. */
    private volatile long answeredId;

    /** Of the command that carries the last reply. */
    private volatile int command;

    /** The current request may wait for days. Written by the thread that has the entry. */
    private volatile boolean kept;

    RingEntry(RingQueue queue, int index, MemorySegment memory, boolean noted) {
        this.progress = noted ? new RingEntryRecord(memory) : null;
        this.queue = queue;
        this.index = index;
        this.memory = memory;
        request = new Request(memory, PAYLOAD);
        reply = new ReplyBuffer(memory.asSlice(Wire.PAGE_BYTES));
        exchange = new Exchange(index, this, ProcessFiles.PROC);
    }

    public static long memoryFor(int maxWriteBytes) {
        return PAYLOAD + RingQueue.payloadBytes(maxWriteBytes);
    }

    int index() {
        return index;
    }

    Exchange exchange() {
        return exchange;
    }

    /** An exchange that never has a request. */
    Exchange unused() {
        return new Exchange(index, this, ProcessFiles.PROC);
    }

    /** Two iovecs: where the headers and where the payload are. */
    void describe(MemorySegment vectors) {
        vectors.set(JAVA_LONG, 0, memory.address());
        vectors.set(JAVA_LONG, 8, HEADER_AREA);
        vectors.set(JAVA_LONG, 16, memory.address() + PAYLOAD);
        vectors.set(JAVA_LONG, 24, memory.byteSize() - PAYLOAD);
    }

    /** Puts the request together that the kernel has put here. @return its length */
    int received() {
        if (progress != null) {
            progress.taken();
        }
        int length = memory.get(JAVA_INT, InHeader.LEN);
        int fixed = length - InHeader.SIZE - payloadBytes();
        if (fixed < 0 || fixed > MAX_ARGUMENTS) {
            // Cannot be put together; not of the length that its header says.
            fixed = 0;
            length = InHeader.SIZE;
        }
        int start = PAYLOAD - fixed - InHeader.SIZE;
        MemorySegment.copy(memory, 0, memory, start, InHeader.SIZE);
        MemorySegment.copy(memory, ARGUMENTS, memory, start + InHeader.SIZE, fixed);
        request.startsAt(start);
        return length;
    }

    /** Returns the length of the names and data of the request, until it is answered. */
    int payloadBytes() {
        return memory.get(JAVA_INT, PAYLOAD_BYTES);
    }

    @Override
    public void keep() throws FsException {
        queue.keep(this);
    }

    /** Returns the earlier value. */
    boolean setKept(boolean now) {
        boolean before = kept;
        if (before != now) {
            kept = now;
        }
        return before;
    }

    /** Gives back what earlier requests have touched: this one may wait for days. */
    void shrink() {
        queue.memory().shrink(this);
    }

    /** Of the request that was received, before anything of it is checked. */
    int fixedArgument(int offset) {
        return memory.get(JAVA_INT, ARGUMENTS + (long) offset);
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public ReplyBuffer reply() {
        return reply;
    }

    @Override
    public int send(int error, int bodyLength) {
        // A READ that fails may have filled its room all the same.
        boolean failedRead = error != 0 && request.opcode() == Opcode.READ;
        int room = (int) reply.body().byteSize();
        queue.memory().touched(this, failedRead ? Math.min(fixedArgument(ReadIn.BYTES), room) : bodyLength);
        memory.set(JAVA_INT, OutHeader.LEN, OutHeader.SIZE + bodyLength);
        memory.set(JAVA_INT, OutHeader.ERROR, error);
        memory.set(JAVA_LONG, OutHeader.UNIQUE, request.unique());
        memory.set(JAVA_INT, PAYLOAD_BYTES, bodyLength);
        if (progress != null) {
            progress.answered(commitId());
        }
        queue.commit(this, commitId(), !exchange.inFlight().type().has(RequestKind.Trait.UNAWAITED));
        return 0;
    }

    /**
     * The reply is about to go with the command of this number. As soon as that is handed over any reader may submit
     * it, the kernel may put the next request here, and somebody else may begin with that: so this request ends before.
     */
    void commits(int number) {
        command = number;
        answeredId = commitId();
        exchange.end();
    }

    @Override
    public int queue() {
        return queue.processor();
    }

    /** What the kernel knows the request in this entry by. */
    long commitId() {
        return memory.get(JAVA_LONG, COMMIT_ID);
    }

    /** Notes it if the kernel has the last reply. The monitor of the ring is held. @return whether it has */
    boolean noteDelivery() {
        boolean delivered = delivered();
        if (delivered && progress != null) {
            progress.delivered(answeredId);
        }
        return delivered;
    }

    /** What was sent is with the kernel on return. */
    void flush() {
        queue.flush();
    }

    @Override
    public boolean answersAlways() {
        return true;
    }

    @Override
    public boolean delivered() {
        return queue.isSubmitted(command);
    }
}
