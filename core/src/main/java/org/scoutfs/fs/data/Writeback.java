package org.scoutfs.fs.data;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.trans.DirtyData;

/**
 * Decides when dirty pages are written to the device: some in the background while they become many, all of them in a
 * commit. Pages of all files are written together in the order of their blocks, so that many small files written one
 * after the other are few large transfers.
 *
 * <p>At most 3/4 of the cache may be dirty: a writer reserves pages before it changes anything and waits then. A page
 * is written by one transfer at a time; if it is changed during it, it stays dirty. A failed transfer leaves its pages
 * dirty. Safe for all threads.
 */
final class Writeback implements DirtyData {
    private static final long STREAM_BYTES = 4 << 20;

    private final PageCache cache;
    private final Frames frames;
    private final DataIo io;
    private final DirtyPages dirty;
    private final WritesUnderWay underWay = new WritesUnderWay();
    private final PageWriter writer;
    private final Counter waits;

    /** The background looks for dirty pages. */
    private final AtomicBoolean collecting = new AtomicBoolean();

    /** Failures of writes and flushes when the running commit began to write. Only the committing thread uses them. */
    private long failedBefore;

    private long failedFlushesBefore;

    Writeback(PageCache cache, Frames frames, DirtyPages dirty, DataIo io, Counters counters) {
        this.cache = cache;
        this.frames = frames;
        this.io = io;
        this.dirty = dirty;
        this.writer = new PageWriter(frames, io, dirty, underWay, counters);
        this.waits = counters.get("data_dirty_wait");
    }

    /** Pages dirty or being written now. */
    int dirtyPages() {
        return dirty.count();
    }

    // ---- room

    /**
     * Keeps room for pages about to become dirty, waiting for writes while too many are. What {@link PageCache#write}
     * did not use up is given back by {@link #unreserve}.
     *
     * @param pages at most 1/8 of the cache
     * @throws FsException EIO if there is no room and the device takes nothing
     */
    void reserve(int pages) throws FsException {
        if (dirty.tryReserve(pages)) {
            return;
        }
        waits.increment();
        CallerThread.beforeBlocking();
        long failedAtFirst = underWay.failed();
        while (true) {
            long seen = underWay.completions();
            if (dirty.tryReserve(pages)) {
                return;
            }
            underWay.checkNoneFailedSince(failedAtFirst);
            if (underWay.idle() && dirty.count() > 0) {
                startBackground();
            }
            underWay.awaitCompletionAfter(seen);
        }
    }

    void unreserve(int pages) {
        if (pages > 0 && dirty.unreserve(pages)) {
            underWay.roomMade();
        }
    }

    // ---- the background

    /** After a write: starts to write in the background if much became dirty. */
    void balance() {
        if (dirty.many()) {
            startBackground();
        }
    }

    /**
     * A file got new bytes. What it got up to the last boundary of 4 MiB will hardly change soon, so its way to the
     * device begins: streams keep the device busy, and fsync has little left to write.
     */
    void grown(long ino, long fromByte, long toByte) {
        long first = fromByte & -STREAM_BYTES;
        long end = toByte & -STREAM_BYTES;
        CachedFile file = first == end ? null : cache.file(ino);
        if (file == null) {
            return;
        }
        int[] found;
        synchronized (file) {
            found = file.framesIn(first >>> DataIo.BLOCK_SHIFT, (end >>> DataIo.BLOCK_SHIFT) - 1);
        }
        submit(PageBatch.mark(frames, found, found.length), null);
    }

    private void startBackground() {
        if (collecting.compareAndSet(false, true)) {
            dirty.writingBegins();
            boolean queued = false;
            try {
                underWay.begin();
                queued = io.workers().tryExecute(this::background);
            } finally {
                if (!queued) {
                    collecting.set(false);
                    underWay.end(0);
                }
            }
        }
    }

    private void background() {
        try {
            while (submitBatch(null)) {
                // there may be more
            }
        } finally {
            collecting.set(false);
            underWay.end(0);
        }
    }

    /**
     * Marks dirty pages as being written and hands them to the workers; returns whether there may be more.
     *
     * @param flush what the last of them does, if anything
     */
    private boolean submitBatch(@Nullable FlushAfterWrites flush) {
        PageBatch batch = PageBatch.ofDirty(frames, dirty.count());
        submit(batch, flush);
        return batch.full();
    }

