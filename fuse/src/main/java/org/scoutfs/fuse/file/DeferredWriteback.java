package org.scoutfs.fuse.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.vfs.Vfs;

/**
 * Write-back of mapped pages that arrives while the cluster has no leader, so that the file system can take no change.
 * fsync(2), sync(2) and truncate(2) wait for the kernel's part in a way that not even a kill ends; so the kernel is
 * answered after a moment, and the bytes wait here.
 *
 * <p>A request that looks at the contents of such a file, changes, syncs or closes it waits until they are written, and
 * so does a revocation of its lock: that wait can be given up. Stores of one file are written in order by a thread of
 * its own, since files may wait for each other's locks. Safe for all threads; while there are none a request costs a
 * volatile read.
 */
public final class DeferredWriteback {
    /** Limit of the bytes kept here. Beyond it, write-back waits in the kernel. */
    private static final long MAX_BYTES = 64L << 20;

    private static final int ATTEMPTS = 5;
    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final System.Logger LOG = System.getLogger(DeferredWriteback.class.getName());

    /** The bytes are never compared. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Store(OpenFile file, long offset, byte[] bytes) {}

    /** Is informed with the lock of the stores held, so it must not wait. */
    public interface Observer {
        /** The file has stores here, before the kernel gets its answer. */
        default void deferred(long ino) {}

        /** It has none any more: the file system has taken them, unless they were {@link #lost}. */
        default void written(long ino) {}

        /** One of them cannot be written. */
        default void lost(long ino) {}
    }

    private final Vfs vfs;
    private final HostClock clock;
    private final HostThreads threads;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition written = lock.newCondition();

    /** By inode number; the first one is being written. */
    @GuardedBy("lock")
    private final Map<Long, ArrayDeque<Store>> files = new HashMap<>();

    /** Files whose next sync has to say that something is lost. */
    @GuardedBy("lock")
    private final Set<Long> lost = new HashSet<>();

    private final AtomicLong bytes = new AtomicLong();

    private volatile boolean any;
    private volatile Observer observer = new Observer() {};

    public DeferredWriteback(Vfs vfs, HostClock clock, HostThreads threads) {
        this.vfs = vfs;
        this.clock = clock;
        this.threads = threads;
    }

    /** Before the first store. */
    public void setObserver(Observer newObserver) {
        observer = newObserver;
    }

    /** Whether there is nothing to look after. */
    public boolean isEmpty() {
        return !any;
    }

    /** Whether more may be taken over; else the kernel has to wait. */
    public boolean hasRoom() {
        return bytes.get() < MAX_BYTES;
    }

