package org.scoutfs.nio;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.NotDirectoryException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.HeldEntry;

/**
 * Watches directories by looking at them again and again: so it sees what other mounts change too. The pause between
 * two polls grows with the time that one takes, so that large directories do not keep a processor busy.
 */
final class ScoutfsWatchService implements WatchService, Closeable {
    private static final Set<WatchEvent.Kind<?>> KINDS = Set.of(
            StandardWatchEventKinds.ENTRY_CREATE,
            StandardWatchEventKinds.ENTRY_DELETE,
            StandardWatchEventKinds.ENTRY_MODIFY,
            StandardWatchEventKinds.OVERFLOW);

    private static final long SHORTEST_PAUSE_NANOS = 200_000_000;
    private static final long PAUSES_FOR_EACH_SCAN = 20;

    private final ScoutfsFileSystem fs;
    private final Map<FileKey, DirectoryWatch> watches = new ConcurrentHashMap<>();

    private final LinkedBlockingQueue<Signal> signalled = new LinkedBlockingQueue<>();

    /** @param key null if the service is closed; that signal stays for all who wait */
    private record Signal(@Nullable WatchKey key) {}

    /** Guarded by this, which the thread that looks waits on. */
    private boolean closed;

    private ScoutfsWatchService(ScoutfsFileSystem fs) {
        this.fs = fs;
    }

    static ScoutfsWatchService open(ScoutfsFileSystem fs) throws IOException {
        ScoutfsWatchService service = new ScoutfsWatchService(fs);
        fs.enter();
        fs.keep(service);
        Thread.ofVirtual().name("scoutfs-watch").start(service::scan);
        return service;
    }

    boolean isOf(ScoutfsFileSystem other) {
        return fs.equals(other);
    }

    /** Until it is closed. */
    private void scan() {
        long pause = SHORTEST_PAUSE_NANOS;
        while (pauses(pause)) {
            long begin = System.nanoTime();
            watches.values().forEach(DirectoryWatch::scan);
            pause = Math.max(SHORTEST_PAUSE_NANOS, PAUSES_FOR_EACH_SCAN * (System.nanoTime() - begin));
        }
    }

    /** False when it is closed. */
    private synchronized boolean pauses(long nanos) {
        long end = System.nanoTime() + nanos;
        long left = nanos;
        while (!closed && left > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException _) {
                // nobody has this thread: what interrupts it closes something, and comes to an end
            }
            left = end - System.nanoTime();
        }
        return !closed;
    }

    private synchronized void checkOpen() {
        if (closed) {
            throw new ClosedWatchServiceException();
        }
    }

    /** Registers a directory, or changes what is wanted of one that is registered. */
    WatchKey register(ScoutfsPath path, WatchEvent.Kind<?>... wanted) throws IOException {
        Set<WatchEvent.Kind<?>> kinds = new HashSet<>();
        for (WatchEvent.Kind<?> kind : wanted) {
            if (!KINDS.contains(kind)) {
                throw new UnsupportedOperationException("no events of kind " + kind);
            }
            kinds.add(kind);
        }
        if (kinds.stream().allMatch(StandardWatchEventKinds.OVERFLOW::equals)) {
            throw new IllegalArgumentException("no events to watch " + path + " for");
        }
        checkOpen();
        try (var _ = fs.enter();
                HeldEntry place = fs.find(path, true)) {
            if (place.exists() && !place.isDirectory()) {
                throw new NotDirectoryException(path.toString());
            }
            FileKey key = fs.key(place.ino());
            synchronized (this) {
                checkOpen();
                DirectoryWatch known = watches.get(key);
                if (known == null) {
                    OpenFile directory = fs.vfs().open(fs.who(), place.ino(), 0);
                    known = DirectoryWatch.begin(this, path, directory);
                    watches.put(key, known);
                }
                known.want(kinds);
                return known;
            }
        } catch (FsException e) {
            throw Failures.of(e, path);
        }
    }

    void signal(DirectoryWatch watch) {
        signalled.add(new Signal(watch));
    }

    void forget(DirectoryWatch watch) {
        watches.values().remove(watch);
    }

    private @Nullable WatchKey taken(@Nullable Signal next) {
        if (next == null) {
            return null;
        }
        if (next.key() == null) {
            signalled.add(next);
            throw new ClosedWatchServiceException();
        }
        return next.key();
    }

    @Override
    public @Nullable WatchKey poll() {
        checkOpen();
        return taken(signalled.poll());
    }

    @Override
    public @Nullable WatchKey poll(long timeout, TimeUnit unit) throws InterruptedException {
        checkOpen();
        return taken(signalled.poll(timeout, unit));
    }

    @Override
    public WatchKey take() throws InterruptedException {
        checkOpen();
        WatchKey next = null;
        while (next == null) {
            next = taken(signalled.take());
        }
        return next;
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            notifyAll();
        }
        watches.values().forEach(DirectoryWatch::cancel);
        signalled.clear();
        signalled.add(new Signal(null));
        fs.letGo(this);
    }
}
