package org.scoutfs.fuse.cache;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.notify.NotificationBatch;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ProcessFiles;

/**
 * Tells the kernel that a file has at least some size. The message takes the lock of the last page, after the kernel
 * has noted the size. A READ in flight may hold that lock, often the very one that waits for the message. So it counts
 * as sent when its thread sleeps in the kernel. Safe for all threads.
 */
public final class SizeSender {
    private static final long FIRST_POLL_NANOS = 200_000;

    /** If {@code /proc} does not show the thread: the kernel knows the size by then, also on a busy machine. */
    private static final long SENT_NANOS = 100_000_000;

    /** On a busy machine the thread may begin late. The mount that takes the lock next relies on the message. */
    private static final long BEGUN_NANOS = 1_000_000_000;

    private static final int NOT_BEGUN = -1;
    private static final int GIVEN_UP = -2;

    private final Notifier notifier;
    private final ProcessFiles processes;
    private final CallerState threads;
    private final HostClock clock;
    private final Counter sent;

    public SizeSender(Notifier notifier, ProcessFiles processes, HostClock clock, Counters counters) {
        this.notifier = notifier;
        this.processes = processes;
        this.threads = new CallerState(processes);
        this.clock = clock;
        this.sent = counters.get("fuse_notify_sizes");
    }

    /**
     * @param outdate whether the kernel is to drop the replies that are on their way, also if its size stays
     * @return the message, which may still wait for its page; null if the kernel has not got it and will not
     */
    public @Nullable NotificationBatch send(long ino, long sizeBytes, boolean outdate) {
        sent.increment();
        AtomicBoolean unknown = new AtomicBoolean();
        AtomicInteger sending = new AtomicInteger(NOT_BEGUN);
        NotificationBatch batch = notifier.submit(1, (sender, i) -> {
            if (sending.compareAndSet(NOT_BEGUN, processes.ownThread())) {
                if (outdate) {
                    sender.invalidateAttributes(ino);
                }
                unknown.set(sender.extend(ino, sizeBytes) == -Errno.ENOENT.number());
            }
        });
        long start = clock.nanoTime();
        long waited = 0;
        while (!batch.await(clock, FIRST_POLL_NANOS + waited / 8) && !notifier.isClosed()) {
            waited = clock.nanoTime() - start;
            int tid = sending.get();
            if (waited > (tid == 0 ? SENT_NANOS : BEGUN_NANOS) || (tid > 0 && threads.state(tid) == 'D')) {
                break;
            }
        }
        boolean missed = sending.compareAndSet(NOT_BEGUN, GIVEN_UP) || unknown.get();
        return missed && !notifier.isClosed() ? null : batch;
    }
}
