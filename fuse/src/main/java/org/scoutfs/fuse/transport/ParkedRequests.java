package org.scoutfs.fuse.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.Platform;

/**
 * Suspended requests: they wait for offline contents or a file lock, perhaps for days, and keep no thread. The reader
 * of such a request goes on with others. When the wait is over, a reader of the same kind ({@link ParkedSource})
 * executes the request again from its beginning, or answers with the error that ended the wait.
 *
 * <p>What comes over io_uring stays in its {@link RingEntry}, and its queue grows. What comes over the device is
 * copied. The limits below hold for both, and each is shared among users as a {@link WaitRoom}.
 *
 * <p>The kernel holds the folios of a READ that fills pages locked until it is answered; {@code PageDropper} leaves
 * them out. It may also count it among requests in the background ({@link BackgroundRoom}). A READ of more than one
 * page that fills pages is readahead and does not wait at all: told so by an error, which nobody sees, the kernel asks
 * again for the one page that is wanted.
 *
 * <p>The lock is held for a few assignments, and now and then to set the kernel's limits. Safe for all threads.
 */
public final class ParkedRequests {
    /** Requests that may be put aside. */
    public static final int MAX_REQUESTS = 32_768;

    /** Bytes of the writes among them that are longer than a page. */
    static final long MAX_BYTES = 1L << 30;

    /** Requests that cannot be put aside and wait on their readers. A quarter of the readers is left to the agent. */
    static final int MAX_THREADS = 768;

    /**
     * The kernel tells only of the first signal to a caller. It tells of none if it asks in the background, or over
     * io_uring of one that came before the request was read. And time passes. So a reader looks.
     */
    private static final long POLL_NANOS = 1_000_000_000;

    /** So many callers are looked at each time, in turn: each look reads files in {@code /proc}. */
    private static final int POLLED_CALLERS = 512;

    /** How long an error that ended a wait is kept for the questions that the kernel repeats at once, and how many. */
    private static final long FAILURE_NANOS = 5_000_000_000L;

    private static final int MAX_FAILURES = 1024;

    private static final System.Logger LOG = System.getLogger(ParkedRequests.class.getName());

    private final HostClock clock;
    private final CallerState callers;
    private final BackgroundRoom background;
    private final long longestNanos;
    private final Counter parkedCounter;
    private final Counter refused;
    private final Counter readahead;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The one whose caller is to be looked at next comes first. */
    @GuardedBy("lock")
    private final SequencedMap<Long, Parked> all = new LinkedHashMap<>();

    @GuardedBy("lock")
    private final ArrayDeque<Parked> ready = new ArrayDeque<>();

    @GuardedBy("lock")
    private final ArrayDeque<Failure> failures = new ArrayDeque<>();

    @GuardedBy("lock")
    private final WaitRoom requests = new WaitRoom(MAX_REQUESTS, "calls");

    @GuardedBy("lock")
    private final WaitRoom bytes = new WaitRoom(MAX_BYTES, "bytes of writes");

    @GuardedBy("lock")
    private final WaitRoom threads = new WaitRoom(MAX_THREADS, "writes through the page cache");

    @GuardedBy("lock")
    private long polledNanos;

    @GuardedBy("lock")
    private boolean closed;

    private final AtomicBoolean refusalLogged = new AtomicBoolean();
    private volatile int count;

    /** The wait of a page fill that ended with an error. */
    private record Failure(int pid, long node, long start, int errno, long atNanos) {}

    /**
     * @param maxBackground as agreed with the kernel
     * @param longestNanos after which a wait ends with EINTR, so that its caller asks again; 0: never
     */
    public ParkedRequests(
            HostClock clock, CallerState callers, int maxBackground, Counters counters, long longestNanos) {
        this.clock = clock;
        this.callers = callers;
        this.longestNanos = longestNanos;
        this.background = new BackgroundRoom(maxBackground);
        this.parkedCounter = counters.get("fuse_parked");
        this.refused = counters.get("fuse_parked_refused");
        this.readahead = counters.get("fuse_readahead_offline");
    }

