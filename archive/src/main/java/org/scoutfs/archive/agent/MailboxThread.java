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
 * The single thread on which all sessions of an agent answer the questions of users. The mount assumes that the agent
 * has ended when this thread ends. So the thread keeps polling between two sessions, and users wait for the next
 * session instead of being told that no agent runs.
 */
final class MailboxThread implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The thread ends after this number of polls without a session: the agent then has no store, and cannot answer
     * users.
     */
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

    /**
     * Hands the thread a session's task, which polls the mailbox until that session ends. Starts the thread if
     * necessary.
     */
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

    /**
     * Polls the mailbox once, so that the mount sees a running agent. Returns false if the mount has no mailbox or has
     * ended.
     */
    private boolean showPresence(AgentMailbox mailbox) {
        try {
            byte[] _ = mailbox.take(false);
            host.clock().sleep(POLL_NANOS);
            return true;
        } catch (FsException | InterruptedException e) {
            return false;
        }
    }

    /** Stops the thread and waits briefly for it to end, because it uses the volume. */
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
