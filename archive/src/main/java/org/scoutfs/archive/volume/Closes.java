package org.scoutfs.archive.volume;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Closes files on kernels before 5.16. On those, each close waits for the inode's lock, which a write holds while it
 * waits for the agent. So another thread closes the file, and the caller continues if that takes long. Thread-safe.
 */
final class Closes {
    private static final Pattern KERNEL_VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");
    private static final long WAIT_MS = 200;

    /** The instance for this host, or null if its kernel does not need one. */
    static final @Nullable Closes OF_HOST = areNeededOn(System.getProperty("os.version", "")) ? new Closes() : null;

    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("archive-close-", 0).factory());

    /**
     * The last unfinished close of each inode. The closes of one inode run one after the other, and so take only one
     * thread.
     */
    private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();

    static boolean areNeededOn(String kernel) {
        Matcher version = KERNEL_VERSION.matcher(kernel);
        return version.lookingAt()
                && Integer.parseInt(version.group(1)) * 1000 + Integer.parseInt(version.group(2)) < 5016;
    }

    void close(long ino, Runnable close) {
        CompletableFuture<Void> own = pending.compute(
                ino,
                (_, before) -> before == null
                        ? CompletableFuture.runAsync(close, threads)
                        : before.thenRunAsync(close, threads));
        CompletableFuture<Void> forgotten = own.whenComplete((_, _) -> pending.remove(ino, own));
        try {
            forgotten.get(WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // The close finishes once the waiting write has got its contents or its space.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("closing a file has failed", e.getCause());
        }
    }
}