    /**
     * A place for the request that the calling reader has in flight. From here on it is seen by {@link #all}.
     *
     * @param cancel ends its wait
     * @throws FsException EIO if there is no room for it; EAGAIN for readahead, which is no failure
     */
    public Parked begin(Exchange x, Runnable cancel) throws FsException {
        InFlight.View view = x.inFlight().view();
        boolean fill = view.kind() == InFlight.Kind.BUFFERED_READ;
        if (fill && view.end() - view.start() > Platform.pageBytes()) {
            readahead.increment();
            throw new FsException(Errno.EAGAIN);
        }
        keep(x);
        Parked parked = new Parked(this, x, view, fill, cancel, clock.nanoTime());
        lock.lock();
        try {
            if (closed) {
                throw new FsException(Errno.ECONNABORTED, "the mount has ended");
            }
            if (fill) {
                checkFailed(view);
            }
            // A request that has waited before does not lose its place to one that came while it was executed again.
            if (x.asideNanos() == 0) {
                refuseFor(requests.lack(parked.uid, 1));
                refuseFor(bytes.lack(parked.uid, parked.largeBytes()));
                refuseFor(fill ? background.lackForFill() : "");
            }
            if (all.isEmpty()) {
                polledNanos = clock.nanoTime();
            }
            all.put(view.unique(), parked);
            count(parked, 1);
            parkedCounter.increment();
        } finally {
            lock.unlock();
        }
        return parked;
    }

    /**
     * Of a page that was to be read ahead nobody hears the error, and a fault that has let go of its lock is done again
     * whatever came of it: the thread asks up to twice more, as if for the first time, and would wait for ever although
     * its wait was ended.
     */
    @GuardedBy("lock")
    private void checkFailed(InFlight.View view) throws FsException {
        forgetOldFailures();
        for (Failure failed : failures) {
            if (failed.pid == view.pid() && failed.node == view.node() && failed.start == view.start()) {
                throw new FsException(
                        Errno.of(failed.errno),
                        "node " + failed.node + ": the wait for offline data was ended with errno " + failed.errno);
            }
        }
    }

    @GuardedBy("lock")
    private void forgetOldFailures() {
        long now = clock.nanoTime();
        while (!failures.isEmpty() && now - failures.peek().atNanos > FAILURE_NANOS) {
            failures.remove();
        }
    }

    /**
     * The request that the calling reader has in flight cannot be put aside, and is about to wait on that reader. It
     * counts until {@link #executed}.
     *
     * @throws FsException EIO if there is no room for it
     */
    public void beginOnReader(Exchange x) throws FsException {
        if (x.keepsReader) {
            return;
        }
        keep(x);
        lock.lock();
        try {
            refuseFor(threads.lack(x.request().uid(), 1));
            threads.take(x.request().uid(), 1);
            x.keepsReader = true;
        } finally {
            lock.unlock();
        }
    }

    /** The reader of this request has executed it, with whatever result. */
    public void executed(Exchange x) {
        if (!x.keepsReader) {
            return;
        }
        x.keepsReader = false;
        lock.lock();
        try {
            threads.take(x.request().uid(), -1);
        } finally {
            lock.unlock();
        }
    }

    private void keep(Exchange x) throws FsException {
        try {
            x.port().keep();
        } catch (FsException e) {
            refuseFor(Reason.of(e));
        }
    }

    /** @param lack why a request cannot wait; empty if it can */
    private void refuseFor(String lack) throws FsException {
        if (lack.isEmpty()) {
            return;
        }
        refused.increment();
        String reason = "a call cannot wait for offline data, space or a file lock: " + lack;
        if (!refusalLogged.getAndSet(true)) {
            LOG.log(System.Logger.Level.WARNING, "{0}; run fewer jobs at a time, or stage their files first", reason);
        }
        // Libraries take EAGAIN for "no bytes yet", and then for the end of the file.
        throw new FsException(Errno.EIO, reason);
    }

    @GuardedBy("lock")
    private void count(Parked parked, int by) {
        requests.take(parked.uid, by);
        bytes.take(parked.uid, by * (long) parked.largeBytes());
        if (parked.isTransfer()) {
            background.count(parked.fill, by);
        }
        count = all.size();
    }

