package org.scoutfs.fs.data;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.WaitCause;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.lock.ClusterLock;

/**
 * A trick: while a program reads a file in order and past the kernel's pages, where the kernel reads nothing ahead, the
 * workers fetch the next 4 MiB. Gain: where the device has 1 ms of latency, O_DIRECT reads about three times as fast.
 * Measured by {@code bench/run streams --latency-us 1000}.
 *
 * <p>A chunk is a copy of blocks that were written and had no page in memory when it was planned. It is used only while
 * the file has the same {@link Version}, so nothing has to drop it. Its transfer holds no lock: if the blocks go to
 * another file meanwhile, the version is another one. A chunk that fails, or that no worker has begun, is left to the
 * caller.
 *
 * <p>Safe for all threads. The lock is a leaf.
 */
final class Prefetch implements AutoCloseable {
    private static final int SHIFT = DataIo.BLOCK_SHIFT;
    private static final int SMALLEST_READ_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int MAX_AHEAD_BYTES = 4 * CHUNK_BYTES;
    private static final int MAX_CHUNKS = 16;
    private static final int MAX_STREAMS = 64;

    /** After so long a chunk gives way to that of another stream. */
    private static final long ABANDONED_NANOS = 1_000_000_000;

    /**
     * Equal as long as the contents of a file are.
     *
     * @param lockGeneration changes when another mount may have written
     * @param dataVersion changes with the size, which may zero the end of a block
     * @param writes of {@link ChangeStamps}
     */
    private record Version(long ino, long lockGeneration, long dataVersion, long writes) {}

    /** Where a stream will read next. A change of the file ends the stream. */
    private record Position(Version version, long offset) {}

    /** Offsets in the file: where it began, and up to where chunks were planned. */
    private record Stream(long start, long planned) {}

    private enum State {
        QUEUED,
        READING,
        READY,
        FAILED
    }

    /** Bytes {@code start..end-1} of a file. What changes is guarded by the lock. */
    private static final class Chunk {
        final Version version;
        final long start;
        final long end;
        final MemorySegment buffer;
        final long plannedNanos;
        State state = State.QUEUED;

        /** The list of chunks, the worker, and readers that wait or copy. The last one gives the buffer back. */
        int users = 1;

        Chunk(Version version, long start, long end, MemorySegment buffer, long plannedNanos) {
            this.version = version;
            this.start = start;
            this.end = end;
            this.buffer = buffer;
            this.plannedNanos = plannedNanos;
        }
    }

    private final DataContext data;
    private final Counter used;
    private final Arena arena = Arena.ofShared();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition transferred = lock.newCondition();

    // Guarded by the lock; the oldest first.
    private final LinkedHashMap<Position, Stream> streams = new LinkedHashMap<>();
    private final List<Chunk> chunks = new ArrayList<>();
    private final ArrayDeque<MemorySegment> buffers = new ArrayDeque<>();
    private boolean allocated;

    Prefetch(DataContext data) {
        this.data = data;
        this.used = data.fs().counters().get("data_prefetch_used_bytes");
    }

    /**
     * Notes a read that is wholly inside of the file, and fills as much of its beginning as was fetched. The caller
     * holds the group lock, under which it got {@code item}.
     *
     * @return how many bytes
     */
    long read(long ino, ClusterLock group, InodeItem item, long offset, MemorySegment dst) {
        if (dst.byteSize() < SMALLEST_READ_BYTES) {
            return 0;
        }
        Version version = new Version(ino, group.refreshGeneration(), item.dataVersion(), writes(ino));
        long end = offset + dst.byteSize();
        follow(version, group, item.size(), offset, end);
        long at = offset;
        Chunk chunk;
        while (at < end && (chunk = await(version, at)) != null) {
            long n = Math.min(end, chunk.end) - at;
            try {
                MemorySegment.copy(chunk.buffer, at - chunk.start, dst, at - offset, n);
            } finally {
                leave(chunk, end >= chunk.end);
            }
            at += n;
        }
        // A transfer that was waited for may have met blocks that were given up meanwhile.
        if (at == offset || writes(ino) != version.writes()) {
            return 0;
        }
        used.add(at - offset);
        return at - offset;
    }

    /** A writer changes pages under the extent lock, and the stamp only at its end. */
    private long writes(long ino) {
        Lock extentLock = data.locks().read(ino);
        extentLock.lock();
        try {
            return data.stamps().writes(ino);
        } finally {
            extentLock.unlock();
        }
    }

    // ---- planning

    /** Fetches ahead by half of what the stream has read, so that a short one wastes little. */
    private void follow(Version version, ClusterLock group, long size, long offset, long end) {
        long from;
        long to;
        lock.lock();
        try {
            Stream stream = streams.remove(new Position(version, offset));
            long start = stream == null ? offset : stream.start();
            from = Math.max(stream == null ? 0 : stream.planned(), end & -DataIo.BLOCK);
            long ahead = Math.min((offset - start) / 2, MAX_AHEAD_BYTES) - (from - end);
            to = from + Math.min(Math.max(0, ahead) & -CHUNK_BYTES, (size - from) & -DataIo.BLOCK);
            streams.put(new Position(version, end), new Stream(start, to));
            if (streams.size() > MAX_STREAMS) {
                streams.pollFirstEntry();
            }
        } finally {
            lock.unlock();
        }
        try {
            for (long block = from >>> SHIFT; block < to >>> SHIFT; ) {
                block = plan(version, group, block, to >>> SHIFT);
            }
        } catch (FsException ignored) {
            // The read that needs these extents reports it.
        }
    }

