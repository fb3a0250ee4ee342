package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.threads.Workers;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * The threads of a session. One that dies ends the session, and with it the agent: without it programs would wait for
 * ever, or files stay unarchived, while the process seems well. All are platform threads, since system calls pin, and
 * none keeps the process alive: one may wait in the kernel for contents that never come.
 */
public final class SessionThreads {
    private static final long FIRST_RETRY_MS = 2500;
    private static final long MAX_RETRY_MS = 10_000;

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
        /** Does one turn, and returns the milliseconds until the next. */
        long run() throws FsException, IOException, InterruptedException;
    }

    SessionThreads(Host host, Volume volume, AgentLog log, StopSignal signal) {
        this.host = host;
        this.volume = volume;
        this.log = log;
        this.signal = signal;
    }

    /** The agent stops or begins another session, the mount is gone, or a thread has died. */
    public boolean isEnding() {
        return closed || ended || renewed || signal.isStopped();
    }

    /** Whether it ends only because the agent was asked to, or begins another session. */
    boolean isOrderly() {
        return !ended;
    }

    /** Ends the session in order, so that the agent begins another one. */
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

    /** Ends all tasks. A session that is renewed stays so. */
    void close() {
        closed = true;
        signal.wake();
    }

    public void start(String name, Work work) {
        host.threads().platform(name, counted(name, work));
    }

    /** Returns work for another thread, which has to run it. It counts as a thread of this session until it ends. */
    Runnable counted(String name, Work work) {
        running.incrementAndGet();
        return () -> {
            try {
                work.run();
            } catch (RejectedExecutionException e) {
                if (!isEnding()) {
                    died(name, e);
                }
            } catch (Throwable e) {
                died(name, e);
            } finally {
                running.decrementAndGet();
                signal.wake();
            }
        };
    }

    /**
     * Runs a task on a thread of its own until the session ends. A failure is logged once, and the task is tried again
     * after a pause that grows.
     *
     * @param failure what the log says before the reason
     */
    public void loop(String name, String failure, Task task) {
        loop(name, failure, task, () -> false);
    }

    /** @param due ends a pause early if it holds after a {@link #wake}, but not the pause after a failure */
    void loop(String name, String failure, Task task, BooleanSupplier due) {
        start(name, () -> {
            String reported = "";
            long retryMs = FIRST_RETRY_MS;
            while (!isEnding()) {
                try {
                    pause(task.run(), due);
                    reported = "";
                    retryMs = FIRST_RETRY_MS;
                } catch (FsException | IOException e) {
                    if (e instanceof FsException && !volume.isAlive()) {
                        end();
                    } else if (!isEnding() && !reason(e).equals(reported)) {
                        reported = reason(e);
                        log.problem(failure + ": " + reported);
                    }
                    pause(retryMs);
                    retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
                }
            }
        });
    }

    static String reason(Exception failure) {
        return failure instanceof FsException fs ? Failures.line(fs) : Reason.of(failure);
    }

    /** Waits at most so long until a condition holds after a {@link #wake}, also while the session ends. */
    void await(long ms, BooleanSupplier until) throws InterruptedException {
        signal.pause(ms, until);
    }

    Workers workers(String name, int count) {
        Workers workers = new Workers(name, count, (each, work) -> start(each, work::run));
        allWorkers.add(workers);
        return workers;
    }

    /** Of a session that could not be made, and so is never closed. */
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

    /** @throws IOException if a thread has died */
    void requireAlive() throws IOException {
        IOException why = death;
        if (why != null) {
            throw why;
        }
    }

    /** Until the session ends, at the latest. */
    public void pause(long ms) throws InterruptedException {
        signal.pause(ms, this::isEnding);
    }

    /** As {@link #pause(long)}, and until a condition holds after a {@link #wake}. */
    public void pause(long ms, BooleanSupplier until) throws InterruptedException {
        signal.pause(ms, () -> isEnding() || until.getAsBoolean());
    }

    public void wake() {
        signal.wake();
    }

    /** Waits at most so long for all threads to end, and returns whether they have. */
    boolean join(long ms) throws InterruptedException {
        signal.pause(ms, () -> running.get() == 0);
        return running.get() == 0;
    }
}
