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
 * Closes files on kernels before 5.16. There each close waits for the lock of the inode, which a write holds while it
 * waits for the agent. So another thread closes, and the caller goes on if that takes long. All threads.
 */
final class Closes {
    private static final Pattern RELEASE = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");
    private static final long WAIT_MS = 200;

    /** Null if the kernel of this host needs none. */
    static final @Nullable Closes OF_HOST = areNeededOn(System.getProperty("os.version", "")) ? new Closes() : null;

    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("archive-close-", 0).factory());

    /**
     * By inode, the last close that has not ended. The closes of one inode follow each other, and so take one thread.
     */
    private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();

    static boolean areNeededOn(String kernel) {
        Matcher release = RELEASE.matcher(kernel);
        return release.lookingAt()
                && Integer.parseInt(release.group(1)) * 1000 + Integer.parseInt(release.group(2)) < 5016;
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
            // It ends when the write has got its contents or its space.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a close has failed", e.getCause());
        }
    }
}
