package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * The threads of a session. If one thread dies, the session and the agent end: otherwise programs would wait for ever,
 * or files would stay unarchived, while the process seems healthy. All threads are platform threads, because system
 * calls pin virtual ones. None keeps the process alive, because a thread may wait in the kernel for contents that never
 * come.
 */
public final class SessionThreads {

    private final Host host;
    private final Volume volume;
    private final AgentLog log;
    private final StopSignal signal;
    private final AtomicInteger running = new AtomicInteger();
    private final List<Workers> allWorkers = new CopyOnWriteArrayList<>();
    private volatile boolean ended;
    private volatile boolean renewed;
    private volatile boolean closed;
    private volatile @Nullable IOException death;

    /** What a thread does. */
    @FunctionalInterface
    public interface Work {
        void run() throws InterruptedException;
    }

    /** Work that is done again and again. */
    @FunctionalInterface
    public interface Task {
        /** Does the work once, and returns the milliseconds to pause before the next run. */
        long run() throws FsException, IOException, InterruptedException;
    }

    SessionThreads(Host host, Volume volume, AgentLog log, StopSignal signal) {
        this.host = host;
        this.volume = volume;
        this.log = log;
        this.signal = signal;
    }

    /**
     * Whether the session is ending: the agent stops or begins another session, the mount is gone, or a thread has
     * died.
     */
    public boolean isEnding() {
        return closed || ended || renewed || signal.isStopped();
    }

    /**
     * Whether the session is free of fatal failures, so that it ends only for a stop request or to make way for a new
     * session.
     */
    boolean isOrderly() {
        return !ended;
    }

    /** Ends the session in an orderly way, so that the agent begins a new one. */
    void renew() {
        renewed = true;
        signal.wake();
    }

    boolean isRenewed() {
        return renewed && !ended;
    }

    private void end() {
        ended = true;
        signal.wake();
    }

    /** Makes all tasks end. It does not change the result of {@link #isRenewed}. */
    void close() {
        closed = true;
        signal.wake();
    }

    public void start(String name, Work work) {
        host.threads().platform(name, counted(name, work));
    }

    /** Starts a thread that goes on while the session ends, and that {@link #join} does not wait for. */
    void startOutliving(String name, Work work) {
        host.threads().platform(name, () -> runWatched(name, work));
    }

    /**
     * Wraps work so that it counts as a thread of this session until it ends. The caller must run the result on some
     * thread.
     */
    Runnable counted(String name, Work work) {
        running.incrementAndGet();
        return () -> {
            try {
                runWatched(name, work);
            } finally {
                running.decrementAndGet();
                signal.wake();
            }
        };
    }

    private void runWatched(String name, Work work) {
        try {
            work.run();
        } catch (RejectedExecutionException e) {
            if (!isEnding()) {
                died(name, e);
            }
        } catch (Throwable e) {
            died(name, e);
        }
    }

    /** Does one {@link Chore} on a thread of its own until the session ends. */
    public void loop(String name, String failure, Task task) {
        loop(name, List.of(chore(failure, task)));
    }

    /** Does some chores on one thread until the session ends. */
    void loop(String name, List<Chore> chores) {
        start(name, () -> {
            while (!isEnding()) {
                turn(chores, this::isEnding);
            }
        });
    }

    /** Waits until one of the chores is due, and does all that are, unless a condition becomes true. */
    void turn(List<Chore> chores, BooleanSupplier until) throws InterruptedException {
        signal.pause(
                chores.stream().mapToLong(Chore::pauseMs).min().orElseThrow(),
                () -> until.getAsBoolean() || chores.stream().anyMatch(Chore::isAsked));
        for (Chore chore : chores) {
            if (!until.getAsBoolean() && (chore.pauseMs() == 0 || chore.isAsked())) {
                chore.run();
            }
        }
    }

    Chore chore(String failure, Task task) {
        return new Chore(this, host.clock(), failure, task);
    }

    /** Returns a call that does a long chore once on a thread of its own, unless it is still running. */
    Runnable job(String name, Chore chore) {
        AtomicBoolean busy = new AtomicBoolean();
        return () -> {
            if (busy.compareAndSet(false, true)) {
                start(name, () -> {
                    chore.run();
                    busy.set(false);
                });
            }
        };
    }

    /** Ends the session if a chore has failed because the mount is gone. Otherwise logs a line, unless it is empty. */
    void failed(Exception why, String line) {
        if (why instanceof FsException && !volume.isAlive()) {
            end();
        } else if (!isEnding() && !line.isEmpty()) {
            log.problem(line);
        }
    }

    static String reason(Exception failure) {
        return failure instanceof FsException fs ? Failures.reason(fs) : Reason.of(failure);
    }

    /**
     * Waits up to {@code ms} milliseconds for a condition, which is checked after each {@link #wake}. It keeps waiting
     * even if the session is ending.
     */
    void await(long ms, BooleanSupplier until) throws InterruptedException {
        signal.pause(ms, until);
    }

    Workers workers(String name, int count) {
        Workers workers = new Workers(name, count, (each, work) -> start(each, work::run));
        allWorkers.add(workers);
        return workers;
    }

    /** Ends the worker threads of a session whose creation failed, and which is therefore never closed. */
    void endWorkers() {
        allWorkers.forEach(Workers::close);
    }

    private void died(String name, Throwable cause) {
        if (death == null) {
            death = new IOException("the agent ends, since its thread " + name + " has died: " + cause, cause);
        }
        end();
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        log.problem("the thread " + name + " has died: " + trace.toString().strip());
    }

    /**
     * Checks that no thread of the session has died.
     *
     * @throws IOException if one has
     */
    void requireAlive() throws IOException {
        IOException why = death;
        if (why != null) {
            throw why;
        }
    }

    /** Sleeps for {@code ms} milliseconds, or until the session is ending. */
    public void pause(long ms) throws InterruptedException {
        signal.pause(ms, this::isEnding);
    }

    /** Sleeps like {@link #pause(long)}, but also returns when a condition is true after a {@link #wake}. */
    public void pause(long ms, BooleanSupplier until) throws InterruptedException {
        signal.pause(ms, () -> isEnding() || until.getAsBoolean());
    }

    public void wake() {
        signal.wake();
    }

    /** Waits up to {@code ms} milliseconds for all threads to end, and returns whether they have. */
    boolean join(long ms) throws InterruptedException {
        signal.pause(ms, () -> running.get() == 0);
        return running.get() == 0;
    }
}
