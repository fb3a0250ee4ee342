package org.scoutfs.archive.copy;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;

/**
 * The files that the archiver has passed in the index of changes but that are not archived yet, with the time of each
 * one's retry. Not thread-safe.
 */
final class PendingFiles {
    /** The maximum number of failed files in the list. Further ones are {@linkplain SkippedFiles skipped}. */
    static final int MAX_FAILED = 10_000;

    /** The maximum number of all files in the list: the failed ones, and those that only wait. */
    static final int MAX_FILES = 2 * MAX_FAILED;

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_DOUBLINGS = 6;

    /**
     * The number of failed copies that are retried early at a time while programs wait for space. Each must have failed
     * at least {@code HURRIED_NANOS} ago.
     */
    private static final int HURRIED_FILES = 16;

    private static final long HURRIED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HostClock clock;
    private final SortedMap<Long, Retry> files = new TreeMap<>();
    private int failed;

    /** The files that count as failed only because they have no name. */
    private final Set<Long> nameless = new HashSet<>();

    /**
     * The next attempt for a file.
     *
     * @param failures the number of failures in a row; 0 if the file only waits
     * @param failedNanos when copying the file failed; null if it has failed in another way, or not at all
     */
    private record Retry(long nanos, int failures, @Nullable Long failedNanos) {
        long ageNanos(long nowNanos) {
            return failedNanos == null ? 0 : nowNanos - failedNanos;
        }
    }

    PendingFiles(HostClock clock) {
        this.clock = clock;
    }

    boolean contains(long ino) {
        return files.containsKey(ino);
    }

    int size() {
        return files.size();
    }

    /**
     * Returns the number of failed files. Files without a name do not count: they are deleted and still open, or not
     * linked yet.
     */
    int failed() {
        return failed - nameless.size();
    }

    SortedSet<Long> all() {
        return new TreeSet<>(files.keySet());
    }

    List<Long> due() {
        long now = clock.nanoTime();
        return files.entrySet().stream()
                .filter(file -> now - file.getValue().nanos >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean hasFailed(long ino) {
        Retry retry = files.get(ino);
        return retry != null && retry.failures > 0;
    }

    /**
     * Makes all waiting files due at once, and also a few files whose copies have failed, because their store may have
     * room by now.
     */
    void expedite() {
        long now = clock.nanoTime();
        files.replaceAll((_, retry) -> retry.failures == 0 ? new Retry(now, 0, null) : retry);
        files.entrySet().stream()
                .filter(file -> file.getValue().ageNanos(now) >= HURRIED_NANOS)
                .sorted(Comparator.comparingLong(file -> -file.getValue().ageNanos(now)))
                .limit(HURRIED_FILES)
                .toList()
                .forEach(file -> file.setValue(new Retry(now, file.getValue().failures, null)));
    }

    /** Schedules another check of a file that has not failed. */
    void retryIn(long ino, long nanos) {
        put(ino, new Retry(clock.nanoTime() + nanos, 0, null));
    }

    /**
     * Schedules a retry of a failed file in a minute.
     *
     * @param costly whether a retry may copy much data; if so, each failure doubles the delay, up to about an hour
     * @return false if the list is full
     */
    boolean retryFailed(long ino, boolean costly) {
        Retry before = files.get(ino);
        if (before == null && failed >= MAX_FAILED) {
            return false;
        }
        int failures = before == null || !costly ? 0 : Math.min(before.failures, MAX_DOUBLINGS);
        put(
                ino,
                new Retry(
                        clock.nanoTime() + (RETRY_NANOS << failures), failures + 1, costly ? clock.nanoTime() : null));
        return true;
    }

    /** Schedules a retry of a file that has no name, like {@link #retryFailed}. */
    boolean retryNameless(long ino) {
        return retryFailed(ino, false) && nameless.add(ino);
    }

    private void put(long ino, Retry retry) {
        remove(ino);
        files.put(ino, retry);
        failed += retry.failures > 0 ? 1 : 0;
    }

    void remove(long ino) {
        nameless.remove(ino);
        Retry before = files.remove(ino);
        failed -= before != null && before.failures > 0 ? 1 : 0;
    }
}
