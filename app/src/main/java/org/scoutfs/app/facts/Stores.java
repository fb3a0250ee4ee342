package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.status.FormerOwners;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.cli.mounts.MountFacts;
import org.scoutfs.cli.mounts.Stall;
import org.scoutfs.cli.system.TimedCalls;
import org.scoutfs.error.FsException;

/**
 * Looks at archive stores, again and again if need be. All threads.
 *
 * <p>Requests to buckets cost money and time. So a bucket is polled only after a rest, and its last answer stands until
 * the next one comes or is long overdue. A directory is polled each time.
 */
public final class Stores {
    /** An answer that took longer than its caller could wait is good for the next one, unless it is as old as this. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The first poll of a store also loads classes, which takes many seconds on a busy host. */
    private static final long START_TIMEOUT_MS = 20_000;

    private final List<String> names;
    private final long timeoutMs;
    private final long restNanos;
    private final Source source;
    private final TimedCalls<Optional<ArchiveProgress>> questions = new TimedCalls<>();
    private final Map<String, Answer<ArchiveProgress>> buckets = new ConcurrentHashMap<>();
    private final Map<String, Answer<ArchiveBacklog>> backlogs = new ConcurrentHashMap<>();
    private final Map<String, Answer<Map<Long, String>>> formerOwners = new ConcurrentHashMap<>();
    private final Map<String, Boolean> forbidden = new ConcurrentHashMap<>();
    private final AtomicBoolean started = new AtomicBoolean();

    private record Answer<T>(@Nullable T found, long nanos) {}

    /** Stores and time, which tests replace. */
    static class Source {
        ArchiveProgress progress(String store) throws IOException {
            return ArchiveProgress.of(store);
        }

        ArchiveBacklog backlog(String store, Map<Long, String> mountPoints) throws FsException, IOException {
            return ArchiveBacklog.of(store, mountPoints);
        }

        Map<Long, String> formerOwners(String store, Map<Long, String> mountPoints) throws FsException, IOException {
            return FormerOwners.of(store, mountPoints);
        }

        long nanos() {
            return System.nanoTime();
        }

        long startTimeoutMs() {
            return START_TIMEOUT_MS;
        }
    }

    /**
     * @param names directories, or {@code s3://BUCKET/PREFIX}
     * @param timeoutMs how long stores and volumes have for their answers
     * @param restMs between two polls of a bucket, and two looks at what a store lacks, which open some hundred files
     */
    public Stores(List<String> names, long timeoutMs, long restMs) {
        this(names, timeoutMs, restMs, new Source());
    }

    Stores(List<String> names, long timeoutMs, long restMs, Source source) {
        this.names = names.stream().map(Storages::shown).distinct().toList();
        this.timeoutMs = timeoutMs;
        this.restNanos = TimeUnit.MILLISECONDS.toNanos(restMs);
        this.source = source;
    }

    /** @param mounts of this host */
    public List<StoreFacts> read(List<MountFacts> mounts) throws InterruptedException {
        Map<Long, String> mountPoints = new HashMap<>();
        // A request to a volume whose device hangs would keep this process from ending; one to a volume that
        // a host holds up would only time out.
        mounts.stream()
                .filter(mount -> mount.isUp() && !mount.isUnreadable() && !isHeldUp(mount))
                .forEach(mount -> mountPoints.put(Long.parseUnsignedLong(mount.fsid(), 16), mount.mountPoint()));
        Map<String, Callable<Optional<ArchiveProgress>>> ofDirectories = new LinkedHashMap<>();
        Map<String, Callable<Optional<ArchiveProgress>>> ofBuckets = new LinkedHashMap<>();
        Map<String, Callable<Optional<ArchiveProgress>>> ofVolumes = new LinkedHashMap<>();
        for (String path : names) {
            if (!Storages.isRemote(path)) {
                ofDirectories.put(path, () -> {
                    forbidden.put(path, Storages.isForbidden(path));
                    return answer(() -> source.progress(path));
                });
            } else if (isDue(buckets.get(path))) {
                ofBuckets.put(path, () -> keep(buckets, path, () -> source.progress(path)));
            }
            if (isDue(backlogs.get(path))) {
                // Apart from the others: these are asked of volumes, which may not answer.
                (Storages.isRemote(path) ? ofBuckets : ofVolumes).put("backlog of " + path, () -> {
                    Optional<ArchiveProgress> _ =
                            keep(formerOwners, path, () -> source.formerOwners(path, mountPoints));
                    return keep(backlogs, path, () -> source.backlog(path, mountPoints));
                });
            }
        }
        long deadline = TimedCalls.deadline(started.getAndSet(true) ? timeoutMs : timeoutMs + source.startTimeoutMs());
        TimedCalls.Asked<Optional<ArchiveProgress>> bucketPolls = questions.begin(ofBuckets);
        TimedCalls.Asked<Optional<ArchiveProgress>> volumePolls = questions.begin(ofVolumes);
        long volumeDeadline = TimedCalls.deadline(timeoutMs);
        Map<String, Optional<ArchiveProgress>> answers =
                questions.begin(ofDirectories).await(deadline);
        volumePolls.await(volumeDeadline);
        bucketPolls.await(deadline);
        List<StoreFacts> found = new ArrayList<>();
        for (String path : names) {
            ArchiveProgress progress = Storages.isRemote(path)
                    ? recent(buckets.get(path))
                    : answers.getOrDefault(path, Optional.empty()).orElse(null);
            found.add(new StoreFacts(path, progress, recent(backlogs.get(path)), forbidden.getOrDefault(path, false)));
        }
        return found.stream().map(store -> withFormerOwners(store, found)).toList();
    }

    private static boolean isHeldUp(MountFacts mount) {
        return Stall.of(mount).stream()
                .anyMatch(stall -> !stall.host().isEmpty() && stall.kind() != Stall.Kind.CONTACT);
    }

    /** A volume that has lost a store is archived no more, unless another one of the stores is its own. */
    private StoreFacts withFormerOwners(StoreFacts store, List<StoreFacts> all) {
        ArchiveProgress progress = store.progress();
        Map<Long, String> former =
                new TreeMap<>(Objects.requireNonNullElse(recent(formerOwners.get(store.path())), Map.of()));
        all.stream().map(StoreFacts::progress).filter(Objects::nonNull).forEach(other -> former.remove(other.fsid()));
        return progress == null || former.isEmpty()
                ? store
                : new StoreFacts(
                        store.path(),
                        progress.with(ArchiveTrouble.STORE, String.join("; ", former.values())),
                        store.backlog(),
                        store.forbidden());
    }

    private boolean isDue(@Nullable Answer<?> last) {
        return last == null || source.nanos() - last.nanos >= restNanos;
    }

    private <T> @Nullable T recent(@Nullable Answer<T> last) {
        return last == null || source.nanos() - last.nanos > restNanos + LATE_NANOS ? null : last.found;
    }

    /** Puts the answer into {@code known}, even if it comes too late for its caller. */
    private <T> Optional<ArchiveProgress> keep(Map<String, Answer<T>> known, String path, Question<T> question) {
        T found = answer(question).orElse(null);
        known.put(path, new Answer<>(found, source.nanos()));
        return Optional.empty();
    }

    private interface Question<T> {
        T ask() throws FsException, IOException;
    }

    /** Empty if it cannot be had; 'scoutfs archive status' says why. */
    private static <T> Optional<T> answer(Question<T> question) {
        try {
            return Optional.of(question.ask());
        } catch (FsException | IOException e) {
            return Optional.empty();
        }
    }
}
