package org.scoutfs.fuse.transport;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.libc.ProcessFiles;

/**
 * A trick, the scheduling hint for reader threads: the caller of a request continues on the processor of the reader
 * that answers it. Gain: open, read and close take 18 instead of 48 µs. Measured by {@code bench/run peers}.
 *
 * <p>Linux wakes a thread on an idle processor if there is one and the one where it slept is busy, and when an answer
 * is handed over that one is busy: with the reader. So a lone caller changes the processor with each round trip, and
 * each time a processor has to be woken, which takes longer than all the rest (5 to 35 µs on a virtual machine). But a
 * processor that runs nothing except a thread of policy SCHED_IDLE counts as idle too. A reader of that policy hands
 * its answer over, gives way to its caller at once, and finds the next request there when the caller sleeps again.
 *
 * <p>The price is that such a thread gets next to nothing of a processor that somebody else wants. Therefore a reader
 * has that policy only while requests come fast, and never while it waits for anything but a request; and a watch of
 * ordinary policy gives its own back to each reader that has made no progress for a tick. If such a reader could have
 * run, somebody else uses its processor: its queue does without for a while, twice as long if that comes again soon. So
 * whoever waits for a lock of ours that such a reader holds waits a tick at the most.
 *
 * <p>While a queue does without, its reader has SCHED_BATCH: its full share of the processor, but it lets a caller go
 * on that has sent a request and does not wait for the answer, as when it closes a file. Not where requests come
 * slowly: those may be large, and read ahead while their caller works.
 */
final class Courtesy implements AutoCloseable {
    private static final int SCHED_OTHER = 0;
    private static final int SCHED_BATCH = 3;
    private static final int SCHED_IDLE = 5;

    /** Time from request to request up to which a pause is worth it. */
    private static final long FAST_NANOS = 500_000;

    private static final long TICK_NANOS = 1_000_000;

    /** Ticks without a request after which a reader counts as idle. */
    private static final int QUIET_TICKS = 50;

    /** Ticks without a reader of that policy after which the watch sleeps. */
    private static final int SLEEP_TICKS = 5;

    /** Penalties after which another one would be the first again. */
    private static final int AGAIN = 4;

    private static final long MIN_PENALTY_NANOS = 25_000_000;
    private static final long MAX_PENALTY_NANOS = 400_000_000;

    private final HostClock clock;
    private final Counter starved;
    private final List<Turn> turns = new CopyOnWriteArrayList<>();
    private final Thread watch;
    private volatile boolean watching = true;
    private volatile boolean closed;

    private Courtesy(Host host, Counters counters) {
        this.clock = host.clock();
        this.starved = counters.get("fuse_reader_starved");
        this.watch = host.threads().platform("fuse-courtesy", this::watch);
    }

    /** @return null where a thread that has taken the policy may not give it back */
    static @Nullable Courtesy make(Host host, Counters counters) {
        return isAllowed(host.threads()) ? new Courtesy(host, counters) : null;
    }

    /** Tried by a thread that ends afterwards. */
    private static boolean isAllowed(HostThreads threads) {
        boolean[] allowed = new boolean[1];
        Thread trial = threads.platform("fuse-courtesy-trial", () -> {
            allowed[0] = TransportCalls.schedule(0, SCHED_IDLE) == 0 && TransportCalls.schedule(0, SCHED_OTHER) == 0;
        });
        Uninterruptibly.await(trial::join);
        return allowed[0];
    }

    /** For the readers of one queue, of which one at a time waits. */
    Turn turn() {
        Turn turn = new Turn();
        turns.add(turn);
        return turn;
    }

    private void watch() {
        int unneeded = 0;
        while (!closed) {
            boolean any = false;
            for (Turn turn : turns) {
                any |= turn.check();
            }
            unneeded = any ? 0 : unneeded + 1;
            if (unneeded > SLEEP_TICKS) {
                watching = false;
                // Whoever takes the policy from here on sees that and wakes us; who has taken it before is seen here.
                if (turns.stream().noneMatch(turn -> turn.low)) {
                    LockSupport.park(this);
                }
                watching = true;
                unneeded = 0;
            }
            try {
                clock.sleep(TICK_NANOS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** When no reader waits any more. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(watch);
    }

    /**
     * The readers of one queue, of which one at a time awaits requests; {@link #awaits} and {@link #leaves} are called
     * by that one.
     */
    final class Turn {
        /** The reader has taken the policy; false again when it has left it or nothing moves any more. */
        private volatile boolean low;

        /** The watch has given it its own back since. */
        private volatile boolean raised;

        private volatile int thread;

        /** The reader that has SCHED_BATCH, 0 if none; by the reader. */
        private int patient;

        private volatile long rounds;
        private volatile long notBefore;

        /** By the reader. */
        private long last;

        /** By the watch: rounds at the last tick, and ticks since they changed. */
        private long seen;

        private int still;
        private long penaltyNanos = MIN_PENALTY_NANOS;

        private Turn() {
            last = clock.nanoTime() - FAST_NANOS;
            notBefore = last;
        }

        /**
         * The calling thread, of number {@code tid}, is about to hand over its answer and to wait for the next request.
         */
        void awaits(int tid) {
            long now = clock.nanoTime();
            boolean fast = now - last < FAST_NANOS;
            last = now;
            // Before the policy changes: the watch looks for this after it has called a turn quiet.
            long round = rounds + 1;
            rounds = round;
            if (!fast) {
                leaves(tid);
            } else if (now - notBefore < 0) {
                if (patient != tid) {
                    TransportCalls.schedule(0, SCHED_BATCH);
                    patient = tid;
                    low = false;
                }
            } else if (!low || raised || thread != tid) {
                patient = 0;
                thread = tid;
                raised = false;
                low = true;
                if (!watching) {
                    LockSupport.unpark(watch);
                }
                TransportCalls.schedule(0, SCHED_IDLE);
            }
        }

        /** The calling thread will wait for something else than a request, or has waited long for one. */
        void leaves(int tid) {
            if (patient == tid || (low && thread == tid)) {
                // Also if the watch did it: it may be late.
                TransportCalls.schedule(0, SCHED_OTHER);
                patient = 0;
                low = false;
            }
        }

        private void punish() {
            starved.increment();
            long now = clock.nanoTime();
            boolean again = now - notBefore < AGAIN * penaltyNanos;
            penaltyNanos = again ? Math.min(MAX_PENALTY_NANOS, 2 * penaltyNanos) : MIN_PENALTY_NANOS;
            notBefore = now + penaltyNanos;
        }

        /** By the watch. @return whether a reader has the policy */
        private boolean check() {
            long now = rounds;
            if (now != seen) {
                seen = now;
                still = 0;
                return low;
            }
            if (low) {
                int tid = thread;
                boolean first = !raised;
                boolean runnable = first && isRunnable(tid);
                // At each tick: the reader may have been about to take the policy.
                TransportCalls.schedule(tid, SCHED_OTHER);
                raised = true;
                if (runnable) {
                    punish();
                }
                still++;
                if (still > QUIET_TICKS) {
                    low = false;
                    if (rounds != now) {
                        low = true;
                    }
                }
            }
            return low;
        }
    }

    /** Asked hundreds of times a second where callers wait for commits. */
    private static boolean isRunnable(int tid) {
        try {
            return ProcessFiles.PROC.status(tid, "State").startsWith("R");
        } catch (IOException e) {
            // It has ended.
            return false;
        }
    }
}
