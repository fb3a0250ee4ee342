package org.scoutfs.fs.data;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * Which writes to the data device are stable, and what becomes of the others when a flush fails.
 *
 * <p>A disk that fails a flush may have lost any write since the last good one, and says nothing about it when the next
 * flush succeeds. So contents that are still in memory are made dirty again, and written before anybody's fsync
 * returns. Of files whose contents are not, because they were evicted or never there, it is remembered that they may
 * have lost some: whoever has such a file open learns it from fsync.
 *
 * <p>One flush runs at a time, for all who wait. When it ends, those it was for go on, and one of those who came too
 * late for it does the next. Safe for all threads; the lock comes before the monitors of files.
 */
final class StableWrites {
    /** Asks the device for a flush. */
    @FunctionalInterface
    interface Flush {
        void run() throws FsException;
    }

    /** Makes contents in memory dirty that were written, but not before write {@code stable}. */
    @FunctionalInterface
    interface Rewriter {
        void writeAgain(long stable);
    }

    private final ReentrantLock lock = new ReentrantLock();

    /** Those for whom the flush that runs is enough. */
    @GuardedBy("lock")
    private Condition served = lock.newCondition();

    /** Those whose writes came after it began: woken all at once, they would mostly wait again. */
    @GuardedBy("lock")
    private Condition late = lock.newCondition();

    /** Writes that have returned. */
    private final AtomicLong written = new AtomicLong();

    /** Files with contents on the device alone, and the last write of such. */
    private final ConcurrentHashMap<Long, Long> onlyOnDevice = new ConcurrentHashMap<>();

    /** How often files may have lost contents. */
    private final ConcurrentHashMap<Long, Long> losses = new ConcurrentHashMap<>();

    /** Those of which nobody was told yet. */
    private final ConcurrentHashMap<Long, Boolean> unreported = new ConcurrentHashMap<>();

    /** Files may have lost contents, and nobody who asks for the whole volume was told yet. */
    private final AtomicBoolean unreportedToAll = new AtomicBoolean();

    @GuardedBy("lock")
    private boolean running;

    /** As many writes are stable when the flush that runs has succeeded. */
    @GuardedBy("lock")
    private long covered;

    /** As many writes are stable. Changed with the lock held. */
    private volatile long stable;

    /** Changed with the lock held. */
    private volatile long failures;

    private volatile Rewriter rewriter = upTo -> {};
    private volatile LongConsumer lossObserver = ino -> {};

    /** It is given each inode that may have lost contents, with the lock held. */
    void setLossObserver(LongConsumer observer) {
        lossObserver = observer;
    }

    void setRewriter(Rewriter newRewriter) {
        rewriter = newRewriter;
    }

    /** A write has returned. */
    void wrote() {
        written.incrementAndGet();
    }

    /** A write has returned whose bytes are not in memory; before {@link #wrote}. */
    void wroteOnlyToDevice(long ino) {
        onlyOnDevice.merge(ino, written.get() + 1, Math::max);
    }

    /** A page leaves memory that was written when so many writes had returned. */
    void evicted(long ino, long writtenAt) {
        if (writtenAt > stable) {
            onlyOnDevice.merge(ino, writtenAt, Math::max);
        }
    }

    /** Whether all writes that have returned are stable. */
    boolean isComplete() {
        return stable >= written.get();
    }

    /** Writes that have returned. */
    long written() {
        return written.get();
    }

    /**
     * Flushes that have failed. If it grows between the write of contents and the end of the flush after it, they have
     * to be written again.
     */
    long failures() {
        return failures;
    }

    /**
     * Returns when all writes that returned before are stable, unless {@link #failures} has grown; does nothing if they
     * are.
     */
    void flush(Flush device) throws FsException {
        if (!begins(written.get())) {
            return;
        }
        boolean done = false;
        try {
            device.run();
            done = true;
        } finally {
            end(done);
        }
    }

    /**
     * Waits until {@code wanted} writes are stable or no flush runs; false if they are, else the caller is to do the
     * next one.
     */
    private boolean begins(long wanted) {
        lock.lock();
        try {
            while (running && stable < wanted) {
                (wanted <= covered ? served : late).awaitUninterruptibly();
            }
            if (stable >= wanted) {
                return false;
            }
            running = true;
            covered = written.get();
            Condition waiting = late;
            late = served;
            served = waiting;
            return true;
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, read without it
    private void end(boolean done) {
        lock.lock();
        try {
            running = false;
            served.signalAll();
            late.signal();
            if (done) {
                long flushed = covered;
                stable = flushed;
                onlyOnDevice.values().removeIf(last -> last <= flushed);
            } else {
                rewriter.writeAgain(stable);
                for (Long ino : onlyOnDevice.keySet()) {
                    onlyOnDevice.remove(ino);
                    losses.merge(ino, 1L, Long::sum);
                    unreported.put(ino, true);
                    unreportedToAll.set(true);
                    lossObserver.accept(ino);
                }
                failures = failures + 1;
            }
        } finally {
            lock.unlock();
        }
    }

    /** How often a file may have lost contents. */
    long losses(long ino) {
        return losses.getOrDefault(ino, 0L);
    }

    /** @throws FsException EIO if a file may have lost contents, and nobody was told */
    void tellLosses(long ino) throws FsException {
        if (!unreported.isEmpty() && unreported.remove(ino) != null) {
            throw new FsException(
                    Errno.EIO,
                    "the data device failed to flush, and may have lost what was written to inode " + ino
                            + ": write it again");
        }
    }

    /** @throws FsException EIO if any file may have lost contents since this was asked last */
    void tellLosses() throws FsException {
        if (unreportedToAll.get() && unreportedToAll.getAndSet(false)) {
            throw new FsException(
                    Errno.EIO,
                    "the data device failed to flush, and may have lost what was written to files: fsync says which"
                            + " ones");
        }
    }
}
