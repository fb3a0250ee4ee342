package org.scoutfs.fs.data;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.error.FsException;

/**
 * Flushes the data device in the background while much is written. A device with a large write cache otherwise empties
 * it during the next commit, for which all writers wait. This optimization shortens staging large files by about a
 * tenth on such a device ({@code bench/run transfers large}). Thread-safe.
 */
final class EarlyFlush {
    /** The number of written pages after which a flush begins: 64 MiB. */
    static final int PAGES = 16_384;

    private final DataIo io;
    private final AtomicLong unflushedPages = new AtomicLong();
    private final AtomicBoolean running = new AtomicBoolean();

    EarlyFlush(DataIo io) {
        this.io = io;
    }

    /** Returns a write that counts its pages when it has ended, and then flushes if that is due and no other does. */
    Runnable after(Runnable write, int pages) {
        return () -> {
            write.run();
            if (unflushedPages.addAndGet(pages) >= PAGES && running.compareAndSet(false, true)) {
                flush();
            }
        };
    }

    private void flush() {
        try {
            unflushedPages.set(0);
            io.flush();
        } catch (FsException e) {
            // StableWrites has made the pages dirty again, and reports those that have left memory to the next fsync.
        } finally {
            running.set(false);
        }
    }
}
