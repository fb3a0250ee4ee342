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

/** Files behind the position that are not archived yet, and when each is tried again. One thread. */
final class PendingFiles {
    /** More failed files are not listed, but {@linkplain SkippedFiles skipped}. */
    static final int MAX_FAILED = 10_000;

    /** With those that wait. */
    static final int MAX_FILES = 2 * MAX_FAILED;

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_DOUBLINGS = 6;

    /** While programs wait for space, so many failed copies at a time are tried again after so long. */
    private static final int HURRIED_FILES = 16;

    private static final long HURRIED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HostClock clock;
    private final SortedMap<Long, Retry> files = new TreeMap<>();
    private int failed;

    /** Those of the failed files that only have no name. */
    private final Set<Long> nameless = new HashSet<>();

    /**
     * @param failures in a row; 0 if the file only waits
     * @param failedNanos when its copy has failed; null if it has another fault, or none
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

    /** Files without a name do not count: they are deleted and still open, or not linked yet. */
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

    /** Makes the files due that only wait, and some whose copies have failed: their store may have room by now. */
    void hurry() {
        long now = clock.nanoTime();
        files.replaceAll((_, retry) -> retry.failures == 0 ? new Retry(now, 0, null) : retry);
        files.entrySet().stream()
                .filter(file -> file.getValue().ageNanos(now) >= HURRIED_NANOS)
                .sorted(Comparator.comparingLong(file -> -file.getValue().ageNanos(now)))
                .limit(HURRIED_FILES)
                .toList()
                .forEach(file -> file.setValue(new Retry(now, file.getValue().failures, null)));
    }

    /** Nothing is wrong with the file. */
    void retryIn(long ino, long nanos) {
        put(ino, new Retry(clock.nanoTime() + nanos, 0, null));
    }

    /**
     * The file is tried again in a minute.
     *
     * @param costly whether that may copy much: then each failure doubles the time, up to about an hour
     * @return false if there is no room for it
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

    /** As {@link #retryFailed}, for a file that has no name. */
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
