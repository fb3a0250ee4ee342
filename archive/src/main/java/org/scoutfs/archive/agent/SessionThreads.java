package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.Workers;
import org.scoutfs.host.Host;

/**
 * The threads of a session. One that dies ends the session, and with it the agent: without it programs would wait for
 * ever, or files stay unarchived, while the process seems well. All are platform threads, since system calls pin, and
 * none keeps the process alive: one may wait in the kernel for contents that never come.
 */
final class SessionThreads {
    private final Host host;
    private final AgentLog log;
    private final StopSignal signal;
    private final AtomicInteger running = new AtomicInteger();
    private final List<Workers> allWorkers = new CopyOnWriteArrayList<>();
    private volatile boolean ended;
    private volatile @Nullable IOException death;

    /** What a thread does. */
    @FunctionalInterface
    interface Work {
        void run() throws InterruptedException;
    }

    SessionThreads(Host host, AgentLog log, StopSignal signal) {
        this.host = host;
        this.log = log;
        this.signal = signal;
    }

    /** The agent stops, the mount is gone, or a thread has died. */
    boolean isEnding() {
        return ended || signal.isStopped();
    }

    /** Whether it ends only because the agent was asked to. */
    boolean isOrderly() {
        return !ended;
    }

    void end() {
        ended = true;
        signal.wake();
    }

    void start(String name, Work work) {
        running.incrementAndGet();
        host.threads().platform(name, () -> {
            try {
                work.run();
            } catch (Throwable e) {
                died(name, e);
            } finally {
                running.decrementAndGet();
                signal.wake();
            }
        });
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
    void pause(long ms) throws InterruptedException {
        signal.pause(ms, this::isEnding);
    }

    /** As {@link #pause(long)}, and until a condition holds after a {@link #wake}. */
    void pause(long ms, BooleanSupplier until) throws InterruptedException {
        signal.pause(ms, () -> isEnding() || until.getAsBoolean());
    }

    void wake() {
        signal.wake();
    }

    /** Waits at most so long for all threads to end. */
    void join(long ms) throws InterruptedException {
        signal.pause(ms, () -> running.get() == 0);
    }
}
