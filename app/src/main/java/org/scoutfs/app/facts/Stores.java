package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.agent.FormerOwners;
import org.scoutfs.archive.agent.FormerOwners.Finding;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.OpenFlags;

/**
 * Collects the facts about archive stores for {@code status}, {@code archive status}, {@code top}, the metrics and the
 * page. Thread-safe.
 *
 * <p>Requests to buckets cost money and time. So a bucket is polled only after a rest, and a directory each time. The
 * last answer to each question stands until the next one comes or is long overdue, so that a host that is merely slow
 * raises no alarm.
 */
public final class Stores {
    /** An answer that took longer than its caller could wait is good for the next one, unless it is as old as this. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The first poll also loads classes, which takes many seconds on a busy host. */
    private static final long START_TIMEOUT_MS = 20_000;

    /** How long {@code archive status} waits for an answer. It is the command that other warnings refer to. */
    private static final long PATIENT_MS = 600_000;

    /** A service that polls all day gives a bucket this rest. A poll takes about a dozen requests. */
    public static final long SERVICE_REST_MS = 300_000;

    private static final String NO_VOLUME = "the store belongs to a volume that is not examined here";

    private final List<String> names;
    private final long timeoutMs;
    private final long restNanos;
    private final long bucketRestNanos;
    private final Source source;
    private final TimedCalls<Boolean> questions = new TimedCalls<>();
    private final Answers<VolumeArchive> lists = new Answers<>("reading the volume's list of stores");
    private final Answers<ArchiveProgress> states = new Answers<>(Unanswered.READING_STORE);
    private final Answers<ArchiveBacklog> backlogs = new Answers<>("counting the files that the store lacks");
    private final Answers<Map<Long, Finding>> formerOwners = new Answers<>("checking which volume owns the store");
    private final Answers<DiskState> disks = new Answers<>("reading the volume's use of space");

    /** The last list that each volume has given, by fsid. These stores are still polled while their volume fails. */
    private final Map<String, VolumeArchive> ofVolumes = new TreeMap<>();

    /** Is held for a whole poll, so that a caller does not take the questions of another for timeouts. */
    private final ReentrantLock polling = new ReentrantLock();

    private boolean started;

    /** When the latest poll began. Ages count up to then, so that no answer expires during its own poll. */
    private long pollNanos;

    private record Answer<T>(Fact<T> fact, long nanos) {}

