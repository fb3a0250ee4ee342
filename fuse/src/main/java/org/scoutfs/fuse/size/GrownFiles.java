package org.scoutfs.fuse.size;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.LongTable;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fuse.file.Handles;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.vfs.Vfs;

/**
 * Tells the kernel that other mounts have made files longer that are open here.
 *
 * <p>It asks for a size when a program opens a file, looks at its attributes or reads beyond the end; but not when one
 * touches a page of a mapping: behind the end that the kernel knows that is SIGBUS, and nobody is asked
 * ({@code filemap_fault} in its mm/filemap.c). So when the lock of an open file has gone to another mount the size is
 * looked up without being asked for:
 *
 * <ul>
 *   <li>with the next READ of the file, before it is answered: what it brings may be what makes a program look behind
 *       the old end;
 *   <li>soon in any case, for programs hear of it in other ways, too. That takes the lock from the mount that makes the
 *       file longer, so the pauses grow while it goes on changing;
 *   <li>when a program gets a file lock from another mount.
 * </ul>
 *
 * <p>A size that is too large would be worse than one that is too small. It is sent only if the file was not truncated
 * here since it was looked up; and a revocation or a truncation waits until it is sent.
 */
public final class GrownFiles implements AutoCloseable {
    private static final long FIRST_PAUSE_NANOS = 2_000_000;
    private static final long LONGEST_PAUSE_NANOS = 5_000_000_000L;

    /** A file that was left alone for so many pauses begins with the first again. */
    private static final int CALM = 16;

    /** Sizes of more are found when a program looks. */
    private static final int MOST = 4096;

    private static final int SLOTS = 1024;

    private final Vfs vfs;
    private final Handles handles;
    private final LongConsumer watchAgain;
    private final HostThreads threads;
    private final SizeSender sender;
    private final HostClock clock;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Files whose lock was lost lately. */
    @GuardedBy("lock")
    private final LongTable<Grown> files = new LongTable<>();

    /** Files whose size is being sent. */
    @GuardedBy("lock")
    private final List<Long> sending = new ArrayList<>();

    @GuardedBy("lock")
    private @Nullable Watch watch;

    @GuardedBy("lock")
    private boolean closed;

    /** Truncations of files that share a slot. */
    private final AtomicIntegerArray truncations = new AtomicIntegerArray(SLOTS);

    /** Most mounts are alone most of the time: they read this and nothing else. */
    private volatile boolean any;

    /** @param watchAgain has {@link #revoked} called for a file when its lock goes next */
    public GrownFiles(Vfs vfs, Handles handles, LongConsumer watchAgain, SizeSender sender, Host host) {
        this.vfs = vfs;
        this.handles = handles;
        this.watchAgain = watchAgain;
        this.threads = host.threads();
        this.sender = sender;
        this.clock = host.clock();
    }

    private static final class Grown {
        /** The kernel's size is from before. */
        boolean stale;

        long revokedNanos;
        long pauseNanos = FIRST_PAUSE_NANOS;

        long dueNanos() {
            return revokedNanos + pauseNanos;
        }
    }

    /** To compare with later, see {@link #send}. */
    public int truncations(long ino) {
        return truncations.get(slot(ino));
    }

    private static int slot(long ino) {
        return LongTable.hash(ino) & SLOTS - 1;
    }

    /** The locks of these files, which were opened here, have gone. */
    public void revoked(long[] inos) {
        if (inos.length > 0) {
            markStale(inos, true);
        }
    }

    /** This mount has made an open file longer, and the kernel may not have noted that yet. */
    public void grownHere(long ino) {
        markStale(new long[] {ino}, false);
    }