    /** Whether earlier stores of this file are here, which later ones must not overtake. */
    public boolean has(long ino) {
        lock.lock();
        try {
            return files.containsKey(ino);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes over what the kernel writes back, by a handle that is open until {@link #await} says that it is written.
     */
    public void take(Handle handle, long offset, MemorySegment data) {
        OpenFile file = handle.file;
        Store store = new Store(file, offset, data.toArray(ValueLayout.JAVA_BYTE));
        bytes.addAndGet(store.bytes.length);
        ArrayDeque<Store> started = null;
        lock.lock();
        try {
            any = true;
            ArrayDeque<Store> stores = files.get(file.ino());
            if (stores == null) {
                stores = started = new ArrayDeque<>();
                files.put(file.ino(), stores);
                observer.deferred(file.ino());
            }
            stores.add(store);
        } finally {
            lock.unlock();
        }
        if (started != null) {
            start(store, started);
        }
    }

    private void start(Store first, ArrayDeque<Store> stores) {
        boolean started = false;
        try {
            threads.virtual("fuse-late-stores", () -> write(first, stores));
            started = true;
        } finally {
            if (!started) {
                abandon(first.file.ino(), stores);
            }
        }
    }

    /** @param stores of one file; this is the first */
    private void write(Store first, ArrayDeque<Store> stores) {
        Store store = first;
        try {
            while (store != null) {
                FsException failure = tryToWrite(store);
                store = next(store.file.ino(), stores, failure);
            }
        } finally {
            if (store != null) {
                abandon(store.file.ino(), stores);
            }
        }
    }

    /**
     * After an unexpected failure of the thread that writes them, which ends the mount. A revocation that waits for
     * these stores, and with it another mount, goes on. For the observer they stay deferred: they die with the process.
     */
    private void abandon(long ino, ArrayDeque<Store> stores) {
        lock.lock();
        try {
            lost.add(ino);
            files.remove(ino, stores);
            stores.forEach(store -> bytes.addAndGet(-store.bytes.length));
            written.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Null if all of the file are written. */
    private @Nullable Store next(long ino, ArrayDeque<Store> stores, @Nullable FsException failure) {
        lock.lock();
        try {
            if (failure != null) {
                observer.lost(ino);
            }
            if (failure != null && lost.add(ino)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "inode {0}: bytes stored through a mapping are lost: {1}",
                        Long.toString(ino),
                        failure.getMessage());
            }
            bytes.addAndGet(-stores.remove().bytes.length);
            if (stores.isEmpty()) {
                files.remove(ino);
                observer.written(ino);
                any = !files.isEmpty() || !lost.isEmpty();
                written.signalAll();
            }
            return stores.peek();
        } finally {
            lock.unlock();
        }
    }

    /** @return why it cannot be written, null if it is */
    private @Nullable FsException tryToWrite(Store store) {
        for (int attempt = 1; ; attempt++) {
            try {
                int taken = vfs.writeMapped(store.file, store.offset, MemorySegment.ofArray(store.bytes));
                if (taken == store.bytes.length) {
                    return null;
                }
                throw new FsException(Errno.EIO, "only " + taken + " bytes were taken");
            } catch (FsException e) {
                if (attempt == ATTEMPTS || e.errno() == Errno.ENOLINK) {
                    return e;
                }
            }
            try {
                clock.sleep(PAUSE_NANOS);
            } catch (InterruptedException ignored) {
                // The next attempt comes earlier.
            }
        }
    }

    /** As {@link #await} for work that has begun and cannot be given up. */
    public void awaitWritten(long first, long last) {
        lock.lock();
        try {
            while (anyWithin(first, last)) {
                written.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits for those of one file. */
    public void await(long ino) throws FsException {
        if (any) {
            await(ino, ino);
        }
    }

    /**
     * Waits for those of a range of inode numbers, unsigned, both ends included.
     *
     * @throws FsException EINTR if the caller is being killed
     */
    public void await(long first, long last) throws FsException {
        boolean reported = false;
        lock.lock();
        try {
            while (anyWithin(first, last)) {
                if (!reported) {
                    reported = true;
                    lock.unlock();
                    try {
                        CallerThread.beforeBlocking();
                    } finally {
                        lock.lock();
                    }
                    continue;
                }
                if (CallerThread.begin(EndsBy.KILL, this::wake)) {
                    written.awaitUninterruptibly();
                }
                if (CallerThread.end(EndsBy.KILL)) {
                    throw CallerThread.killed("what was stored through a mapping");
                }
            }
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private boolean anyWithin(long first, long last) {
        return files.keySet().stream()
                .anyMatch(ino -> Long.compareUnsigned(first, ino) <= 0 && Long.compareUnsigned(ino, last) <= 0);
    }

    private void wake() {
        lock.lock();
        try {
            written.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** EIO once for each file of which something could not be written. */
    public void checkLost(long ino) throws FsException {
        lock.lock();
        try {
            if (lost.remove(ino)) {
                any = !files.isEmpty() || !lost.isEmpty();
                throw new FsException(Errno.EIO, "what was stored through a mapping is lost");
            }
        } finally {
            lock.unlock();
        }
    }
}