    /** Nobody has the current request any more: it may be taken up as soon as its wait is over. */
    public void putAside(Parked parked) {
        lock.lock();
        try {
            parked.aside = true;
            if (closed) {
                parked.dropCopy();
            }
            if (parked.over) {
                ready.add(parked);
            }
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    void over(Parked parked, int errno) {
        lock.lock();
        try {
            parked.over = true;
            // The kernel turns the EINTR of a lock into a restart, which without a signal reaches the program as 512.
            boolean timedOut = errno == Errno.EINTR.number() && parked.waitsForLock() && isLate(parked);
            parked.errno = timedOut ? Errno.ENOLCK.number() : errno;
            if (parked.aside) {
                ready.add(parked);
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a request whose wait is over; null after {@link #close}. */
    @Nullable
    Parked take() {
        while (true) {
            List<Parked> toPoll;
            lock.lock();
            try {
                while (ready.isEmpty() && !closed && nanosToPoll() > 0) {
                    clock.awaitNanos(lock, changed, nanosToPoll());
                }
                if (closed) {
                    return null;
                }
                if (nanosToPoll() > 0) {
                    return ready.remove();
                }
                polledNanos = clock.nanoTime();
                toPoll = nextToPoll();
            } catch (InterruptedException e) {
                // nobody interrupts these threads on purpose
                continue;
            } finally {
                lock.unlock();
            }
            for (Parked waiting : toPoll) {
                if (isLate(waiting) || isGivenUp(waiting)) {
                    waiting.cancel();
                }
            }
        }
    }

    /** Returns the waits whose turn it is, and all that are late. */
    @GuardedBy("lock")
    private List<Parked> nextToPoll() {
        List<Parked> next = new ArrayList<>();
        for (Parked waiting : all.values()) {
            if (!waiting.over && (next.size() < POLLED_CALLERS || isLate(waiting))) {
                next.add(waiting);
            }
        }
        for (Parked waiting : next) {
            all.putLast(waiting.view.unique(), waiting);
        }
        return next;
    }

    private boolean isGivenUp(Parked waiting) {
        int pid = waiting.view.pid();
        if (waiting.waitsForLock()) {
            return callers.hasSignal(pid);
        }
        return (waiting.fill && callers.isGone(pid)) || callers.sleepsWithEndingSignal(pid);
    }

    @GuardedBy("lock")
    private long nanosToPoll() {
        return all.isEmpty() ? Long.MAX_VALUE / 2 : polledNanos + POLL_NANOS - clock.nanoTime();
    }

    private boolean isLate(Parked waiting) {
        return longestNanos > 0 && clock.nanoTime() - waiting.first >= longestNanos;
    }

    /** A request that was taken is in the hand of a reader, who shows it. */
    public void begun(Parked parked) {
        lock.lock();
        try {
            all.remove(parked.view.unique());
            count(parked, -1);
            if (parked.fill && parked.errno != 0 && parked.errno != Errno.EINTR.number()) {
                forgetOldFailures();
                if (failures.size() < MAX_FAILURES) {
                    InFlight.View view = parked.view;
                    failures.add(new Failure(view.pid(), view.node(), view.start(), parked.errno, clock.nanoTime()));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Its caller got a signal, which ends the wait unless the caller is to go on. @return false if it is not here */
    boolean interrupt(long unique) {
        if (count == 0) {
            return false;
        }
        Parked parked;
        lock.lock();
        try {
            parked = all.get(unique);
            if (parked == null || parked.over) {
                return false;
            }
        } finally {
            lock.unlock();
        }
        if (Interrupts.endsWait(parked.view, callers)) {
            parked.cancel();
        }
        return true;
    }

    public BackgroundRoom background() {
        return background;
    }

    /** How many there are. */
    public int count() {
        return count;
    }

    /** Copies of all that are here. */
    public List<Parked> all() {
        if (count == 0) {
            return List.of();
        }
        lock.lock();
        try {
            return new ArrayList<>(all.values());
        } finally {
            lock.unlock();
        }
    }

    /** Nobody can be answered any more: all waits end, and nothing is taken up. */
    public void close() {
        List<Parked> waiting;
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
            waiting = List.copyOf(all.values());
            // One that is over and not ready any more is in the hands of a reader.
            waiting.stream().filter(parked -> parked.aside && !parked.over).forEach(Parked::dropCopy);
            ready.forEach(Parked::dropCopy);
        } finally {
            lock.unlock();
        }
        waiting.forEach(Parked::cancel);
    }
}
