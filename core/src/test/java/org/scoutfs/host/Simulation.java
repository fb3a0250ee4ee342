package org.scoutfs.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Many hosts in one thread, repeatable from a seed: which thread runs next, how long a datagram takes and every random
 * number follow from it.
 *
 * <p>Every thread of its hosts, also one asked for as a platform thread, is a virtual thread whose scheduler is this
 * object. They run one at a time, inside the test's own call of {@link #call}, {@link #advance} or {@link #settle}; a
 * thread runs until it blocks. When none can run, the clock moves to the next event. So a minute of heartbeats takes as
 * long as its work takes, and a deadlock is found at once: nothing can run and nothing is due, and every thread's stack
 * is in the message.
 *
 * <ul>
 *   <li>The test's own thread is outside: it must not block on anything the hosts do. It uses {@link #call}.
 *   <li>Timed waits of the JDK are errors here; they wait for a time that does not pass. Real device I/O is fine, it
 *       just takes no time.
 *   <li>So is waiting for a monitor ({@code synchronized}) whose holder waits for time to pass or for a message. While
 *       other threads can run the holder may come by; but the JDK hands monitors on through a thread of its own, so
 *       where that happens a seed repeats things nearly, not exactly, unless {@link #repeatExactly} was called. Locks
 *       of {@code java.util.concurrent} are handed on here.
 *   <li>Not safe for several test threads. Needs {@code --add-opens java.base/java.lang=ALL-UNNAMED}.
 * </ul>
 */
public final class Simulation implements AutoCloseable {
    static final String TIMED_WAIT = "waits for the clock of the JDK instead of the host's";
    static final String MONITOR_WAIT = "waits for a monitor whose holder has blocked; use a Lock";

    /** How long a thread may be runnable and not come to be run. */
    private static final long STRAGGLER_MILLIS = 10_000;

    /** How long a thread may wait for a monitor while nothing else can run. */
    private static final long MONITOR_MILLIS = 5_000;

    private final long seed;
    private final HostRandom order;
    private final Constructor<?> threadBuilder;
    private final Map<Thread, Threads> live = new ConcurrentHashMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong uncaughtCount = new AtomicLong();
    private final Threads threads = new Threads();
    private final VirtualClock clock = new VirtualClock(threads);
    private final SimulatedNetwork net;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition runnable = lock.newCondition();

    @GuardedBy("lock")
    private final List<Runnable> ready = new ArrayList<>();

    private volatile Runner runner = (machine, thread, slice) -> slice.run();
    private volatile @Nullable MonitorHandover monitors;

    /** Print the seed: with it, and the same code, everything happens again. */
    public Simulation(long seed) {
        Constructor<?> builder = VirtualThreads.builder();
        if (builder == null) {
            throw new IllegalStateException("start the JVM with --add-opens java.base/java.lang=ALL-UNNAMED");
        }
        this.seed = seed;
        threadBuilder = builder;
        order = new MixedRandom(seed ^ 0x5eed);
        net = new SimulatedNetwork(clock, seed);
    }

    /** Whether this JVM was started so that simulations are possible. */
    public static boolean isAvailable() {
        return VirtualThreads.builder() != null;
    }

    /** Runs a thread of a machine until it blocks. */
    public interface Runner {
        void run(HostThreads machine, Thread thread, Runnable slice);
    }

    /** Puts something around all that threads do, such as a count of their processor time. */
    public void runWith(Runner newRunner) {
        runner = newRunner;
    }

    /** Monitors are handed on here, too. Called before anything runs. */
    public void repeatExactly() {
        monitors = new MonitorHandover();
        clock.wakeSleepersDirectly();
    }

    /** A machine with this address. */
    public TestHost host(int ipv4) {
        return new TestHost(ipv4, seed, clock, net, new Threads(), failures);
    }

    /** Nothing of a machine runs until {@link #resume}, but what others send it arrives. Called while nothing runs. */
    public void pause(TestHost host) {
        ((Threads) host.threads()).pause();
    }

    public void resume(TestHost host) {
        ((Threads) host.threads()).resume();
    }

    public VirtualClock clock() {
        return clock;
    }

    public SimulatedNetwork net() {
        return net;
    }

    /**
     * Runs a body in a thread of the simulation until it ends, with everything else, letting time pass as needed.
     *
     * @throws AssertionError if it has not ended after {@code limitNanos} of virtual time, or waits for something that
     *     cannot come
     */
    public <T> T call(long limitNanos, Callable<T> body) throws Exception {
        List<T> result = new ArrayList<>(1);
        List<Throwable> thrown = new ArrayList<>(1);
        Thread thread = threads.virtual("test", () -> {
            try {
                result.add(body.call());
            } catch (Throwable t) {
                thrown.add(t);
            }
        });
        long limit = clock.nanoTime() + limitNanos;
        settle();
        while (thread.isAlive()) {
            if (!clock.step(limit)) {
                String why = clock.waiting() > 0 ? "not done in " + limitNanos + " ns" : "nothing can happen any more";
                throw new AssertionError("seed " + seed + ": " + why + "; threads:" + dump());
            }
            settle();
        }
        for (Throwable t : thrown) {
            if (t instanceof Error e) {
                throw e;
            }
            throw (Exception) t;
        }
        return result.getFirst();
    }

    /** As {@link #call}, for a body without result, at most an hour of virtual time. */
    public void run(Body body) throws Exception {
        call(TimeUnit.HOURS.toNanos(1), () -> {
            body.run();
            return true;
        });
    }

    /** A body that may throw. */
    @FunctionalInterface
    public interface Body {
        void run() throws Exception;
    }

    /** Lets exactly this much time pass. */
    public void advance(long nanos) {
        long target = clock.nanoTime() + nanos;
        settle();
        while (clock.step(target)) {
            settle();
        }
        clock.moveTo(target);
    }

    /** Lets time pass until a condition holds, at most this much; whether it holds. */
    public boolean advanceUntil(long nanos, BooleanSupplier condition) {
        long target = clock.nanoTime() + nanos;
        settle();
        while (!condition.getAsBoolean()) {
            if (!clock.step(target)) {
                clock.moveTo(target);
                return condition.getAsBoolean();
            }
            settle();
        }
        return true;
    }

    /** Runs everything that can run before time passes. */
    public void settle() {
        do {
            Runnable next;
            while ((next = pick()) != null) {
                next.run();
            }
        } while (moreWillCome());
    }

    /** Exceptions that left a thread. */
    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** Threads that have not ended. */
    public List<Thread> liveThreads() {
        return List.copyOf(live.keySet());
    }

    /**
     * Runs what can still run at this time and checks that nothing is left over.
     *
     * @throws AssertionError if a thread failed, or has not ended
     */
    @Override
    public void close() {
        settle();
        if (!failures.isEmpty()) {
            AssertionError error = new AssertionError("seed " + seed + ": threads failed: " + failures);
            failures.forEach(error::addSuppressed);
            throw error;
        }
        if (!live.isEmpty()) {
            throw new AssertionError("seed " + seed + ": threads have not ended:" + dump());
        }
    }

    private @Nullable Runnable pick() {
        lock.lock();
        try {
            if (ready.isEmpty()) {
                return null;
            }
            int chosen = order.nextInt(ready.size());
            Runnable last = ready.removeLast();
            return chosen == ready.size() ? last : ready.set(chosen, last);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Called when nothing is ready: waits for threads that were made runnable but have not reached us, and finds
     * forbidden waits.
     */
    private boolean moreWillCome() {
        MonitorHandover exact = monitors;
        if (exact != null) {
            List<Runnable> woken = exact.wake(clock.nanoTime(), this::forbidden);
            woken.forEach(threads::enqueue);
            return !woken.isEmpty();
        }
        long start = System.nanoTime();
        while (true) {
            Thread straggler = null;
            Thread blocked = null;
            for (Map.Entry<Thread, Threads> entry : live.entrySet()) {
                if (entry.getValue().paused) {
                    continue;
                }
                Thread thread = entry.getKey();
                // A switch would load a class at its first use, which takes a monitor of the JDK's cleaner. If a
                // blocked thread is ahead in that monitor's queue, it and this thread would wait for each other.
                Thread.State state = thread.getState();
                if (state == Thread.State.TIMED_WAITING) {
                    throw forbidden(thread, TIMED_WAIT);
                } else if (state == Thread.State.BLOCKED) {
                    blocked = thread;
                } else if (state == Thread.State.NEW || state == Thread.State.RUNNABLE) {
                    straggler = thread;
                }
            }
            lock.lock();
            try {
                if (!ready.isEmpty()) {
                    return true;
                }
                if (straggler == null && blocked == null) {
                    return false;
                }
                long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                if (straggler != null && waitedMillis > STRAGGLER_MILLIS) {
                    throw forbidden(straggler, "does not come back");
                }
                if (straggler == null && blocked != null && waitedMillis > MONITOR_MILLIS) {
                    throw forbidden(blocked, MONITOR_WAIT);
                }
                if (runnable.await(1, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            } finally {
                lock.unlock();
            }
        }
    }

    private AssertionError forbidden(Thread thread, String what) {
        return new AssertionError("seed " + seed + ": " + thread.getName() + " " + what + ":" + dump());
    }

    private String dump() {
        return VirtualThreads.dump(live.keySet());
    }

    /** The threads of one machine. */
    private final class Threads implements HostThreads {
        /** What would run if the machine did; under the simulation's lock. */
        private final List<Runnable> held = new ArrayList<>();

        private volatile boolean paused;

        void pause() {
            lock.lock();
            try {
                paused = true;
            } finally {
                lock.unlock();
            }
        }

        void resume() {
            lock.lock();
            try {
                paused = false;
                ready.addAll(held);
                held.clear();
            } finally {
                lock.unlock();
            }
        }

        private void makeReady(Thread thread, Runnable continuation) {
            MonitorHandover exact = monitors;
            Runnable slice = () -> runner.run(this, thread, continuation);
            Runnable run = exact == null ? slice : () -> exact.run(thread, slice);
            if (exact == null || !exact.keeps(thread, run)) {
                enqueue(run);
            }
        }

        private void enqueue(Runnable continuation) {
            lock.lock();
            try {
                (paused ? held : ready).add(continuation);
                runnable.signalAll();
            } finally {
                lock.unlock();
            }
        }

        private void noteUncaught(Thread thread, Throwable failure) {
            uncaughtCount.incrementAndGet();
            failures.add(failure);
        }

        @Override
        public Thread platform(String name, Runnable body) {
            return virtual(name, body);
        }

        @Override
        public Thread virtual(String name, Runnable body) {
            try {
                Thread[] made = new Thread[1];
                Executor scheduler = continuation -> makeReady(made[0], continuation);
                Thread.Builder.OfVirtual builder = (Thread.Builder.OfVirtual) threadBuilder.newInstance(scheduler);
                Thread thread = builder.name(name)
                        .uncaughtExceptionHandler(this::noteUncaught)
                        .unstarted(() -> {
                            try {
                                body.run();
                            } finally {
                                live.remove(Thread.currentThread());
                            }
                        });
                made[0] = thread;
                live.put(thread, this);
                thread.start();
                return thread;
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public HostWorkers workers(String name, int threadCount, int queueLimit) {
            return new HostWorkers(this, name, threadCount, queueLimit);
        }

        @Override
        public long uncaught() {
            return uncaughtCount.get();
        }
    }
}
