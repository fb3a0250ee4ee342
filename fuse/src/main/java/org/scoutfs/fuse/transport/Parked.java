package org.scoutfs.fuse.transport;

import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.WaitCause;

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

    public final long since;

    /** When the request was put aside for the first time: each part of a file may have a wait of its own. */
    public final long first;

    boolean aside;
    boolean over;
    public int errno;

    private final ParkedRequests home;
    private final Runnable cancel;
    private final Exchange exchange;

    /** Of one that came over the device; written before it is put aside. */
    private byte[] copy = new byte[0];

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
    }

    /** What requests of this opcode are put aside for. */
    public static WaitCause cause(int opcode) {
        return opcode == Opcode.SETLKW ? WaitCause.FILE_LOCK : WaitCause.ARCHIVE;
    }

    boolean waitsForLock() {
        return cause(view.opcode()) == WaitCause.FILE_LOCK;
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
            copy = exchange.request().copy();
        } else {
            ((RingEntry) exchange.port()).shrink();
        }
    }

    /** Where the request still is, if it is in a queue's entry. */
    Exchange exchange() {
        return exchange;
    }

    byte[] copy() {
        return copy;
    }
}