    private void submit(PageBatch batch, @Nullable FlushAfterWrites flush) {
        for (int at = 0; at < batch.count(); ) {
            int from = at;
            int to = batch.partEnd(from);
            Runnable write = () -> writer.write(batch, from, to);
            Runnable part = flush == null ? write : flush.after(write);
            underWay.begin();
            if (!io.workers().tryExecute(part)) {
                part.run();
            }
            at = to;
        }
    }

    // ---- the commit

    @Override
    public void startWriteback() {
        failedBefore = underWay.failed();
        failedFlushesBefore = io.stable().failures();
        dirty.writingBegins();
        submitAll();
    }

    private void submitAll() {
        FlushAfterWrites flush = new FlushAfterWrites(io, underWay);
        while (dirty.count() > 0 && submitBatch(flush)) {
            // there may be more
        }
        flush.allSubmitted();
    }

    @Override
    public void finishWriteback() throws FsException {
        CallerThread.beforeBlocking();
        while (true) {
            underWay.awaitIdle();
            underWay.checkNoneFailedSince(failedBefore);
            checkNoFlushFailed();
            if (dirty.count() == 0) {
                break;
            }
            // pages that were changed while the background wrote them
            submitAll();
        }
        io.flush();
        checkNoFlushFailed();
    }

    /** After a failed flush, whoever's it was, pages are dirty again that were clean before. */
    private void checkNoFlushFailed() throws FsException {
        if (io.stable().failures() != failedFlushesBefore) {
            throw new FsException(Errno.EIO, "the data device failed to flush file contents");
        }
    }

    // ---- one file

    /**
     * Returns when blocks {@code first..last} of a file are on the device, not flushed. Whoever changes them meanwhile
     * is not waited for.
     */
    void writeRange(long ino, long first, long last) throws FsException {
        long failedAtFirst = underWay.failed();
        await(ino, first, last);
        CachedFile file = cache.file(ino);
        if (file != null) {
            int[] found;
            synchronized (file) {
                found = file.framesIn(first, last);
            }
            PageBatch batch = PageBatch.mark(frames, found, found.length);
            underWay.begin();
            writer.write(batch, 0, batch.count());
        }
        await(ino, first, last);
        underWay.checkNoneFailedSince(failedAtFirst);
    }

    /** Returns when everything that was written to a file before this call is on the device, not flushed. */
    void writeFile(long ino) throws FsException {
        CachedFile file = cache.file(ino);
        if (file == null) {
            return;
        }
        long failedAtFirst = underWay.failed();
        // What is being written may be as it was before the last change.
        awaitWrites(file);
        underWay.begin();
        PageBatch batch = PageBatch.ofFile(frames, file);
        writer.write(batch, 0, batch.count());
        awaitWrites(file);
        underWay.checkNoneFailedSince(failedAtFirst);
    }

    private void awaitWrites(CachedFile file) {
        while (true) {
            long seen = underWay.completions();
            synchronized (file) {
                if (file.writing == 0) {
                    return;
                }
            }
            CallerThread.beforeBlocking();
            underWay.awaitCompletionAfter(seen);
        }
    }

    /** Returns when no write of the pages of these blocks is under way that was when the call began. */
    private void await(long ino, long first, long last) {
        while (true) {
            long seen = underWay.completions();
            if (!inWriteback(ino, first, last)) {
                return;
            }
            CallerThread.beforeBlocking();
            underWay.awaitCompletionAfter(seen);
        }
    }

    private boolean inWriteback(long ino, long first, long last) {
        CachedFile file = cache.file(ino);
        if (file == null) {
            return false;
        }
        synchronized (file) {
            for (int frame : file.framesIn(first, last)) {
                if ((frames.state[frame] & Frames.WRITEBACK) != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Forgets the pages of these blocks, which the caller is about to write itself; no older write of them is under way
     * on return.
     */
    void drop(long ino, long first, long last) {
        while (true) {
            long seen = underWay.completions();
            if (cache.dropIdle(ino, first, last)) {
                return;
            }
            CallerThread.beforeBlocking();
            underWay.awaitCompletionAfter(seen);
        }
    }
}
