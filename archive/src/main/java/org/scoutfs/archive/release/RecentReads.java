package org.scoutfs.archive.release;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.error.FsException;

/**
 * When programs on any host have last read files. The mount of this host is asked directly, and the agents of the
 * others report through the stores. One thread.
 */
final class RecentReads {
    /** While programs wait for space, releasing begins anew several times a second. Requests to buckets are billed. */
    private static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ArchiveContext context;
    private Map<Long, Long> here = Map.of();
    private long nextNanos;

    RecentReads(ArchiveContext context) {
        this.context = context;
        this.nextNanos = context.clock().nanoTime();
    }

    /** Reads the times anew if they are old. */
    void refresh() throws FsException {
        if (context.clock().nanoTime() - nextNanos < 0) {
            return;
        }
        here = context.volume().readTimes();
        for (ArchiveStore store : context.stores().answering()) {
            try {
                context.stores().run(store, store.reads()::load);
            } catch (IOException e) {
                // Only the order of releases suffers. The check of the copies reports the store.
            }
        }
        nextNanos = context.clock().nanoTime() + LOAD_NANOS;
    }

    /** Returns the Unix time; 0 if none is known. */
    long last(long ino) {
        long last = here.getOrDefault(ino, 0L);
        for (ArchiveStore store : context.stores().all()) {
            last = Math.max(last, store.reads().last(ino));
        }
        return last;
    }
}
