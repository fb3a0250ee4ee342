package org.scoutfs.fuse.transport;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.libc.ProcessFiles;

/** A connection that a test plays the kernel of: one request at a time, and what was answered. */
public final class MemorySource implements Source, Port {
    private final MemorySegment memory;
    private final Request request;
    private final ReplyBuffer reply;
    private final Exchange exchange;
    private int lengthBytes;
    private int answers;
    private int error;
    private int bodyLength;

    public MemorySource(int maxBytes) {
        memory = Arena.ofAuto().allocate(maxBytes, Wire.PAGE_BYTES);
        request = new Request(memory, 0);
        reply = new ReplyBuffer(Arena.ofAuto().allocate(ReplyBuffer.memoryFor(maxBytes), Wire.PAGE_BYTES));
        exchange = new Exchange(0, this, ProcessFiles.PROC);
    }

    /** What the next {@link #receive} brings. */
    public void put(byte[] bytes) {
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, 0, bytes.length);
        lengthBytes = bytes.length;
        answers = 0;
        error = 0;
        bodyLength = 0;
    }

    /** How often the last request was answered. */
    public int answers() {
        return answers;
    }

    /** 0 or a negated errno, as the last answer had it. */
    public int error() {
        return error;
    }

    /** The last answer's, without the header. */
    public byte[] body() {
        return reply.body().asSlice(0, bodyLength).toArray(ValueLayout.JAVA_BYTE);
    }

    @Override
    public int open() {
        return 0;
    }

    @Override
    public long receive() {
        return lengthBytes;
    }

    @Override
    public Exchange exchange() {
        return exchange;
    }

    @Override
    public void leave() {}

    @Override
    public void flush() {}

    @Override
    public boolean reportsEnd() {
        return true;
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
    public int send(int newError, int newBodyLength) {
        exchange.end();
        answers++;
        error = newError;
        bodyLength = newBodyLength;
        return 0;
    }

    @Override
    public boolean answersAlways() {
        return false;
    }

    @Override
    public int queue() {
        return -1;
    }

    @Override
    public boolean delivered() {
        return true;
    }

    @Override
    public void close() {}
}