    /**
     * The result of one poll. An answer that comes later does not change it.
     *
     * @param volumes by fsid
     * @param unlisted the fsids of the volumes whose stores are missing, because they have not said which they have
     * @param warnings the problems of volumes that {@code stores} does not show; each unlisted volume has one
     */
    public record Poll(
            List<StoreFacts> stores,
            SortedMap<String, Fact<VolumeArchive>> volumes,
            Set<String> unlisted,
            List<Problem> warnings) {
        /**
         * Returns the problems of these stores and their volumes, and of some mounts and scrubs; the urgent ones first.
         */
        public List<Problem> problems(List<MountFacts> mounts, List<ScrubFacts> scrubs, long nowSeconds) {
            Stream<List<Problem>> others = Stream.of(Problem.of(mounts, stores, nowSeconds), warnings);
            return Stream.concat(others, scrubs.stream().map(ScrubFacts::problems))
                    .flatMap(List::stream)
                    .sorted(Comparator.comparing(problem -> !problem.urgent()))
                    .toList();
        }
    }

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
    }

    /**
     * A volume to poll.
     *
     * @param list reads its archive; null while a request to the volume might hang
     */
    private record Mounted(String mountPoint, @Nullable Question<VolumeArchive> list) {}

    /** A question to an open store. */
    interface StoreQuestion<T> {
        T ask(ArchiveStore store, Host host) throws FsException, IOException;
    }

    /** Stores and time, which tests replace. */
    public static class Source {
        /** Whether a volume has archive settings. Users other than root can find that out too. */
        protected boolean hasArchive(MountFacts mount) throws FsException {
            try (IoctlFile root = IoctlFile.open(mount.mountPoint(), OpenFlags.O_RDONLY)) {
                if (root.statfsMore().fsid() != Long.parseUnsignedLong(mount.fsid(), 16)) {
                    throw new FsException(Errno.EXDEV, "another volume is mounted on '" + mount.mountPoint() + "'");
                }
                return FileCalls.getXattr(root, FileFacts.ARCHIVE_SETTINGS) != null;
            }
        }

        VolumeArchive archive(String mountPoint) throws FsException {
            return VolumeArchive.read(mountPoint);
        }

        <T> T ask(Target target, StoreQuestion<T> question) throws FsException, IOException {
            if (Storages.isForbidden(target.place)) {
                throw new FsException(Errno.EACCES);
            }
            try (Host host = Host.system();
                    ArchiveStore store = Storages.openControl(target.place, target.options(), host)) {
                if (target.owner != null && target.owner.store().id() != store.id()) {
                    throw new IOException(target.shown + " holds another store than the one that the volume expects");
                }
                return question.ask(store, host);
            }
        }

        ArchiveProgress progress(Target target) throws FsException, IOException {
            ArchiveProgress progress = ask(target, (store, host) -> ArchiveProgress.of(store, host.clock()));
            // A store shows no damage until it is verified.
            return progress.verification() == null
                    ? progress.with(ArchiveTrouble.UNVERIFIED, "no verification of this store is on record")
                    : progress;
        }

        /** Also checks that this host sees the store, and no copy of it. Only the store's volume can tell. */
        ArchiveBacklog backlog(Target target, Map<Long, String> mountPoints) throws FsException, IOException {
            return ask(target, (store, host) -> {
                String mountPoint = mountPoints.get(store.fsid());
                if (mountPoint == null) {
                    throw new FsException(Errno.ENOENT, NO_VOLUME);
                }
                try (Volume volume = new MountedVolume(mountPoint)) {
                    new Stamps(volume, store, host).requireLatest();
                    return ArchiveBacklog.of(volume, store);
                }
            });
        }

        Map<Long, Finding> formerOwners(Target target, Map<Long, String> mountPoints) throws FsException, IOException {
            return mountPoints.isEmpty() ? Map.of() : ask(target, (store, _) -> FormerOwners.of(store, mountPoints));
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
     * @param restMs between two looks at what a store lacks, which open some hundred files
     * @param bucketRestMs between two polls of a bucket
     */
    public Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs) {
        this(names, timeoutMs, restMs, bucketRestMs, new Source());
    }

    public Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs, Source source) {
        this.bucketRestNanos = TimeUnit.MILLISECONDS.toNanos(bucketRestMs);
        this.names = names.stream().map(Storages::displayName).distinct().toList();
        this.timeoutMs = timeoutMs;
        this.restNanos = TimeUnit.MILLISECONDS.toNanos(restMs);
        this.source = source;
    }

    /** Polls once for a command that has opened a volume and some stores with its own options. */
    public static Poll read(String mountPoint, long fsid, StoreSet opened) throws InterruptedException {
        Map<String, Question<ArchiveStore>> places = new LinkedHashMap<>();
        opened.all().forEach(store -> places.put(Storages.displayName(store.location()), () -> store));
        opened.missing()
                .forEach(store ->
                        places.putIfAbsent(Storages.displayName(StorageKinds.withoutOptions(store.place())), () -> {
                            throw store.why();
                        }));
        Source source = new Source() {
            @Override
            <T> T ask(Target target, StoreQuestion<T> question) throws FsException, IOException {
                return question.ask(
                        Objects.requireNonNull(places.get(target.shown)).ask(), opened.host());
            }
        };
        Mounted volume = new Mounted(mountPoint, () -> source.archive(mountPoint));
        return new Stores(List.copyOf(places.keySet()), PATIENT_MS, 0, 0, source)
                .poll(Map.of(HexFormat.of().toHexDigits(fsid), volume), false);
    }

    /** @param mounts of this host */
    public Poll read(List<MountFacts> mounts) throws InterruptedException {
        Map<String, Mounted> volumes = new TreeMap<>();
        for (MountFacts mount : mounts) {
            String path = mount.mountPoint();
            if (mount.isUp() && mayBeAsked(mount)) {
                volumes.put(
                        mount.fsid(),
                        new Mounted(
                                path,
                                () -> source.hasArchive(mount) ? source.archive(path) : VolumeArchive.none(path)));
            } else if (mount.isUp()) {
                volumes.putIfAbsent(mount.fsid(), new Mounted(path, null));
            }
        }
        polling.lockInterruptibly();
        try {
            return poll(volumes, Problem.of(mounts).stream().anyMatch(Problem::urgent));
        } finally {
            polling.unlock();
        }
    }

    /** @param urgent whether a problem is to be reported soon, which may be the reason why a volume does not answer */
    private Poll poll(Map<String, Mounted> volumes, boolean urgent) throws InterruptedException {
        Map<Long, String> mountPoints = new HashMap<>();
        Map<String, Callable<Boolean>> calls = new LinkedHashMap<>();
        volumes.forEach((fsid, volume) -> {
            if (volume.list != null) {
                mountPoints.put(Long.parseUnsignedLong(fsid, 16), volume.mountPoint);
                lists.addCall(calls, fsid, volume.list);
            }
        });
        long startMs = started ? 0 : source.startTimeoutMs();
        started = true;
        long storeMs = timeoutMs + startMs;
        long volumeMs = urgent ? Math.min(storeMs, 2 * timeoutMs) : storeMs;
        pollNanos = source.nanos();
        boolean answered = questions.ask(calls, volumeMs).size() == calls.size();
        // A host that was slow with the lists needs longer for the stores, which are several times the work.
        long delayMs = answered ? 3 * Math.min(startMs, TimeUnit.NANOSECONDS.toMillis(source.nanos() - pollNanos)) : 0;

        SortedMap<String, Fact<VolumeArchive>> archives = new TreeMap<>();
        Set<String> unlisted = new TreeSet<>();
        List<Problem> warnings = new ArrayList<>();
        ofVolumes.keySet().retainAll(volumes.keySet());
        volumes.forEach((fsid, volume) -> {
            // The stores and the warning come from one reading, so that a late list cannot be missing from both.
            Fact<VolumeArchive> list = lists.recent(fsid);
            archives.put(fsid, list);
            list.ifKnown(archive -> ofVolumes.put(fsid, archive));
            Unanswered cause = list.cause();
            if (cause != null && names.isEmpty()) {
                unlisted.add(fsid);
                warnings.add(
                        volume.list == null
                                ? Problem.notAsked(fsid)
                                : Problem.unexamined("volume " + fsid, cause).forMount(volume.mountPoint));
            }
            VolumeArchive last = ofVolumes.get(fsid);
            if (last != null) {
                warnings.addAll(last.problems(fsid));
            }
        });
        List<Target> targets = targets();
        ask(targets, mountPoints, storeMs + delayMs, volumeMs + delayMs);
        List<StoreFacts> found = targets.stream()
                .map(target -> facts(target, mountPoints, archives))
                .toList();
        return new Poll(
                found.stream().map(store -> withFormerOwners(store, found)).toList(), archives, unlisted, warnings);
    }

    private List<Target> targets() {
        if (!names.isEmpty()) {
            return names.stream().map(name -> new Target(name, name, null)).toList();
        }
        Map<String, Target> all = new LinkedHashMap<>();
        for (VolumeArchive volume : ofVolumes.values()) {
            for (KnownStore store : volume.settings().stores()) {
                if (store.state().isUsable()) {
                    all.computeIfAbsent(
                            StorageKinds.withoutOptions(store.place()),
                            shown ->
                                    new Target(shown, store.place(), new StoreFacts.Owner(volume.mountPoint(), store)));
                }
            }
        }
        return List.copyOf(all.values());
    }

    /** Asks the questions that are due, all at once, and waits for their answers. */
    private void ask(List<Target> targets, Map<Long, String> mountPoints, long storeMs, long volumeMs)
            throws InterruptedException {
        Map<String, Callable<Boolean>> ofStores = new LinkedHashMap<>();
        Map<String, Callable<Boolean>> ofMounts = new LinkedHashMap<>();
        for (Target target : targets) {
            String path = target.shown;
            if (!Storages.isRemote(path) || states.isDue(path)) {
                states.addCall(ofStores, path, () -> source.progress(target));
            }
            Map<String, Callable<Boolean>> ofBoth = Storages.isRemote(path) ? ofStores : ofMounts;
            if (formerOwners.isDue(path)) {
                formerOwners.addCall(ofBoth, path, () -> source.formerOwners(target, mountPoints));
            }
            if (backlogs.isDue(path)) {
                backlogs.addCall(ofBoth, path, () -> source.backlog(target, mountPoints));
            }
        }
        if (!targets.isEmpty()) {
            mountPoints.values().forEach(path -> disks.addCall(ofMounts, path, () -> source.disk(path)));
        }
        long deadline = TimedCalls.deadline(storeMs);
        TimedCalls.Asked<Boolean> storePolls = questions.begin(ofStores);
        var _ = questions.ask(ofMounts, volumeMs);
        storePolls.await(deadline);
    }

    private StoreFacts facts(Target target, Map<Long, String> mountPoints, Map<String, Fact<VolumeArchive>> archives) {
        Fact<ArchiveProgress> state = states.recent(target.shown);
        ArchiveProgress progress = state.orNull();
        // A store that is only lent to a volume of this host has no backlog here.
        boolean foreign = progress != null && !mountPoints.containsKey(progress.fsid());
        Fact<ArchiveBacklog> backlog =
                foreign ? Fact.unavailable(NO_VOLUME) : state.flatMap(_ -> backlogs.recent(target.shown));
        Unanswered cause = backlog.cause();
        if (cause != null && cause.kind() == Unanswered.Kind.OTHER_COPY) {
            state = new Fact.Unknown<>(cause);
        }
        String fsid = volumeOf(target, progress, archives.keySet());
        VolumeArchive last = fsid == null ? null : ofVolumes.get(fsid);
        KnownStore entry = last == null ? null : entry(last, target, progress);
        String mountPoint = fsid == null ? null : mountPoints.get(Long.parseUnsignedLong(fsid, 16));
        if (last != null
                && entry != null
                && last.marksOf(entry.id()).protection().isPublic()) {
            state = state.map(known -> known.with(ArchiveTrouble.EXPOSED, "the bucket answers without keys"));
        }
        return new StoreFacts(
                target.shown,
                last == null || entry == null ? target.owner : new StoreFacts.Owner(last.mountPoint(), entry),
                state,
                backlog,
                mountPoint == null ? Fact.unavailable(NO_VOLUME) : disks.recent(mountPoint),
                fsid == null ? Fact.unavailable(NO_VOLUME) : Objects.requireNonNull(archives.get(fsid)),
                formerOwners.recent(target.shown));
    }

    /**
     * Returns the fsid of the mounted volume that owns a store, or else of one that lists it; null if there is none.
     */
    private @Nullable String volumeOf(Target target, @Nullable ArchiveProgress progress, Set<String> mounted) {
        return Stream.concat(
                        mounted.stream()
                                .filter(fsid ->
                                        progress != null && Long.parseUnsignedLong(fsid, 16) == progress.fsid()),
                        ofVolumes.entrySet().stream()
                                .filter(volume -> entry(volume.getValue(), target, progress) != null)
                                .map(Map.Entry::getKey))
                .findFirst()
                .orElse(null);
    }

    /** A user may name a store by another path, so the id of a store that answers comes first. */
    private static @Nullable KnownStore entry(VolumeArchive volume, Target target, @Nullable ArchiveProgress progress) {
        return progress == null
                ? volume.settings().findStore(target.place)
                : volume.settings().store(progress.store());
    }

    /**
     * Whether a mount can take requests. A request to a volume whose device hangs would keep this process from ending,
     * and one to a volume that a host holds up would only time out.
     */
    private static boolean mayBeAsked(MountFacts mount) {
        return !mount.isUnreadable()
                && !isHeldUp(mount)
                && !List.of("mounting", "unmounting").contains(mount.get("state"));
    }

    private static boolean isHeldUp(MountFacts mount) {
        return Stall.of(mount).stream()
                .anyMatch(stall -> !stall.host().isEmpty() && stall.kind() != Stall.Kind.CONTACT);
    }

    /** A volume that has lost a store is archived no more, unless another one of the stores is its own. */
    private StoreFacts withFormerOwners(StoreFacts store, List<StoreFacts> all) {
        Map<Long, Finding> former =
                new TreeMap<>(Objects.requireNonNullElse(store.formerOwners().orNull(), Map.of()));
        all.stream()
                .map(other -> other.progress().orNull())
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

    private interface Question<T> {
        T ask() throws FsException, IOException;
    }

    /** The last answers to one kind of question, by the store or volume that was asked. */
    private final class Answers<T> {
        private final String action;
        private final Map<String, Answer<T>> known = new ConcurrentHashMap<>();

        Answers(String action) {
            this.action = action;
        }

        /** A store that has failed gets no long rest: its alert is to end soon after the failure. */
        boolean isDue(String key) {
            Answer<T> last = known.get(key);
            return last == null
                    || source.nanos() - last.nanos
                            >= (last.fact.cause() != null ? Math.min(LATE_NANOS, restNanos(key)) : restNanos(key));
        }

        /** Returns the last answer, or a timeout if there is none or the next one is long overdue. */
        Fact<T> recent(String key) {
            Answer<T> last = known.get(key);
            return last == null || pollNanos - last.nanos > restNanos(key) + LATE_NANOS
                    ? new Fact.Unknown<>(new Unanswered(action, Unanswered.Kind.TIMEOUT, ""))
                    : last.fact;
        }

        /** Adds a call that keeps its answer here, even if that comes too late for the present poll. */
        void addCall(Map<String, Callable<Boolean>> calls, String key, Question<T> question) {
            calls.put(action + " " + key, () -> {
                try {
                    known.put(key, new Answer<>(new Fact.Known<>(question.ask()), source.nanos()));
                } catch (FsException | IOException | RuntimeException e) {
                    // An unchecked exception would end the polls of the status page, which would then stay as it is.
                    known.put(key, new Answer<>(new Fact.Unknown<>(Unanswered.of(action, e)), source.nanos()));
                }
                return true;
            });
        }
    }
}
