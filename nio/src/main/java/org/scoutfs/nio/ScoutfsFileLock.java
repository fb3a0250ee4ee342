package org.scoutfs.nio;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.format.wire.RangeLock;

/**
 * A lock of part of a file. To other mounts it is a lock of fcntl(2). Within this JVM locks must not overlap, whichever
 * mount of the volume the file was opened through.
 */
final class ScoutfsFileLock extends FileLock {
    /** Those that are held or waited for. Lists are replaced, never changed. */
    private static final ConcurrentHashMap<FileKey, List<ScoutfsFileLock>> HELD = new ConcurrentHashMap<>();

    /** Each lock is its own owner, far from the handles that FUSE gives on the same mount. */
    private static final AtomicLong LAST_OWNER = new AtomicLong(1L << 62);

    private final Handle file;
    private final long owner = LAST_OWNER.incrementAndGet();
    private volatile boolean released;

    ScoutfsFileLock(FileChannel channel, Handle file, long position, long size, boolean shared) {
        super(channel, position, sizeOf(position, size), shared);
        this.file = file;
    }

    ScoutfsFileLock(AsynchronousFileChannel channel, Handle file, long position, long size, boolean shared) {
        super(channel, position, sizeOf(position, size), shared);
        this.file = file;
    }

    /** 0 stands for all that may ever follow. */
    private static long sizeOf(long position, long size) {
        return size == 0 ? Long.MAX_VALUE - Math.max(0, position) : size;
    }

    /**
     * Enters it among those of this JVM, before it is asked for.
     *
     * @throws OverlappingFileLockException if one of them overlaps, of whatever kind
     */
    ScoutfsFileLock reserve() {
        HELD.compute(file.key(), (_, held) -> {
            List<ScoutfsFileLock> more = new ArrayList<>(held == null ? List.of() : held);
            if (more.stream().anyMatch(other -> other.overlaps(position(), size()))) {
                throw new OverlappingFileLockException();
            }
            more.add(this);
            return more;
        });
        return this;
    }

    RangeLock range() {
        boolean toTheEnd = size() == 0 || position() + size() == Long.MAX_VALUE;
        return new RangeLock(
                owner, false, !isShared(), position(), toTheEnd ? Long.MAX_VALUE : position() + size() - 1);
    }

    static void releaseAll(Handle file) {
        for (ScoutfsFileLock lock : HELD.getOrDefault(file.key(), List.of())) {
            if (file.equals(lock.file)) {
                lock.end();
            }
        }
    }

    /** Gives up the lock, or its reservation. May be repeated. */
    void end() {
        released = true;
        file.unlock(owner);
        HELD.computeIfPresent(file.key(), (_, held) -> {
            List<ScoutfsFileLock> rest = new ArrayList<>(held);
            rest.remove(this);
            return rest.isEmpty() ? null : rest;
        });
    }

    @Override
    public boolean isValid() {
        return !released && acquiredBy().isOpen() && file.keepsLocks();
    }

    @Override
    public void release() throws IOException {
        if (!acquiredBy().isOpen()) {
            throw new ClosedChannelException();
        }
        end();
    }
}
