package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.WaitCause;
import org.scoutfs.libc.PageMemory;

/** One request that waits in {@link ParkedRequests}, under whose lock its state changes. */
public final class Parked implements CallerThread.Place {
    /** What it is, for page invalidation and for people. */
    public final InFlight.View view;

    /** It fills a page of the kernel's cache. */
    public final boolean fill;

    /** The io_uring queue whose entry it keeps; -1: it came over the device and is copied. */
    final int queue;

    /** Its length. */
    final int bytes;

    /** Whose room it takes. */
    final int uid;

    public final long since;

    /** When the request was put aside for the first time: each part of a file may have a wait of its own. */
    public final long first;

    boolean aside;
    boolean over;
    public int errno;

    private final ParkedRequests home;
    private final Runnable cancel;
    private final Exchange exchange;

    /** Of one that came over the device, outside of the heap; written before it is put aside. */
    private MemorySegment copy = MemorySegment.NULL;

    Parked(ParkedRequests home, Exchange exchange, InFlight.View view, boolean fill, Runnable cancel, long since) {
        this.home = home;
        this.exchange = exchange;
        this.view = view;
        this.fill = fill;
        this.cancel = cancel;
        this.since = since;
        this.first = since - exchange.asideNanos();
        this.queue = exchange.port().queue();
        this.bytes = exchange.request().totalBytes();
        this.uid = exchange.request().uid();
    }

    /** What requests of this opcode are put aside for. */
    public static WaitCause cause(int opcode) {
        return opcode == Opcode.SETLKW ? WaitCause.FILE_LOCK : WaitCause.ARCHIVE;
    }

    boolean waitsForLock() {
        return cause(view.opcode()) == WaitCause.FILE_LOCK;
    }

    /** Whether the kernel may have sent it in the background. */
    boolean isTransfer() {
        return fill || view.opcode() == Opcode.READ || view.opcode() == Opcode.WRITE;
    }

    /** Returns its length if it is a large write, else 0. */
    int largeBytes() {
        return bytes > Wire.PAGE_BYTES ? bytes : 0;
    }

    @Override
    public void resume(int newErrno) {
        home.over(this, newErrno);
    }

    /** Ends the wait, unless it has ended. */
    void cancel() {
        cancel.run();
    }

    /** The reader that had the request gives it up: it is safe from what that reader does next. */
    public void leaveReader() {
        if (queue < 0) {
            copy = PageMemory.map(bytes)
                    .copyFrom(MemorySegment.ofArray(exchange.request().copy()));
        } else {
            ((RingEntry) exchange.port()).shrink();
        }
    }

    /** Where the request still is, if it is in a queue's entry. */
    Exchange exchange() {
        return exchange;
    }

    /** Returns the request that came over the device, once. */
    byte[] takeCopy() {
        byte[] request = copy.toArray(JAVA_BYTE);
        dropCopy();
        return request;
    }

    void dropCopy() {
        if (copy.byteSize() != 0) {
            PageMemory.unmap(copy);
            copy = MemorySegment.NULL;
        }
    }
}
