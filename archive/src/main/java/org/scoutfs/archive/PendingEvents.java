package org.scoutfs.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** The events of one process that no store has yet. {@code Journal} adds and writes them. Thread-safe. */
public final class PendingEvents {
    /** Is held while events get their paths or are written. It guards {@link #named}. */
    public final ReentrantLock writing = new ReentrantLock();

    /** The events whose files are yet to be looked up. */
    public final BlockingQueue<Event> fresh = new LinkedBlockingQueue<>(200_000);

    /** The lines of the others. */
    public final List<String> named = new ArrayList<>();

    /** The number of events that did not fit, and that no event reports yet. */
    public final AtomicLong lost = new AtomicLong();

    public final AtomicLong serial = new AtomicLong();

    /** Why no store took the last events; empty if one did. */
    public volatile String failure = "";

    /** The user for whom a command runs, and who so causes all its events. */
    public volatile long user = Event.NOBODY;

    /** Returns whether nothing is to be written. While another thread writes, that is not known, and it says no. */
    public boolean isEmpty() {
        if (!writing.tryLock()) {
            return false;
        }
        try {
            return fresh.isEmpty() && named.isEmpty();
        } finally {
            writing.unlock();
        }
    }
}