    /**
     * Has one chunk fetched from {@code block} on. @return where the next one begins; {@code limit} if there is none
     */
    private long plan(Version version, ClusterLock group, long block, long limit) throws FsException {
        long ino = version.ino();
        FileExtent extent;
        long end;
        Lock extentLock = data.locks().read(ino);
        extentLock.lock();
        try {
            end = data.pages().firstCached(ino, block, Math.min(limit - block, CHUNK_BYTES >>> SHIFT));
            extent = data.extents(ino, group).next(block);
        } finally {
            extentLock.unlock();
        }
        if (end == block || extent == null || !extent.contains(block) || !extent.isWritten() || extent.isOffline()) {
            return limit;
        }
        end = Math.min(end, extent.end());
        Chunk chunk = add(version, block << SHIFT, end << SHIFT);
        long blkno = extent.mapOf(block);
        // One that is not queued is taken for one that no worker has begun.
        return chunk != null && data.io().workers().tryExecute(() -> fetch(chunk, blkno)) ? end : limit;
    }

    /** Null if all buffers are in use. */
    private @Nullable Chunk add(Version version, long start, long end) {
        long now = data.fs().host().clock().nanoTime();
        lock.lock();
        try {
            if (!allocated) {
                MemorySegment all = PageMemory.allocateDense(arena, (long) MAX_CHUNKS * CHUNK_BYTES);
                for (long at = 0; at < all.byteSize(); at += CHUNK_BYTES) {
                    buffers.addLast(all.asSlice(at, CHUNK_BYTES));
                }
                allocated = true;
            }
            if (buffers.isEmpty() && !chunks.isEmpty() && now - chunks.getFirst().plannedNanos > ABANDONED_NANOS) {
                remove(chunks.getFirst());
            }
            MemorySegment buffer = buffers.pollFirst();
            if (buffer == null) {
                return null;
            }
            Chunk chunk = new Chunk(version, start, end, buffer, now);
            chunks.add(chunk);
            return chunk;
        } finally {
            lock.unlock();
        }
    }

    // ---- chunks

    private void fetch(Chunk chunk, long blkno) {
        lock.lock();
        try {
            if (chunk.state != State.QUEUED) {
                return;
            }
            chunk.state = State.READING;
            chunk.users++;
        } finally {
            lock.unlock();
        }
        State outcome = State.FAILED;
        try {
            data.io().read(blkno, chunk.buffer.asSlice(0, chunk.end - chunk.start));
            outcome = State.READY;
        } catch (FsException ignored) {
            // The read that needs these blocks tries again, and reports it.
        } finally {
            lock.lock();
            try {
                chunk.state = outcome;
                release(chunk);
                transferred.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** The chunk with this byte, for {@link #leave}; null if the caller has to read it. */
    private @Nullable Chunk await(Version version, long offset) {
        Chunk chunk = join(version, offset);
        if (chunk == null) {
            return null;
        }
        if (state(chunk) == State.READING) {
            CallerThread.beforeBlocking();
            lock.lock();
            try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.DEVICE, "the data device")) {
                while (chunk.state == State.READING) {
                    transferred.awaitUninterruptibly();
                }
            } finally {
                lock.unlock();
            }
        }
        if (state(chunk) == State.READY) {
            return chunk;
        }
        // Failed, or queued: the workers may have many writes before them.
        leave(chunk, true);
        return null;
    }

    private @Nullable Chunk join(Version version, long offset) {
        lock.lock();
        try {
            for (Chunk chunk : chunks) {
                if (chunk.start <= offset && offset < chunk.end && chunk.version.equals(version)) {
                    chunk.users++;
                    return chunk;
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private State state(Chunk chunk) {
        lock.lock();
        try {
            return chunk.state;
        } finally {
            lock.unlock();
        }
    }

    /** @param last no later read will need it */
    private void leave(Chunk chunk, boolean last) {
        lock.lock();
        try {
            if (last) {
                remove(chunk);
            }
            release(chunk);
        } finally {
            lock.unlock();
        }
    }

    private void remove(Chunk chunk) {
        if (chunks.remove(chunk)) {
            if (chunk.state == State.QUEUED) {
                chunk.state = State.FAILED;
            }
            release(chunk);
        }
    }

    private void release(Chunk chunk) {
        if (--chunk.users == 0) {
            // The next to be used, while the processor's cache still has it.
            buffers.addFirst(chunk.buffer);
        }
    }

    /** The workers have ended. */
    @Override
    public void close() {
        arena.close();
    }
}
