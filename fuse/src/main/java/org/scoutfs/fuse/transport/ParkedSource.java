package org.scoutfs.fuse.transport;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;

/** Requests whose wait for offline data is over, as one of the readers that take them up sees them. */
final class ParkedSource implements Source {
    private static final int ENODEV = -Errno.ENODEV.number();

    private final ParkedRequests parked;
    private final DeviceChannel own;
    private final @Nullable RingAnchor anchor;
    private volatile Exchange exchange;
    private @Nullable RingEntry entry;

    /**
     * @param own where requests that came over the device are executed
     * @param anchor null if entries of io_uring need not outlive this process
     */
    ParkedSource(ParkedRequests parked, DeviceChannel own, @Nullable RingAnchor anchor) {
        this.anchor = anchor;
        this.parked = parked;
        this.own = own;
        this.exchange = own.exchange();
    }

    @Override
    public int open() {
        return anchor == null ? 0 : anchor.hold();
    }

    @Override
    public long receive() {
        flush();
        Parked next = parked.take();
        if (next == null) {
            return ENODEV;
        }
        if (next.queue < 0) {
            exchange = own.exchange();
            own.load(next.takeCopy());
        } else {
            exchange = next.exchange();
            entry = (RingEntry) exchange.port();
        }
        exchange.resumes(next);
        return next.bytes;
    }

    @Override
    public Exchange exchange() {
        return exchange;
    }

    @Override
    public void flush() {
        RingEntry answered = entry;
        if (answered != null) {
            entry = null;
            answered.flush();
        }
        exchange = own.exchange();
    }

    @Override
    public void leave() {
        if (entry == null) {
            // it was copied
            own.exchange().end();
        }
        entry = null;
        exchange = own.exchange();
    }

    /** The readers of the device do. */
    @Override
    public boolean reportsEnd() {
        return false;
    }

    @Override
    public void close() {
        own.close();
    }
}
