package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/**
 * The times at which programs on any host last read files. This host's mount is asked directly, and the agents of other
 * hosts report through the stores. Not thread-safe.
 */
final class RecentReads {
    /**
     * The minimum time between two loads of the read times. While programs wait for space, releasing restarts several
     * times a second, and requests to buckets are billed.
     */
    private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ArchiveContext context;
    private Map<Long, Long> here = Map.of();
    private long nextNanos;

    RecentReads(ArchiveContext context) {
        this.context = context;
        this.nextNanos = context.clock().nanoTime();
    }

    /** Loads the read times again, unless they were loaded recently. */
    void refresh() throws FsException {
        if (context.clock().nanoTime() - nextNanos < 0) {
            return;
        }
        here = context.volume().readTimes();
        for (ArchiveStore store : context.stores().answering()) {
            try {
                context.stores().run(store, store.reads()::load);
            } catch (IOException e) {
                // Ignored: missing read times only affect the order of releases. The check of the copies reports the
                // store's failure.
            }
        }
        nextNanos = context.clock().nanoTime() + LOAD_NANOS;
    }

    /** Returns the Unix time at which a file was last read; 0 if none is known. */
    long last(long ino) {
        long last = here.getOrDefault(ino, 0L);
        for (ArchiveStore store : context.stores().all()) {
            last = Math.max(last, store.reads().last(ino));
        }
        return last;
    }
}
