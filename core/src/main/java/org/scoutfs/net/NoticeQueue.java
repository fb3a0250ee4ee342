package org.scoutfs.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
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

    private final long session;
    private final long term;
    private final Sender sender;
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private final ArrayDeque<FileLockNotice> notices = new ArrayDeque<>();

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
            notices.add(notice);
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
            }
            sender.send(new FileLockBatch(session, term, batch).toBytes(), this::answered);
            inFlight = true;
        } catch (FsException peerIsGone) {
            notices.clear();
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
