package org.scoutfs.fuse.restart;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.SortedMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.vfs.CacheOwner;

/**
 * Holds revocations back while requests are not served, which they may need. A step that is held when the process ends
 * has lowered no lock, so the leader asks the successor again. Safe for all threads.
 */
final class HeldRevocations implements CacheOwner {
    private final CacheOwner cache;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();

    @GuardedBy("lock")
    private boolean held;

    @GuardedBy("lock")
    private int running;

    HeldRevocations(CacheOwner cache, boolean held) {
        this.cache = cache;
        this.held = held;
    }

    void hold(boolean now) {
        lock.lock();
        try {
            held = now;
            released.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isAnyRunning() {
        lock.lock();
        try {
            return running > 0;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void expire(long firstIno) {
        run(() -> cache.expire(firstIno));
    }

    @Override
    public void revoke(long firstIno, long lastIno, boolean keepReadable) {
        run(() -> cache.revoke(firstIno, lastIno, keepReadable));
    }

    @Override
    public void revoked(long firstIno, long lastIno, boolean keepReadable) {
        run(() -> cache.revoked(firstIno, lastIno, keepReadable));
    }

    @Override
    public long[] grown(long ino, long sizeBytes) {
        long[][] readers = new long[1][];
        run(() -> readers[0] = cache.grown(ino, sizeBytes));
        return readers[0];
    }

    private void run(Runnable step) {
        lock.lock();
        try {
            while (held) {
                released.awaitUninterruptibly();
            }
            running++;
        } finally {
            lock.unlock();
        }
        try {
            step.run();
        } finally {
            lock.lock();
            try {
                running--;
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public Withheld withhold(long ino) {
        return cache.withhold(ino);
    }

    @Override
    public Withheld withholdAll(long ino) {
        return cache.withholdAll(ino);
    }

    @Override
    public void changed(long ino, boolean contents) {
        cache.changed(ino, contents);
    }

    @Override
    public void changed(SortedMap<Long, Boolean> inodes) {
        cache.changed(inodes);
    }
}
