package org.scoutfs.fuse.notify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.ReaderList;
import org.scoutfs.host.HostClock;

/**
 * Waits for the requests that the kernel has queued so far (rule P4b of spec/fuse/coherence.md#dropping-pages). The
 * kernel's queue keeps its order. So a <i>marker</i> is put behind them: the NOTIFY_REPLY to a RETRIEVE of no bytes.
 *
 * <p>A reader can lose its processor with a request that no other thread knows of yet, and looks like one that sleeps
 * in read(2). So markers follow until each reader has gone on. Safe for all threads.
 */
public final class RequestBarrier {
    /** Numbers of markers begin here, far from those of the kernel's own requests. */
    private static final long FIRST = 1L << 62;

    /** All readers may be waiting, or the queue may stay full: the cluster does not wait for longer. */
    private static final long TIMEOUT_NANOS = 2_000_000_000;

    /** Without a marker: requests get to a reader within this time, unless the host is overloaded. */
    private static final long QUIET_NANOS = 2_000_000;

    private static final long LONGEST_PAUSE_NANOS = 10_000_000;

    /** Requests that the kernel may send in the background. */
    private static final List<Integer> BACKGROUND =
            List.of(Opcode.READ, Opcode.WRITE, Opcode.RELEASE, Opcode.RELEASEDIR);

    private static final System.Logger LOG = System.getLogger(RequestBarrier.class.getName());

    private enum Result {
        PASSED,
        /** The kernel has none of the files, and so no requests of them. */
        NO_FILES,
        NO_MARKER,
        TOO_LATE
    }

    private final Terms terms;
    private final Notifier notifier;
    private final ReaderList readers;
    private final ParkedRequests parked;
    private final HostClock clock;
    private final List<Counter> background;
    private final Counter givenUp;
    private final AtomicLong sent = new AtomicLong(FIRST);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrival = lock.newCondition();

    @GuardedBy("lock")
    private long arrived = FIRST;

    public RequestBarrier(
            Terms terms,
            Notifier notifier,
            ReaderList readers,
            ParkedRequests parked,
            HostClock clock,
            Counters counters) {
        this.terms = terms;
        this.notifier = notifier;
        this.readers = readers;
        this.parked = parked;
        this.clock = clock;
        this.background = BACKGROUND.stream()
                .map(opcode -> counters.get("fuse_op_" + Opcode.name(opcode)))
                .toList();
        this.givenUp = counters.get("fuse_barriers_given_up");
    }

    /**
     * Returns when each request that the kernel has queued so far is answered, or has begun to wait.
     *
     * @param inos regular files, for whose requests this is done: the kernel sends a marker only for one that it has
     * @param arrivals counts those requests. Where no marker can be had, they are waited for until none has come for a
     *     moment
     */
    public void await(long[] inos, LongSupplier arrivals) {
        long deadline = clock.nanoTime() + TIMEOUT_NANOS;
        // With io_uring each processor has a queue of its own.
        Result result = terms.has(InitFlag.OVER_IO_URING) ? Result.NO_MARKER : passAll(inos, deadline);
        if (result == Result.NO_MARKER) {
            long before;
            do {
                before = arrivals.getAsLong();
                pause(QUIET_NANOS);
            } while (arrivals.getAsLong() != before && !notifier.isClosed());
        } else if (result == Result.TOO_LATE && !notifier.isClosed()) {
            givenUp.increment();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "requests of the kernel were not read for {0} s; stores into a mapping of inode {1} may reach other"
                            + " mounts late",
                    TIMEOUT_NANOS / 1_000_000_000,
                    Long.toUnsignedString(inos[0]));
        }
    }

    private Result passAll(long[] inos, long deadline) {
        while (true) {
            // With so many requests in the background the kernel holds further ones back, and the marker passes them.
            long before = backgroundBegun() - backgroundInFlight();
            Result result = pass(inos, deadline);
            int limit = terms.maxBackground() + parked.background().raisedBy();
            if (result != Result.PASSED || backgroundBegun() - before < limit) {
                return result;
            }
        }
    }

    private Result pass(long[] inos, long deadline) {
        long start = clock.nanoTime();
        Result result = mark(inos, deadline);
        record Turn(Reader reader, long number) {
            boolean isOver() {
                return number == 0 || reader.isCurrent() || reader.turn() != number;
            }
        }
        List<Turn> turns = readers.all().stream()
                .map(reader -> new Turn(reader, reader.turn()))
                .toList();
        for (int markers = 0; result == Result.PASSED && !turns.stream().allMatch(Turn::isOver); markers++) {
            if (markers > turns.size()) {
                pause(Math.min((clock.nanoTime() - start) / 8, LONGEST_PAUSE_NANOS));
            }
            result = mark(inos, deadline);
        }
        return result;
    }

    /** Sends a marker and waits for it. One with a higher number was sent later, and does as well. */
    private Result mark(long[] inos, long deadline) {
        long number = sent.incrementAndGet();
        int[] error = {0};
        boolean notified = notifier.submit(1, (sender, i) -> error[0] = sender.retrieveNothing(inos, number))
                .await(clock, deadline - clock.nanoTime());
        if (notified && error[0] != 0) {
            return error[0] == -Errno.ENOENT.number() ? Result.NO_FILES : Result.NO_MARKER;
        }
        return notified && awaitMarker(number, deadline) && clock.nanoTime() - deadline < 0
                ? Result.PASSED
                : Result.TOO_LATE;
    }

    private void pause(long nanos) {
        awaitMarker(Long.MAX_VALUE, clock.nanoTime() + nanos);
    }

    private boolean awaitMarker(long number, long deadline) {
        lock.lock();
        try {
            for (long left; arrived < number && (left = deadline - clock.nanoTime()) > 0 && !notifier.isClosed(); ) {
                try {
                    clock.awaitNanos(lock, arrival, Math.min(left, LONGEST_PAUSE_NANOS));
                } catch (InterruptedException ignored) {
                    // A revocation is never given up half-way.
                }
            }
            return arrived >= number;
        } finally {
            lock.unlock();
        }
    }

    /** A reader has got the marker with this number. */
    public void arrived(long number) {
        lock.lock();
        try {
            arrived = Math.max(arrived, number);
            arrival.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private long backgroundBegun() {
        return background.stream().mapToLong(Counter::get).sum();
    }

    private long backgroundInFlight() {
        return Stream.concat(
                        readers.all().stream()
                                .map(reader -> reader.exchange().inFlight().view()),
                        parked.all().stream().map(waiting -> waiting.view))
                .filter(view -> BACKGROUND.contains(view.opcode()))
                .count();
    }
}
