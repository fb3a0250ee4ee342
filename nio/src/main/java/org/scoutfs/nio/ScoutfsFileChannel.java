package org.scoutfs.nio;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;

/** An open file. Reads and writes with one buffer again and again make no objects. */
final class ScoutfsFileChannel extends FileChannel {
    private final ScoutfsPath path;
    private final Handle handle;
    private final boolean readable;
    private final boolean writable;
    private final boolean append;

    /** Held by whoever uses the position, also while it waits for contents. */
    private final ReentrantLock positioned = new ReentrantLock();

    private long position;

    /** What was read or written last, as most programs use the same part of the same buffer again. */
    private @Nullable BufferMemory last;

    private record BufferMemory(ByteBuffer buffer, int position, int limit, MemorySegment memory) {
        @SuppressWarnings("ReferenceEquality") // buffers with equal contents are others
        boolean isOf(ByteBuffer other) {
            return buffer == other && position == other.position() && limit == other.limit();
        }
    }

    private ScoutfsFileChannel(ScoutfsPath path, OpenFile file) {
        this.path = path;
        this.readable = (file.flags() & Modes.O_ACCMODE) != Modes.O_WRONLY;
        this.writable = file.writable();
        this.append = (file.flags() & Modes.O_APPEND) != 0;
        this.handle = new Handle(path.getFileSystem(), file, this);
    }

    /** Takes over an open file; {@code path} is for messages. */
    static ScoutfsFileChannel open(ScoutfsPath path, OpenFile file) throws IOException {
        ScoutfsFileChannel channel = new ScoutfsFileChannel(path, file);
        channel.handle.begin();
        return channel;
    }

    /** What the engine is asked to do with the open file. */
    @FunctionalInterface
    private interface Request {
        long run() throws FsException, IOException;
    }

    private long ask(Request request) throws IOException {
        boolean done = false;
        try {
            begin();
            long answer = request.run();
            done = true;
            return answer;
        } catch (FsException e) {
            throw Failures.of(e, path);
        } finally {
            finish(done);
        }
    }

    /** A thread that the handle woke because somebody closed this is not an interrupted one. */
    private void finish(boolean done) throws AsynchronousCloseException {
        try {
            end(done);
        } catch (ClosedByInterruptException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            AsynchronousCloseException closed = new AsynchronousCloseException();
            closed.initCause(e);
            throw closed;
        }
    }

    private MemorySegment memory(ByteBuffer buffer) {
        BufferMemory known = last;
        if (known == null || !known.isOf(buffer)) {
            known = new BufferMemory(buffer, buffer.position(), buffer.limit(), MemorySegment.ofBuffer(buffer));
            last = known;
        }
        return known.memory();
    }

    /** -1 at the end of the file. */
    private int readAt(ByteBuffer dst, long offset) throws IOException {
        if (!dst.hasRemaining()) {
            return 0;
        }
        int count = 0;
        boolean done = false;
        try {
            begin();
            count = handle.read(offset, memory(dst));
            done = true;
        } catch (FsException e) {
            throw Failures.of(e, path);
        } finally {
            finish(done);
        }
        dst.position(dst.position() + count);
        return count == 0 ? -1 : count;
    }

    private int writeAt(ByteBuffer src, long offset) throws IOException {
        int written = 0;
        while (src.hasRemaining()) {
            int count = 0;
            boolean done = false;
            try {
                begin();
                count = handle.write(offset + written, memory(src));
                done = true;
            } catch (FsException e) {
                throw Failures.of(e, path);
            } finally {
                finish(done);
            }
            src.position(src.position() + count);
            written += count;
        }
        return written;
    }

    private void checkOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    void checkReadable() throws ClosedChannelException {
        checkOpen();
        if (!readable) {
            throw new NonReadableChannelException();
        }
    }

    void checkWritable() throws ClosedChannelException {
        checkOpen();
        if (!writable) {
            throw new NonWritableChannelException();
        }
    }

