package org.scoutfs.fuse.transport;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.libc.ProcessFiles;

/**
 * {@code read(2)} and {@code write(2)} on {@code /dev/fuse}.
 *
 * <p>The request is read to 80 bytes before a page boundary: the header and arguments of a WRITE are that long, so its
 * data begin on a page and go to a device as they are.
 */
public final class DeviceChannel implements Source, Port {
    static final int START = Wire.PAGE_BYTES - Wire.InHeader.SIZE - Wire.WriteIn.SIZE;

    private static final long TIMEOUT_NANOS = 1_000_000;

    private final FuseDevice device;
    private final @Nullable HostClock timeout;
    private final @Nullable RequestSlots slots;
    private final MemorySegment requestMemory;
    private final MemorySegment replyMemory;
    private final Request request;
    private final ReplyBuffer reply;
    private final Exchange exchange;

    /** @param index a number for the exchange */
    public DeviceChannel(FuseDevice device, ProcessFiles processes, int index, int maxWriteBytes) {
        this(device, processes, index, maxWriteBytes, null, null);
    }

    /**
     * @param slots null if the mount ends with this process
     * @param timeout for a mount whose other requests come elsewhere: what comes here can wait a millisecond. After a
     *     FORGET more are let come together, which then are one message, and the kernel need not wake this reader for
     *     each
     */
    DeviceChannel(
            FuseDevice device,
            ProcessFiles processes,
            int index,
            int maxWriteBytes,
            @Nullable RequestSlots slots,
            @Nullable HostClock timeout) {
        this.slots = slots;
        this.device = device;
        this.timeout = timeout;
        requestMemory = slots == null ? PageMemory.map(requestBytes(maxWriteBytes)) : slots.take();
        replyMemory = PageMemory.map(ReplyBuffer.memoryFor(maxWriteBytes));
        request = new Request(requestMemory, START);
        reply = new ReplyBuffer(replyMemory);
        exchange = new Exchange(index, this, processes);
    }

    static int requestBytes(int maxWriteBytes) {
        return maxWriteBytes + 3 * Wire.PAGE_BYTES;
    }

    @Override
    public Exchange exchange() {
        return exchange;
    }

    @Override
    public int open() {
        return 0;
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
    public long receive() {
        int inherited = slots == null ? 0 : slots.takeInherited(requestMemory);
        if (inherited > 0) {
            exchange.inherits(request.unique());
            return inherited;
        }
        if (timeout != null && exchange.inFlight().type().has(RequestKind.Trait.FORGETS)) {
            try {
                timeout.sleep(TIMEOUT_NANOS);
            } catch (InterruptedException ignored) {
                // The next wait is in the kernel, which does not care.
            }
        }
        return device.read(requestMemory.address() + START, requestMemory.byteSize() - START);
    }

    /** Puts a request that was put aside where one from the device would be. */
    void load(byte[] copy) {
        RequestSlots.put(requestMemory, copy);
    }

    @Override
    public int send(int error, int bodyLength) {
        int length = reply.header(request.unique(), error, bodyLength);
        exchange.inFlight().beginAnswer();
        long n = device.write(reply.address(), length);
        exchange.end();
        return n < 0 ? (int) n : 0;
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

    /** Replies do not wait. */
    @Override
    public void flush() {}

    /** It was copied. */
    @Override
    public void leave() {
        exchange.end();
    }

    @Override
    public boolean reportsEnd() {
        return true;
    }

    @Override
    public void close() {
        if (slots == null) {
            PageMemory.unmap(requestMemory);
        } else {
            slots.free(requestMemory);
        }
        PageMemory.unmap(replyMemory);
    }
}