    private void markStale(long[] inos, boolean lockHasGone) {
        long now = clock.nanoTime();
        lock.lock();
        try {
            for (long ino : inos) {
                Grown file = files.get(ino);
                if (file == null && files.size() < MOST) {
                    file = new Grown();
                    files.put(ino, file);
                } else if (file != null && lockHasGone) {
                    boolean calm = now - file.revokedNanos > CALM * file.pauseNanos;
                    file.pauseNanos = calm ? FIRST_PAUSE_NANOS : Math.min(2 * file.pauseNanos, LONGEST_PAUSE_NANOS);
                }
                if (file != null) {
                    file.revokedNanos = now;
                    file.stale = true;
                }
            }
            any = true;
            if (watch == null && !closed) {
                watch = new Watch();
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether the kernel's size of an open file may be from before its lock was lost: what is on its way has not
     * arrived.
     */
    public boolean isStale(long ino) {
        if (!any) {
            return false;
        }
        lock.lock();
        try {
            Grown file = files.get(ino);
            return file != null && file.stale || sending.contains(ino);
        } finally {
            lock.unlock();
        }
    }

    /**
     * The size of a file was found out, and its cluster lock is held: a revocation of it waits until {@link #send} is
     * over.
     *
     * @return whether the kernel is to hear it; then {@link #send} must follow, and nothing that waits may come in
     *     between
     */
    public boolean hold(long ino) {
        if (!any) {
            return false;
        }
        lock.lock();
        try {
            Grown file = files.get(ino);
            if (file == null || !file.stale || closed) {
                return false;
            }
            file.stale = false;
            sending.add(ino);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * The kernel hears a size after {@link #hold}, unless the file was truncated here since it was found out.
     *
     * @param truncationsBefore {@link #truncations} before that
     */
    public void send(long ino, long sizeBytes, int truncationsBefore) {
        boolean sent = false;
        try {
            sent = truncations(ino) == truncationsBefore && (sizeBytes == 0 || sender.send(ino, sizeBytes));
            watchAgain.accept(ino);
        } finally {
            lock.lock();
            try {
                sending.remove((Long) ino);
                Grown file = files.get(ino);
                if (!sent && file != null) {
                    file.stale = true;
                    file.revokedNanos = clock.nanoTime();
                }
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /**
     * The lock of these files (unsigned, both included) is about to go, and still held: what has not been looked up is
     * looked up now. A close on another mount waits for that. Returns when no size is on its way.
     */
    public void sendAll(long firstIno, long lastIno) {
        if (any) {
            // A new leader demands a lock again that has gone already, and grants it only after the answer.
            if (vfs.knowsSize(firstIno)) {
                staleAndOpen(firstIno, lastIno).forEach(this::refresh);
            }
            await(firstIno, lastIno);
        }
    }

    /** Returns when the kernel knows how long all open files have become, or the caller is being killed. */
    public void sendAll() {
        if (any) {
            staleAndOpen(0, -1).forEach(this::tryRefresh);
            await(0, -1);
        }
    }

    private List<Long> staleAndOpen(long firstIno, long lastIno) {
        List<Long> stale = new ArrayList<>();
        lock.lock();
        try {
            for (long ino : files.keys()) {
                Grown file = files.get(ino);
                if (file != null && file.stale && within(firstIno, ino, lastIno)) {
                    stale.add(ino);
                }
            }
        } finally {
            lock.unlock();
        }
        return handles.open(stale);
    }

    private static boolean within(long firstIno, long ino, long lastIno) {
        return Long.compareUnsigned(firstIno, ino) <= 0 && Long.compareUnsigned(ino, lastIno) <= 0;
    }

    private void refresh(long ino) {
        if (!tryRefresh(ino)) {
            // Deleted, or the mount ends: there is nothing to tell.
            forget(List.of(ino));
        }
    }

    private boolean tryRefresh(long ino) {
        int truncationsBefore = truncations(ino);
        HeldSize size = new HeldSize(ino);
        try {
            vfs.readSize(ino, size);
            if (size.held) {
                send(ino, size.bytes, truncationsBefore);
            }
            return true;
        } catch (FsException e) {
            return false;
        }
    }

    /**
     * A file was truncated here, and the kernel will have its size from the answer. Returns when no older size can come
     * after it.
     */
    public void truncated(long ino) {
        truncations.incrementAndGet(slot(ino));
        await(ino, ino);
    }

    /**
     * Returns when no size is on its way that was looked up before a revocation of these files (unsigned, both
     * included) was known.
     */
    public void await(long firstIno, long lastIno) {
        if (!any) {
            return;
        }
        lock.lock();
        try {
            while (sending.stream().anyMatch(ino -> within(firstIno, ino, lastIno))) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** No file is looked after any more. Returns when no operation of the file system is under way for it. */
    @Override
    public void close() {
        Watch running;
        lock.lock();
        try {
            closed = true;
            running = watch;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (running != null) {
            running.end();
        }
    }

    /** A size that was read by itself. */
    private final class HeldSize implements PageFill {
        private final long ino;
        private long bytes;
        private boolean held;

        HeldSize(long ino) {
            this.ino = ino;
        }

        @Override
        public void begun() {}

        @Override
        public void done() {}

        @Override
        public void done(long sizeBytes) {
            bytes = sizeBytes;
            held = hold(ino);
        }
    }

    /** Looks sizes up when no READ has. Its waits for locks end with the mount. */
    private final class Watch implements CallerThread {
        private final Object wakeLock = new Object();

        @GuardedBy("wakeLock")
        private @Nullable Runnable wake;

        @GuardedBy("wakeLock")
        private boolean ended;

        private final Thread thread = threads.platform("fuse-sizes", () -> CallerThread.runAs(this, this::run));

        private void run() {
            for (List<Long> due = awaitDue(); !due.isEmpty(); due = awaitDue()) {
                List<Long> open = handles.open(due);
                due.removeAll(open);
                forget(due);
                open.forEach(GrownFiles.this::refresh);
            }
        }

        /** Empty: it is over. */
        private List<Long> awaitDue() {
            lock.lock();
            try {
                while (!closed) {
                    long now = clock.nanoTime();
                    long next = Long.MAX_VALUE;
                    List<Long> due = new ArrayList<>();
                    for (long ino : files.keys()) {
                        Grown file = files.get(ino);
                        if (file == null) {
                            continue;
                        }
                        long left = file.dueNanos() - now;
                        if (!file.stale) {
                            if (-left > CALM * file.pauseNanos) {
                                files.remove(ino);
                            }
                        } else if (left <= 0) {
                            due.add(ino);
                        } else {
                            next = Math.min(next, left);
                        }
                    }
                    any = files.size() > 0;
                    if (!due.isEmpty()) {
                        return due;
                    }
                    if (next == Long.MAX_VALUE) {
                        changed.awaitUninterruptibly();
                    } else {
                        clock.awaitNanos(lock, changed, next);
                    }
                }
            } catch (InterruptedException e) {
                // The watch ends.
            } finally {
                lock.unlock();
            }
            return List.of();
        }

        @Override
        public boolean onWait(EndsBy reason, Runnable newWake) {
            if (reason != EndsBy.RESTART) {
                return true;
            }
            synchronized (wakeLock) {
                wake = newWake;
                return !ended;
            }
        }

        @Override
        public boolean onWaitEnd(EndsBy reason) {
            if (reason != EndsBy.RESTART) {
                return false;
            }
            synchronized (wakeLock) {
                wake = null;
                return ended;
            }
        }

        void end() {
            Runnable waiting;
            synchronized (wakeLock) {
                ended = true;
                waiting = wake;
            }
            if (waiting != null) {
                waiting.run();
            }
            Uninterruptibly.await(thread::join);
        }
    }

    private void forget(List<Long> inos) {
        lock.lock();
        try {
            inos.forEach(files::remove);
        } finally {
            lock.unlock();
        }
    }
}
