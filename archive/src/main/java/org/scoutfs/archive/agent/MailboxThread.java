package org.scoutfs.archive.agent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.AgentMailbox;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * The one thread on which the sessions of an agent answer users. The mount takes the end of that thread for the end of
 * the agent. So it polls on between two sessions, and users wait for the next one instead of hearing that no agent
 * runs.
 */
final class MailboxThread implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** An agent that has no session for so many polls has no store, and is of no use to users. */
    private static final int MAX_IDLE_POLLS = 1200;

    private static final long JOIN_MS = 1000;

    private final Host host;
    private final BooleanSupplier stop;
    private volatile boolean closed;

    @GuardedBy("this")
    private final Queue<Runnable> sessions = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable Thread thread;

    MailboxThread(Host host, BooleanSupplier stop) {
        this.host = host;
        this.stop = stop;
    }

    /** Runs the work of a session that polls the mailbox until that session ends. */
    synchronized void run(AgentMailbox mailbox, Runnable session) {
        sessions.add(session);
        if (thread == null) {
            thread = host.threads().platform("archive-ask", () -> loop(mailbox));
        }
    }

    private void loop(AgentMailbox mailbox) {
        int idlePolls = 0;
        while (true) {
            boolean ends = closed || stop.getAsBoolean() || idlePolls >= MAX_IDLE_POLLS;
            Runnable session = next(ends);
            if (session != null) {
                session.run();
                idlePolls = 0;
            } else if (ends) {
                return;
            } else {
                idlePolls = showPresence(mailbox) ? idlePolls + 1 : MAX_IDLE_POLLS;
            }
        }
    }

    private synchronized @Nullable Runnable next(boolean ends) {
        if (ends && sessions.isEmpty()) {
            thread = null;
        }
        return sessions.poll();
    }

    /** Returns false if the mount has no mailbox, or has gone. */
    private boolean showPresence(AgentMailbox mailbox) {
        try {
            byte[] _ = mailbox.take(false);
            host.clock().sleep(POLL_NANOS);
            return true;
        } catch (FsException | InterruptedException e) {
            return false;
        }
    }

    /** Waits for the end of the thread, which uses the volume. */
    @Override
    public void close() {
        closed = true;
        Thread last;
        synchronized (this) {
            last = thread;
        }
        try {
            if (last != null) {
                last.join(JOIN_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
