package org.scoutfs.fuse.size;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.WaitCause;
import org.scoutfs.vfs.Vfs;

/**
 * Lets other mounts see, while close(2) runs, how long a file has become. Their kernels send no request when a program
 * touches a mapping behind the end that they know: the program gets SIGBUS. The last moment at which this mount can
 * prevent that is close(2), after which programs tell each other that the file is complete.
 *
 * <p>The other mount's part is {@link GrownFiles}: it looks a size up soon after it has lost the lock, and gives the
 * lock up again only when its kernel knows the size. So this mount lets it have the lock once and then takes it back.
 * That takes as long as two changes of hands.
 *
 * <p>A close depends on no other mount: it ends after a tenth of a second unless one of them has begun to look, and
 * after half a second in any case. Mounts that look later find the size by themselves. Only handles that others can
 * have an interest in send a FLUSH. A file that is closed again and again is waited for once a second, or twice a
 * minute if no mount looked. Safe for all threads.
 */
public final class ClosedFiles {
    /**
     * {@link GrownFiles} asks for a lost lock after a few milliseconds, unless the file has been changing for a while.
     */
    private static final long ASKED_NANOS = 100_000_000;

    /** A close takes no longer, whatever the cluster does. */
    private static final long LONGEST_CLOSE_NANOS = 500_000_000;

    private static final long PAUSE_NANOS = 1_000_000_000;

    /** After a wait that was in vain. */
    private static final long LONG_PAUSE_NANOS = 30 * PAUSE_NANOS;

    /** Files that were waited for lately; more are not waited for. */
    private static final int MOST = 1024;

    private static final System.Logger LOG = System.getLogger(ClosedFiles.class.getName());

    private final Vfs vfs;
    private final HostThreads threads;
    private final HostClock clock;
    private final Counter waits;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    @GuardedBy("lock")
    private final List<Closing> closing = new ArrayList<>();

    /** A close that waits, or did so within the last pause. */
    private static final class Closing {
        final long ino;
        final long startNanos;
        boolean asked;
        boolean done;

        /** Another mount has the file open, but did not look. */
        boolean inVain;

        Closing(long ino, long startNanos) {
            this.ino = ino;
            this.startNanos = startNanos;
        }

        boolean isOver(long now) {
            return done && now - startNanos > (inVain ? LONG_PAUSE_NANOS : PAUSE_NANOS);
        }
    }

    public ClosedFiles(Vfs vfs, Host host, Counters counters) {
        this.vfs = vfs;
        this.threads = host.threads();
        this.clock = host.clock();
        this.waits = counters.get("fuse_closes_shared");
    }

    /** Another mount wants to look at these inodes (unsigned, both included), or to change them. */
    public void asked(long firstIno, long lastIno) {

        lock.lock();
        try {
            for (Closing one : closing) {
                if (Long.compareUnsigned(firstIno, one.ino) <= 0 && Long.compareUnsigned(one.ino, lastIno) <= 0) {
                    one.asked = true;
                }
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * A program closes a file that it has written up to {@code writtenEnd}. Asking others needs a leader and the lock,
     * which may be long in coming, and the kernel itself waits for this answer until it has it: so a thread of its own
     * asks, and the close goes on without it after a while, or when the program is being killed.
     */
    public void closed(long ino, long writtenEnd) {
        Closing mine = begin(ino);
        if (mine == null) {
            return;
        }
        threads.virtual("fuse-close", () -> announce(mine, writtenEnd));
        CallerThread.beforeBlocking();
        lock.lock();
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.LEADER, "others hear of a closed file")) {
            long end = mine.startNanos + LONGEST_CLOSE_NANOS;
            boolean waits = true;
            while (waits && !mine.done) {
                waits = CallerThread.begin(EndsBy.KILL, this::wake) && await(end);
                waits &= !CallerThread.end(EndsBy.KILL);
            }
        } finally {
            lock.unlock();
        }
    }

    private void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void announce(Closing mine, long writtenEnd) {
        try {
            if (writtenEnd >= vfs.getattr(mine.ino).size() && vfs.isUsedElsewhere(mine.ino)) {
                waits.increment();
                if (isAsked(mine)) {
                    vfs.isUsedElsewhere(mine.ino);
                }
            }
        } catch (FsException e) {
            // Nothing is lost: the other mounts look the size up by themselves, a little later.
            LOG.log(System.Logger.Level.DEBUG, "inode {0} is closed without a word to others: {1}", mine.ino, e);
        } finally {
            lock.lock();
            try {
                mine.done = true;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Null: it was waited for a moment ago, or is still. */
    private @Nullable Closing begin(long ino) {
        long now = clock.nanoTime();
        lock.lock();
        try {
            closing.removeIf(one -> one.isOver(now));
            if (closing.size() == MOST || closing.stream().anyMatch(one -> one.ino == ino)) {
                return null;
            }
            Closing mine = new Closing(ino, now);
            closing.add(mine);
            return mine;
        } finally {
            lock.unlock();
        }
    }

    private boolean isAsked(Closing mine) {
        long end = clock.nanoTime() + ASKED_NANOS;
        lock.lock();
        try {
            while (!mine.asked && await(end)) {}
            mine.inVain = !mine.asked;
            return mine.asked;
        } finally {
            lock.unlock();
        }
    }

    /** Returns at any change. @return false: it is too late */
    @GuardedBy("lock")
    private boolean await(long endNanos) {
        long left = endNanos - clock.nanoTime();
        if (left <= 0) {
            return false;
        }
        try {
            clock.awaitNanos(lock, changed, left);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