    static void checkNotNegative(long value, String what) {
        if (value < 0) {
            throw new IllegalArgumentException(what + " " + value + " is below 0");
        }
    }

    @Override
    public int read(ByteBuffer dst) throws IOException {
        checkReadable();
        checkNotReadOnly(dst);
        positioned.lock();
        try {
            int count = readAt(dst, position);
            position += Math.max(count, 0);
            return count;
        } finally {
            positioned.unlock();
        }
    }

    static void checkNotReadOnly(ByteBuffer dst) {
        if (dst.isReadOnly()) {
            throw new IllegalArgumentException("read-only buffer");
        }
    }

    @Override
    public long read(ByteBuffer[] dsts, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, dsts.length);
        checkReadable();
        for (int i = offset; i < offset + length; i++) {
            checkNotReadOnly(dsts[i]);
        }
        positioned.lock();
        try {
            long total = 0;
            for (int i = offset; i < offset + length; i++) {
                int wanted = dsts[i].remaining();
                int count = read(dsts[i]);
                if (count < wanted) {
                    return total == 0 ? count : total + Math.max(count, 0);
                }
                total += count;
            }
            return total;
        } finally {
            positioned.unlock();
        }
    }

    @Override
    public int read(ByteBuffer dst, long at) throws IOException {
        checkNotNegative(at, "position");
        checkReadable();
        checkNotReadOnly(dst);
        return readAt(dst, at);
    }

    @Override
    public int write(ByteBuffer src) throws IOException {
        checkWritable();
        positioned.lock();
        try {
            int count = writeAt(src, position);
            position = append ? size() : position + count;
            return count;
        } finally {
            positioned.unlock();
        }
    }

    @Override
    public long write(ByteBuffer[] srcs, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, srcs.length);
        checkWritable();
        positioned.lock();
        try {
            long total = 0;
            for (int i = offset; i < offset + length; i++) {
                total += write(srcs[i]);
            }
            return total;
        } finally {
            positioned.unlock();
        }
    }

    @Override
    public int write(ByteBuffer src, long at) throws IOException {
        checkNotNegative(at, "position");
        checkWritable();
        return writeAt(src, at);
    }

    @Override
    public long position() throws IOException {
        checkOpen();
        if (append) {
            return size();
        }
        positioned.lock();
        try {
            return position;
        } finally {
            positioned.unlock();
        }
    }

    @Override
    public FileChannel position(long newPosition) throws IOException {
        checkOpen();
        checkNotNegative(newPosition, "position");
        positioned.lock();
        try {
            position = newPosition;
        } finally {
            positioned.unlock();
        }
        return this;
    }

    @Override
    public long size() throws IOException {
        checkOpen();
        return ask(() -> handle.attributes().size());
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        checkOpen();
        checkNotNegative(size, "size");
        checkWritable();
        positioned.lock();
        try {
            if (size < size()) {
                setSize(size);
            }
            position = Math.min(position, size);
        } finally {
            positioned.unlock();
        }
        return this;
    }

    void setSize(long size) throws IOException {
        ask(() -> {
            handle.setSize(size);
            return size;
        });
    }

    @Override
    public void force(boolean metaData) throws IOException {
        checkOpen();
        ask(() -> {
            handle.sync(metaData);
            return 0;
        });
    }

    @Override
    public long transferTo(long from, long count, WritableByteChannel target) throws IOException {
        checkOpen();
        if (!target.isOpen()) {
            throw new ClosedChannelException();
        }
        checkReadable();
        if (target instanceof ScoutfsFileChannel file) {
            file.checkWritable();
        }
        checkNotNegative(from, "position");
        checkNotNegative(count, "count");
        return Transfers.to(this, from, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long to, long count) throws IOException {
        checkOpen();
        if (!source.isOpen()) {
            throw new ClosedChannelException();
        }
        checkWritable();
        if (source instanceof ScoutfsFileChannel file) {
            file.checkReadable();
        }
        checkNotNegative(to, "position");
        checkNotNegative(count, "count");
        return Transfers.from(source, count, this, to);
    }

    /** Where the next data or hole begins, at most {@code size}. */
    long seek(long from, int whence, long size) throws IOException {
        return ask(() -> {
            try {
                return Math.min(size, handle.seek(from, whence));
            } catch (FsException e) {
                if (e.errno() == Errno.ENXIO) {
                    return size;
                }
                throw e;
            }
        });
    }

    /** A copy of what is in the file, as changes of memory cannot follow into it. */
    @Override
    public MappedByteBuffer map(MapMode mode, long from, long size) throws IOException {
        if (size > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("size " + size + " is more than a buffer can have");
        }
        return (MappedByteBuffer) map(mode, from, size, Arena.ofAuto()).asByteBuffer();
    }

    @Override
    public MemorySegment map(MapMode mode, long from, long size, Arena arena) throws IOException {
        checkOpen();
        checkNotNegative(from, "position");
        checkNotNegative(size, "size");
        checkNotNegative(from + size, "end");
        boolean readOnly = Objects.requireNonNull(mode).equals(MapMode.READ_ONLY);
        if (!readOnly) {
            checkWritable();
        }
        checkReadable();
        if (!readOnly && !mode.equals(MapMode.PRIVATE)) {
            throw new UnsupportedOperationException(
                    "files of ScoutFS file systems are mapped READ_ONLY or PRIVATE, not " + mode);
        }
        return MappedCopy.of(this, mode, from, size, arena);
    }

    @Override
    public FileLock lock(long from, long size, boolean shared) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new FileLockInterruptionException();
        }
        checkLock(shared);
        return await(new ScoutfsFileLock(this, handle, from, size, shared).reserve());
    }

    @Override
    public @Nullable FileLock tryLock(long from, long size, boolean shared) throws IOException {
        checkLock(shared);
        return attempt(new ScoutfsFileLock(this, handle, from, size, shared).reserve());
    }

    /** Takes a reserved lock when it is free. An interrupt closes the channel. */
    FileLock await(ScoutfsFileLock lock) throws IOException {
        boolean taken = false;
        try {
            ask(() -> handle.lock(lock.range(), true) ? 1 : 0);
            checkStillOpen();
            taken = true;
            return lock;
        } catch (ClosedByInterruptException e) {
            FileLockInterruptionException interrupted = new FileLockInterruptionException();
            interrupted.initCause(e);
            throw interrupted;
        } finally {
            if (!taken) {
                lock.end();
            }
        }
    }

    /** Takes a reserved lock if it is free. As in the JDK, an interrupt changes nothing. */
    @Nullable
    FileLock attempt(ScoutfsFileLock lock) throws IOException {
        boolean taken = false;
        boolean interrupted = false;
        try {
            while (true) {
                interrupted |= Thread.interrupted();
                try {
                    boolean free = handle.lock(lock.range(), false);
                    checkStillOpen();
                    taken = free;
                    return free ? lock : null;
                } catch (FsException e) {
                    if (e.errno() != Errno.EINTR) {
                        throw Failures.of(e, path);
                    }
                }
            }
        } finally {
            if (!taken) {
                lock.end();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A close may have given up the channel's locks just before this one came. */
    private void checkStillOpen() throws AsynchronousCloseException {
        if (!isOpen()) {
            throw new AsynchronousCloseException();
        }
    }

    void checkLock(boolean shared) throws ClosedChannelException {
        if (shared) {
            checkReadable();
        } else {
            checkWritable();
        }
    }

    Handle handle() {
        return handle;
    }

    @Override
    protected void implCloseChannel() {
        ScoutfsFileLock.releaseAll(handle);
        handle.close();
        last = null;
    }
}
