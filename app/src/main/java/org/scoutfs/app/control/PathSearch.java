package org.scoutfs.app.control;

import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;

/**
 * Finds the paths of many inodes within a timeout. A search waits while a mount that hangs has a cluster lock, so it
 * runs on threads of its own, of which only so many can be stuck. Safe for all threads.
 */
final class PathSearch {
    static final int MAX_THREADS = 32;

    private static final int THREADS = 4;
    private static final long MAX_CHARACTERS = 2 << 20;

    /** Used by one thread. */
    @FunctionalInterface
    interface Finder {
        @Nullable
        String path(long ino);
    }

    private final Host host;
    private final long timeoutNanos;
    private final Semaphore threads = new Semaphore(MAX_THREADS);

    PathSearch(Host host, long timeoutNanos) {
        this.host = host;
        this.timeoutNanos = timeoutNanos;
    }

    /** Those that were found in time, and have room. */
    Map<Long, String> find(Collection<Long> inodes, Supplier<Finder> finders) {
        Queue<Long> left = new ConcurrentLinkedQueue<>(inodes);
        Map<Long, String> found = new ConcurrentHashMap<>();
        AtomicLong room = new AtomicLong(MAX_CHARACTERS);
        int count = 0;
        while (count < Math.min(THREADS, inodes.size()) && threads.tryAcquire()) {
            count++;
        }
        CountDownLatch ended = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            host.threads().platform("lock-paths", () -> {
                try {
                    search(left, finders.get(), found, room);
                } finally {
                    threads.release();
                    ended.countDown();
                }
            });
        }
        try {
            boolean _ = ended.await(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        left.clear();
        return Map.copyOf(found);
    }

    private static void search(Queue<Long> left, Finder finder, Map<Long, String> found, AtomicLong room) {
        for (Long ino = left.poll(); ino != null && room.get() > 0; ino = left.poll()) {
            String path = finder.path(ino);
            if (path != null) {
                room.addAndGet(-path.length());
                found.put(ino, path);
            }
        }
    }
}
