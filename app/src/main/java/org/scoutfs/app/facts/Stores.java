package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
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
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.agent.FormerOwners.Finding;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Storages;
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
 * Gathers the {@link ArchiveStatus}. Thread-safe.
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

    /** Reading a store takes a dozen requests, so one that needs longer hangs. Counting files may take much longer. */
    private static final long MAX_STORE_MS = 40_000;

    /** A service that polls all day gives a bucket this rest. A poll takes about a dozen requests. */
    public static final long SERVICE_REST_MS = 300_000;

    static final String NO_VOLUME = "the store belongs to a volume that is not examined here";

    private final List<String> names;
    private final long timeoutMs;
    private final long restNanos;
    private final long bucketRestNanos;
    private final Source source;
    private final TimedCalls<Boolean> questions = new TimedCalls<>();
    private final Answers<VolumeArchive> lists = new Answers<>("reading the volume's list of stores");
    private final Answers<ArchiveProgress> states = new Answers<>(Unanswered.READING_STORE);
    private final Answers<Comparison> comparisons = new Answers<>("counting the files that the store lacks");

    private final Answers<DiskState> disks = new Answers<>("reading the volume's use of space");

    /** The last list that each volume has given, by fsid. These stores are still polled while their volume fails. */
    private final Map<String, VolumeArchive> ofVolumes = new TreeMap<>();

    /** Is held for a whole poll, so that a caller does not take the questions of another for timeouts. */
    private final ReentrantLock polling = new ReentrantLock();

    /** The volumes that could be asked at the last poll. A comparison with others is out of date. */
    private Map<Long, String> compared = Map.of();

    private boolean detailed;
    private boolean started;

    /** When the latest poll began. Ages count up to then, so that no answer expires during its own poll. */
    private long pollNanos;

    private record Answer<T>(Fact<T> fact, long nanos) {}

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

        VolumeArchive archive(String mountPoint, boolean detailed) throws FsException {
            return VolumeArchive.read(mountPoint, detailed);
        }

        private static ArchiveStore open(Target target, Host host) throws FsException, IOException {
            if (Storages.isForbidden(target.place)) {
                throw new FsException(Errno.EACCES);
            }
            ArchiveStore store = Storages.openControl(target.place, target.options(), host);
            if (target.owner != null && target.owner.store().id() != store.id()) {
                store.close();
                throw new IOException(target.shown + " holds another store than the one that the volume expects");
            }
            return store;
        }

        ArchiveProgress progress(Target target) throws FsException, IOException {
            try (Host host = Host.system();
                    ArchiveStore store = open(target, host)) {
                ArchiveProgress progress = ArchiveProgress.of(store, host.clock());
                // A store shows no damage until it is verified.
                return progress.verification() == null
                        ? progress.with(ArchiveTrouble.UNVERIFIED, "no verification of this store is on record")
                        : progress;
            }
        }

        Comparison compare(Target target, Map<Long, String> mountPoints, boolean detailed)
                throws FsException, IOException {
            try (Host host = Host.system();
                    ArchiveStore store = open(target, host)) {
                return Comparison.of(store, mountPoints, detailed, host);
            }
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
     * @param names names or places of stores; none for the stores that the mounted volumes know
     * @param timeoutMs how long stores and volumes have for their answers
     * @param restMs between two looks at what a store lacks, which open some hundred files
     * @param bucketRestMs between two polls of a bucket
     */
    public Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs) {
        this(names, timeoutMs, restMs, bucketRestMs, new Source());
    }

    public Stores(List<String> names, long timeoutMs, long restMs, long bucketRestMs, Source source) {
        this.bucketRestNanos = TimeUnit.MILLISECONDS.toNanos(bucketRestMs);
        this.names = List.copyOf(names);
        this.timeoutMs = timeoutMs;
        this.restNanos = TimeUnit.MILLISECONDS.toNanos(restMs);
        this.source = source;
    }

    /** Lets the polls name users' files too. Call it before the first poll. */
    public Stores withDetails() {
        detailed = true;
        return this;
    }

    /** @param mounts of this host */
    public ArchiveStatus read(List<MountFacts> mounts) throws InterruptedException {
        Map<String, MountFacts> volumes = new TreeMap<>();
        mounts.stream()
                .filter(MountFacts::isUp)
                .forEach(mount -> volumes.merge(mount.fsid(), mount, (first, next) -> mayBeAsked(next) ? next : first));
        polling.lockInterruptibly();
        try {
            return poll(volumes, Problem.of(mounts).stream().anyMatch(Problem::urgent));
        } finally {
            polling.unlock();
        }
    }

    /** @param urgent whether a problem is to be reported soon, which may be the reason why a volume does not answer */
    private ArchiveStatus poll(Map<String, MountFacts> volumes, boolean urgent) throws InterruptedException {
        Map<Long, String> mountPoints = new HashMap<>();
        Map<String, Callable<Boolean>> calls = new LinkedHashMap<>();
        volumes.forEach((fsid, mount) -> {
            String path = mount.mountPoint();
            if (mayBeAsked(mount)) {
                mountPoints.put(Long.parseUnsignedLong(fsid, 16), path);
                lists.addCall(
                        calls,
                        fsid,
                        () -> source.hasArchive(mount) ? source.archive(path, detailed) : VolumeArchive.none(path));
            }
        });
        long startMs = started ? 0 : source.startTimeoutMs();
        started = true;
        long storeMs = Math.min(timeoutMs, MAX_STORE_MS) + startMs;
        long volumeMs = urgent ? Math.min(timeoutMs + startMs, 2 * timeoutMs) : timeoutMs + startMs;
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
                        !mayBeAsked(volume)
                                ? Problem.notAsked(fsid)
                                : Problem.unexamined("volume " + fsid, cause).forMount(volume.mountPoint()));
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
        return new ArchiveStatus(
                TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()),
                found.stream().map(store -> withFormerOwners(store, found)).toList(),
                archives,
                unlisted,
                warnings);
    }

    private List<Target> targets() {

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
        if (names.isEmpty()) {
            return List.copyOf(all.values());
        }
        return names.stream()
                .flatMap(name -> {
                    String place = Storages.displayName(name);
                    List<Target> known = all.values().stream()
                            .filter(target -> target.shown.equals(place)
                                    || Objects.requireNonNull(target.owner)
                                            .store()
                                            .name()
                                            .equals(name))
                            .toList();
                    return known.isEmpty() ? Stream.of(new Target(place, place, null)) : known.stream();
                })
                .distinct()
                .toList();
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
            if (comparisons.isDue(path) || !mountPoints.equals(compared)) {
                comparisons.addCall(ofMounts, path, () -> source.compare(target, mountPoints, detailed));
            }
        }
        compared = mountPoints;
        if (!targets.isEmpty()) {
            mountPoints.values().forEach(path -> disks.addCall(ofMounts, path, () -> source.disk(path)));
        }
        long deadline = TimedCalls.deadline(volumeMs);
        TimedCalls.Asked<Boolean> withVolumes = questions.begin(ofMounts);
        var _ = questions.ask(ofStores, storeMs);
        // A store that hangs would hold up its comparison too.
        targets.stream()
                .filter(target -> states.recent(target.shown).cause() != null)
                .forEach(target -> withVolumes.tasks().remove(comparisons.callName(target.shown)));
        withVolumes.await(deadline);
    }

    private StoreFacts facts(Target target, Map<Long, String> mountPoints, Map<String, Fact<VolumeArchive>> archives) {
        Fact<ArchiveProgress> state = states.recent(target.shown);
        ArchiveProgress progress = state.orNull();
        Fact<Comparison> comparison = state.flatMap(_ -> comparisons.recent(target.shown));
        Unanswered cause = comparison.cause();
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
        // The report of an agent that has ended says nothing about the present.
        List<String> unreadable = progress == null
                ? List.of()
                : progress.reports().unreadable().stream()
                        .filter(mount -> last == null
                                || last.roster().agents().stream()
                                        .anyMatch(agent -> agent.who().mount().equals(mount)))
                        .toList();
        if (!unreadable.isEmpty()) {
            state = state.map(known -> known.with(
                    ArchiveTrouble.STORE,
                    "the report of the agent of " + unreadable.getFirst()
                            + " cannot be read; restart that agent with this release"));
        }
        return new StoreFacts(
                target.shown,
                last == null || entry == null ? target.owner : new StoreFacts.Owner(last.mountPoint(), entry),
                state,
                comparison,
                mountPoint == null ? Fact.unavailable(NO_VOLUME) : disks.recent(mountPoint),
                fsid == null ? Fact.unavailable(NO_VOLUME) : Objects.requireNonNull(archives.get(fsid)));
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
        Map<Long, Finding> former = new TreeMap<>();
        store.comparison().ifKnown(known -> former.putAll(known.formerOwners()));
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

        String callName(String key) {
            return action + " " + key;
        }

        /** Adds a call that keeps its answer here, even if that comes too late for the present poll. */
        void addCall(Map<String, Callable<Boolean>> calls, String key, Question<T> question) {
            calls.put(callName(key), () -> {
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
