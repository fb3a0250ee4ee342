package org.scoutfs.nio;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileLock;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** An open file whose reads and writes are made by other threads, each by one. */
final class ScoutfsAsynchronousFileChannel extends AsynchronousFileChannel {
    /** For channels that are opened without an executor. Its threads end with their task. */
    private static final Executor VIRTUAL = Executors.newVirtualThreadPerTaskExecutor();

    private final ScoutfsFileChannel file;
    private final Executor executor;

    ScoutfsAsynchronousFileChannel(ScoutfsFileChannel file, @Nullable Executor executor) {
        this.file = file;
        this.executor = executor == null ? VIRTUAL : executor;
    }

    private <T> Future<T> ask(Callable<T> request) {
        if (request instanceof Failed<T> failed) {
            return CompletableFuture.failedFuture(failed.reason());
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                answer.complete(request.call());
            } catch (Exception e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private <T, A extends @Nullable Object> void ask(
            Callable<T> request, A attachment, CompletionHandler<T, ? super A> handler) {
        Objects.requireNonNull(handler);
        executor.execute(() -> {
            T answer;
            try {
                answer = request.call();
            } catch (Exception e) {
                handler.failed(e, attachment);
                return;
            }
            handler.completed(answer, attachment);
        });
    }

    /** What is wrong with the call is said at once; that the channel is closed is its outcome. */
    private Callable<Integer> reading(ByteBuffer dst, long position) {
        ScoutfsFileChannel.checkNotNegative(position, "position");
        ScoutfsFileChannel.checkNotReadOnly(dst);
        try {
            file.checkReadable();
        } catch (ClosedChannelException e) {
            return new Failed<>(e);
        }
        return outstanding(() -> file.read(dst, position));
    }

    private Callable<Integer> writing(ByteBuffer src, long position) {
        ScoutfsFileChannel.checkNotNegative(position, "position");
        try {
            file.checkWritable();
        } catch (ClosedChannelException e) {
            return new Failed<>(e);
        }
        return outstanding(() -> file.write(src, position));
    }

    private Callable<FileLock> locking(long position, long size, boolean shared) {
        try {
            ScoutfsFileLock lock = reserve(position, size, shared);
            return outstanding(() -> file.await(lock));
        } catch (IOException e) {
            return new Failed<>(e);
        }
    }

    /** Asked of an open channel: if it is closed before the answer, that was the end of it. */
    private static <T> Callable<T> outstanding(Callable<T> request) {
        return () -> {
            try {
                return request.call();
            } catch (AsynchronousCloseException e) {
                throw e;
            } catch (ClosedChannelException e) {
                AsynchronousCloseException ended = new AsynchronousCloseException();
                ended.initCause(e);
                throw ended;
            }
        };
    }

    /** What failed before anything was to be done. */
    private record Failed<T>(IOException reason) implements Callable<T> {
        @Override
        public T call() throws IOException {
            throw reason;
        }
    }

    @Override
    public <A extends @Nullable Object> void read(
            ByteBuffer dst, long position, A attachment, CompletionHandler<Integer, ? super A> handler) {
        ask(reading(dst, position), attachment, handler);
    }

    @Override
    public Future<Integer> read(ByteBuffer dst, long position) {
        return ask(reading(dst, position));
    }

    @Override
    public <A extends @Nullable Object> void write(
            ByteBuffer src, long position, A attachment, CompletionHandler<Integer, ? super A> handler) {
        ask(writing(src, position), attachment, handler);
    }

    @Override
    public Future<Integer> write(ByteBuffer src, long position) {
        return ask(writing(src, position));
    }

    @Override
    public <A extends @Nullable Object> void lock(
            long position, long size, boolean shared, A attachment, CompletionHandler<FileLock, ? super A> handler) {
        Objects.requireNonNull(handler);
        ask(locking(position, size, shared), attachment, handler);
    }

    @Override
    public Future<FileLock> lock(long position, long size, boolean shared) {
        return ask(locking(position, size, shared));
    }

    @Override
    public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return file.attempt(reserve(position, size, shared));
    }

    private ScoutfsFileLock reserve(long position, long size, boolean shared) throws ClosedChannelException {
        file.checkLock(shared);
        return new ScoutfsFileLock(this, file.handle(), position, size, shared).reserve();
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public AsynchronousFileChannel truncate(long size) throws IOException {
        file.truncate(size);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        file.force(metaData);
    }

    @Override
    public boolean isOpen() {
        return file.isOpen();
    }

    /** Also ends what is under way. */
    @Override
    public void close() throws IOException {
        file.close();
    }
}
