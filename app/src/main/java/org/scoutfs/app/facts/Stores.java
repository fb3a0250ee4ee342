package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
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
import org.scoutfs.archive.status.DiskState;
import org.scoutfs.archive.status.FormerOwners;
import org.scoutfs.archive.status.FormerOwners.Finding;
import org.scoutfs.archive.status.StrandedFiles;
import org.scoutfs.archive.storage.StorageOptions;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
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

    /** At the first poll, a volume that seems sound gets so many timeouts more. */
    private static final int START_TIMEOUTS = 3;

    /** A service that polls all day gives a bucket this rest. A poll takes about a dozen requests. */
    public static final long SERVICE_REST_MS = 300_000;

    private final List<String> names;
    private final long timeoutMs;
    private final long restNanos;
    private final long bucketRestNanos;
    private final Source source;
    private final TimedCalls<Optional<ArchiveProgress>> questions = new TimedCalls<>();
    private final Map<String, Answer<ArchiveProgress>> buckets = new ConcurrentHashMap<>();
    private final Map<String, Answer<ArchiveBacklog>> backlogs = new ConcurrentHashMap<>();
    private final Map<String, Answer<Map<Long, Finding>>> formerOwners = new ConcurrentHashMap<>();
    private final Map<String, Answer<DiskState>> disks = new ConcurrentHashMap<>();
    private final Map<String, Boolean> forbidden = new ConcurrentHashMap<>();

    /** What the volumes have last said about their stores, by fsid. */
    private final Map<Long, Known> ofVolumes = new ConcurrentHashMap<>();

    private final AtomicBoolean started = new AtomicBoolean();

    private record Answer<T>(@Nullable T found, long nanos) {}

    /**
     * A store to poll.
     *
     * @param shown its place without options
     * @param owner the volume that has named it; null if the user has
     */
    record Target(String shown, String place, StoreFacts.@Nullable Owner owner) {
        StorageOptions options() {
            return owner == null ? new S3Options() : new S3Options().forMount(owner.mountPoint());
        }

        @Nullable
        String mountPoint() {
            return owner == null ? null : owner.mountPoint();
        }
    }

    /**
     * What a volume knows of its stores.
     *
     * @param usable the active and retiring stores
     * @param searching whether a store is lost, and it is not known yet which files only that store had
     */
    record Known(List<Target> usable, boolean searching) {
        static final Known NOTHING = new Known(List.of(), false);
    }

    /** Stores and time, which tests replace. */
    static class Source {
        /** Returns what a volume knows of its stores. The volume refuses a user who is not root. */
        Known stores(String mountPoint) throws FsException {
            try (Volume volume = new MountedVolume(mountPoint)) {
                ArchiveSettings settings = ArchiveSettings.read(volume);
                List<Target> usable = settings.stores().stream()
                        .filter(store -> store.state().isUsable())
                        .map(store -> new Target(
                                Storages.withoutOptions(store.place()),
                                store.place(),
                                new StoreFacts.Owner(mountPoint, store.name())))
                        .toList();
                return new Known(
                        usable,
                        answer(() -> StrandedFiles.areUnknown(volume, settings)).orElse(true));
            }
        }

        ArchiveProgress progress(Target store) throws IOException {
            return ArchiveProgress.of(store.place, store.options());
        }

        ArchiveBacklog backlog(Target store, Map<Long, String> mountPoints) throws FsException, IOException {
            return ArchiveBacklog.of(store.place, store.options(), mountPoints);
        }

        Map<Long, Finding> formerOwners(Target store, Map<Long, String> mountPoints) throws FsException, IOException {
            return FormerOwners.of(store.place, store.options(), mountPoints);
        }

        DiskState disk(String mountPoint) throws FsException {
            try (Volume volume = new MountedVolume(mountPoint)) {
                return DiskState.of(volume);
            }
        }

        long nanos() {
            return System.nanoTime();
        }

        long startTimeoutMs() {
            return START_TIMEOUT_MS;
        }
    }

    /**
     * @param names directories, or {@code s3://BUCKET/PREFIX}; none for the stores that the mounted volumes know
     * @param timeoutMs how long stores and volumes have for their answers
     * @param restMs between two polls of a bucket, and two looks at what a store lacks, which open some hundred files
     */
    public Stores(List<String> names, long timeoutMs, long restMs) {
        this(names, timeoutMs, restMs, restMs);
    }

    /** As the other, with a longer rest for buckets. */
    public Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs) {
        this(names, timeoutMs, restMs, bucketRestMs, new Source());
    }

    Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs, Source source) {
        this.bucketRestNanos = TimeUnit.MILLISECONDS.toNanos(bucketRestMs);
        this.names = names.stream().map(Storages::displayName).distinct().toList();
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
        long startMs = started.getAndSet(true) ? 0 : source.startTimeoutMs();
        boolean sound = Problem.of(mounts).stream().noneMatch(Problem::urgent);
        long volumeMs = timeoutMs + Math.min(startMs, (sound ? START_TIMEOUTS : 1) * timeoutMs);
        List<Target> targets = targets(mounts, mountPoints, volumeMs);
        Map<String, Callable<Optional<ArchiveProgress>>> ofDirectories = new LinkedHashMap<>();
        Map<String, Callable<Optional<ArchiveProgress>>> ofBuckets = new LinkedHashMap<>();
        Map<String, Callable<Optional<ArchiveProgress>>> ofMounts = new LinkedHashMap<>();
        for (Target target : targets) {
            String path = target.shown;
            if (!Storages.isRemote(path)) {
                ofDirectories.put(path, () -> {
                    forbidden.put(path, Storages.isForbidden(path));
                    return answer(() -> source.progress(target));
                });
            } else if (isDue(buckets, path)) {
                ofBuckets.put(path, () -> keep(buckets, path, () -> source.progress(target)));
            }
            if (isDue(backlogs, path)) {
                // Apart from the others: these are asked of volumes, which may not answer.
                (Storages.isRemote(path) ? ofBuckets : ofMounts).put("backlog of " + path, () -> {
                    Optional<ArchiveProgress> _ =
                            keep(formerOwners, path, () -> source.formerOwners(target, mountPoints));
                    return keep(backlogs, path, () -> source.backlog(target, mountPoints));
                });
            }
        }
        if (!targets.isEmpty()) {
            mountPoints
                    .values()
                    .forEach(path -> ofMounts.put("disk of " + path, () -> keep(disks, path, () -> source.disk(path))));
        }
        long deadline = TimedCalls.deadline(timeoutMs + startMs);
        TimedCalls.Asked<Optional<ArchiveProgress>> bucketPolls = questions.begin(ofBuckets);
        TimedCalls.Asked<Optional<ArchiveProgress>> volumePolls = questions.begin(ofMounts);
        long volumeDeadline = TimedCalls.deadline(sound ? volumeMs : timeoutMs);
        Map<String, Optional<ArchiveProgress>> answers =
                questions.begin(ofDirectories).await(deadline);
        volumePolls.await(volumeDeadline);
        bucketPolls.await(deadline);
        List<StoreFacts> found = new ArrayList<>();
        for (Target target : targets) {
            String path = target.shown;
            ArchiveProgress progress = Storages.isRemote(path)
                    ? recent(buckets, path)
                    : answers.getOrDefault(path, Optional.empty()).orElse(null);
            String volume = progress != null && mountPoints.containsKey(progress.fsid())
                    ? mountPoints.get(progress.fsid())
                    : target.mountPoint();
            found.add(new StoreFacts(
                    path,
                    progress,
                    recent(backlogs, path),
                    forbidden.getOrDefault(path, false),
                    volume == null ? null : recent(disks, volume),
                    target.owner));
        }
        return found.stream().map(store -> withFormerOwners(store, found)).toList();
    }

    /** Whether a volume has never said in time which stores it has. */
    public boolean lacksStoresOf(MountFacts mount) {
        return names.isEmpty() && !ofVolumes.containsKey(Long.parseUnsignedLong(mount.fsid(), 16));
    }

    /** Whether a volume has lost a store, and no agent has finished the search for the files that only it had. */
    public boolean isSearching(MountFacts mount) {
        return ofVolumes.getOrDefault(Long.parseUnsignedLong(mount.fsid(), 16), Known.NOTHING).searching;
    }

    /** A volume that does not answer keeps the stores that it has named before. */
    private List<Target> targets(List<MountFacts> mounts, Map<Long, String> mountPoints, long volumeMs)
            throws InterruptedException {
        ofVolumes
                .keySet()
                .removeIf(fsid -> mounts.stream()
                        .noneMatch(mount -> mount.fsid().equals(HexFormat.of().toHexDigits(fsid))));
        Map<String, Callable<Optional<ArchiveProgress>>> calls = new LinkedHashMap<>();
        mountPoints.forEach((fsid, mountPoint) -> calls.put("stores of " + fsid, () -> {
            answer(() -> source.stores(mountPoint)).ifPresent(stores -> ofVolumes.put(fsid, stores));
            // A volume refuses the question of a user who is not root.
            ofVolumes.putIfAbsent(fsid, Known.NOTHING);
            return Optional.empty();
        }));
        questions.begin(calls).await(TimedCalls.deadline(volumeMs));
        if (!names.isEmpty()) {
            return names.stream().map(name -> new Target(name, name, null)).toList();
        }
        Map<String, Target> all = new LinkedHashMap<>();
        new TreeMap<>(ofVolumes)
                .values()
                .forEach(known -> known.usable.forEach(target -> all.putIfAbsent(target.shown, target)));
        return List.copyOf(all.values());
    }

    private static boolean isHeldUp(MountFacts mount) {
        return Stall.of(mount).stream()
                .anyMatch(stall -> !stall.host().isEmpty() && stall.kind() != Stall.Kind.CONTACT);
    }

    /** A volume that has lost a store is archived no more, unless another one of the stores is its own. */
    private StoreFacts withFormerOwners(StoreFacts store, List<StoreFacts> all) {
        Map<Long, Finding> former =
                new TreeMap<>(Objects.requireNonNullElse(recent(formerOwners, store.path()), Map.of()));
        all.stream()
                .map(StoreFacts::progress)
                .filter(Objects::nonNull)
                .forEach(other -> former.computeIfPresent(other.fsid(), (_, found) -> found.needed() ? found : null));
        List<String> texts = former.values().stream().map(Finding::text).toList();
        boolean unadopted = former.values().stream().anyMatch(Finding::needed);
        return former.isEmpty()
                ? store
                : store.with(unadopted ? ArchiveTrouble.UNADOPTED : ArchiveTrouble.STORE, String.join("; ", texts));
    }

    private long restNanos(String path) {
        return Storages.isRemote(path) ? bucketRestNanos : restNanos;
    }

    /** A store that has failed gets no long rest: its alert is to end soon after the failure. */
    private boolean isDue(Map<String, ? extends Answer<?>> known, String path) {
        Answer<?> last = known.get(path);
        return last == null
                || source.nanos() - last.nanos
                        >= (last.found == null ? Math.min(LATE_NANOS, restNanos(path)) : restNanos(path));
    }

    private <T> @Nullable T recent(Map<String, Answer<T>> known, String path) {
        Answer<T> last = known.get(path);
        return last == null || source.nanos() - last.nanos > restNanos(path) + LATE_NANOS ? null : last.found;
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
