package org.scoutfs.app.bulk;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.progress.NowAndThen;
import org.scoutfs.error.FsException;

/**
 * Tells of a read that does not come back: contents that are in an archive are waited for until an agent brings them.
 * One thread reads, and another one, which is started here, looks at it each second.
 */
final class SlowReads implements AutoCloseable {
    private final Consumer<String> notice;
    private final ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("scoutfs-slow-reads").factory());
    private volatile @Nullable Read now;

    /** One read that is under way. */
    private record Read(String path, long sinceNanos, NowAndThen reminders) {}

    /** @param notice is given a line, by another thread */
    SlowReads(Consumer<String> notice) {
        this.notice = notice;
        var _ = watcher.scheduleWithFixedDelay(() -> poll(System.nanoTime()), 1, 1, TimeUnit.SECONDS);
    }

    /** Reads from an open file, into native memory. */
    long read(int fd, String path, long offset, MemorySegment to) throws FsException {
        begin(path, System.nanoTime());
        try {
            return Calls.read(fd, offset, to);
        } finally {
            now = null;
        }
    }

    /** Contents of an open file. */
    Contents contents(int fd, long size, String path) {
        return new Contents() {
            @Override
            public long nextData(long offset) throws FsException {
                return offset < size ? Calls.nextData(fd, offset) : size;
            }

            @Override
            public long nextHole(long offset) throws FsException {
                return Calls.nextHole(fd, offset);
            }

            @Override
            public long read(long offset, MemorySegment to) throws FsException {
                return SlowReads.this.read(fd, path, offset, to);
            }
        };
    }

    void begin(String path, long nanos) {
        now = new Read(path, nanos, new NowAndThen());
    }

    void poll(long nanos) {
        Read read = now;
        if (read != null && read.reminders.isTime(nanos - read.sinceNanos)) {
            notice.accept("waits for the contents of '" + read.path + "', "
                    + TimeUnit.NANOSECONDS.toSeconds(nanos - read.sinceNanos)
                    + " s so far. If they are in an archive, its agent must run on that mount: 'scoutfs"
                    + " status --long'");
        }
    }

    @Override
    public void close() {
        watcher.shutdownNow();
    }
}
