package org.scoutfs.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;

/**
 * One direction of a session of file locks (spec/cluster/file-locks.md#messages). Requests are handled in no order, so
 * only one batch is in flight: the peer answers when it has handled it. Safe for all threads; never waits.
 */
public final class NoticeQueue {
    /** Sends a request FILE_LOCKS. */
    @FunctionalInterface
    public interface Sender {
        /** @param answered runs on another thread, whatever the outcome is */
        void send(byte[] payload, Runnable answered) throws FsException;
    }

    /** So many more notices than max_file_locks may wait. */
    public static final int SPARE_NOTICES = 1 << 16;

    private final long session;
    private final long term;
    private final Sender sender;
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private final ArrayDeque<FileLockNotice> notices = new ArrayDeque<>();

    /** The files whose last notice in the queue is RELEASED. A second one would say nothing new. */
    @GuardedBy("lock")
    private final Set<Long> released = new HashSet<>();

    @GuardedBy("lock")
    private boolean inFlight;

    public NoticeQueue(long session, long term, Sender sender) {
        this.session = session;
        this.term = term;
        this.sender = sender;
    }

    public long session() {
        return session;
    }

    /** Whether the batch belongs to this session. */
    public boolean matches(FileLockBatch batch) {
        return batch.session() == session && batch.term() == term;
    }

    /** It leaves with the next {@link #flush}, or when the batch in flight is answered. */
    public void add(FileLockNotice notice) {
        lock.lock();
        try {
            if (notice.kind() != FileLockNotice.Kind.RELEASED) {
                released.remove(notice.ino());
            } else if (!released.add(notice.ino())) {
                return;
            }
            notices.add(notice);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether the peer has stopped taking notices. No notice is dropped: a mount then makes no further request, and a
     * leader has the mount fenced.
     *
     * @param limit mount option max_file_locks, which bounds the notices of a peer that answers
     */
    public boolean isFull(long limit) {
        lock.lock();
        try {
            return notices.size() - SPARE_NOTICES >= limit;
        } finally {
            lock.unlock();
        }
    }

    public void flush() {
        lock.lock();
        try {
            if (inFlight || notices.isEmpty()) {
                return;
            }
            List<FileLockNotice> batch = new ArrayList<>();
            while (!notices.isEmpty() && batch.size() < FileLockBatch.MAX_NOTICES) {
                batch.add(notices.remove());
                released.remove(batch.getLast().ino());
            }
            sender.send(new FileLockBatch(session, term, batch).toBytes(), this::answered);
            inFlight = true;
        } catch (FsException peerIsGone) {
            notices.clear();
            released.clear();
        } finally {
            lock.unlock();
        }
    }

    private void answered() {
        lock.lock();
        try {
            inFlight = false;
            flush();
        } finally {
            lock.unlock();
        }
    }
}
