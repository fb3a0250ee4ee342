package org.scoutfs.fuse.notify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.host.HostThreads;

/**
 * The threads that notify the kernel: platform threads of their own, never readers, since a notification may wait for a
 * request that a reader has to answer first (rule P3 of spec/fuse/coherence.md#revocation-step-by-step). A thread is
 * started when a task comes and none is idle.
 */
public final class Notifier implements AutoCloseable {
    /**
     * A stuck notification keeps its thread; each is stuck behind another request, and beyond so many tasks wait in a
     * queue.
     */
    private static final int MAX_THREADS = 256;

    private static final int MAX_IDLE = 4;
    private static final System.Logger LOG = System.getLogger(Notifier.class.getName());

    private final FuseDevice device;
    private final LongFunction<long[]> nodes;
    private final HostThreads threads;
    private final Counter sent;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wanted = lock.newCondition();
    private final Condition gone = lock.newCondition();

    @GuardedBy("lock")
    private final ArrayDeque<NotificationBatch> tasks = new ArrayDeque<>();

    @GuardedBy("lock")
    private int idle;

    @GuardedBy("lock")
    private int total;

    @GuardedBy("lock")
    private int nextName;

    private volatile boolean closed;
    private volatile @Nullable NotificationRecords notes;

    /** @param nodes the node ids by which the kernel knows an inode */
    public Notifier(FuseDevice device, LongFunction<long[]> nodes, HostThreads threads, Counters counters) {
        this.device = device;
        this.nodes = nodes;
        this.threads = threads;
        this.sent = counters.get("fuse_notify_tasks");
    }

    /** For a mount that can outlive its daemon; before the first notification. */
    public void recordIn(NotificationRecords kept) {
        notes = kept;
    }

    /**
     * Sends so many notifications one after the other, soon. After {@link #close} none: the kernel has no cache left
     * then.
     */
    public NotificationBatch submit(int count, NotificationBatch.Step step) {
        NotificationBatch batch = new NotificationBatch(count, step);
        if (count > 0) {
            submit(batch);
        }
        return batch;
    }

    private void submit(NotificationBatch task) {
        lock.lock();
        try {
            if (closed) {
                task.skip();
                return;
            }
            sent.increment();
            tasks.addLast(task);
            if (idle >= tasks.size()) {
                wanted.signal();
            } else if (total < MAX_THREADS) {
                threads.platform("fuse-notify-" + nextName++, this::work);
                total++;
            } else if (tasks.size() == 1) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "all {0} threads that tell the kernel about changes of other mounts wait for it; those mounts"
                                + " wait, too",
                        total);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether no notification is being sent, or waits for that. */
    public boolean isIdle() {
        lock.lock();
        try {
            return tasks.isEmpty() && idle == total;
        } finally {
            lock.unlock();
        }
    }

    /** The session is over: notifications are not repeated any more. */
    public boolean isClosed() {
        return closed;
    }

    /** Takes no more tasks and lets the threads end. Those inside a notification end when the kernel lets them. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            wanted.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** After {@link #close}: all threads have ended. */
    public void awaitGone() {
        lock.lock();
        try {
            while (total > 0) {
                gone.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    private void work() {
        NotificationSender sender = new NotificationSender(device, nodes, notes);
        try {
            NotificationBatch task;
            while ((task = take()) != null) {
                // A failure ends the mount: the kernel may keep now what other mounts change.
                task.run(sender);
            }
        } finally {
            lock.lock();
            try {
                total--;
                gone.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Null: this thread is not needed any more. */
    private @Nullable NotificationBatch take() {
        lock.lock();
        try {
            while (tasks.isEmpty() && !closed) {
                if (idle >= MAX_IDLE) {
                    return null;
                }
                idle++;
                wanted.awaitUninterruptibly();
                idle--;
            }
            // After close the rest still runs, quickly, since everything fails: a revocation may wait for it.
            return tasks.pollFirst();
        } finally {
            lock.unlock();
        }
    }
}
