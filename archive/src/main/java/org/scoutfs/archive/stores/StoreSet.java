package org.scoutfs.archive.stores;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * The stores that one command, or one session of an agent, works with. It does not change, but for the {@link Traffic}
 * of its stores: an agent begins a new session when other settings of the volume do. All threads.
 */
public final class StoreSet implements AutoCloseable {
    /** How long a call waits for a store without an alternative. That is a little longer than a bucket is retried. */
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(130);

    private final List<ArchiveStore> stores;
    private final Map<Long, String> places;
    private final List<Missing> missing;
    private final ArchiveSettings settings;
    private final Host host;
    private final Map<Long, StoreHealth> health = new HashMap<>();
    private final Map<Long, Inheritance> inherited = new LinkedHashMap<>();
    private volatile ArchiveSettings trafficSettings = ArchiveSettings.NONE;

    /**
     * A store that could not be opened.
     *
     * @param id 0 if the volume does not know which store that place has
     */
    public record Missing(String place, long id, IOException why) {
        /** Returns the failure of a command that needs this store. */
        public FsException failure() {
            Errno errno = why.getCause() instanceof AccessDeniedException
                    ? Errno.EACCES
                    : why.getCause() instanceof ObjectException ? Errno.EIO : Errno.ENOENT;
            return new FsException(errno, Reason.of(why), why);
        }

        /** Returns the sentence of a command that works without this store. */
        public String remark() {
            return "going on without the store " + Storages.withoutOptions(place) + ": " + Reason.of(why);
        }

        /** Opens the store, for a caller that polls whether it is back. */
        public ArchiveStore open(StoreOpener.Places places) throws IOException {
            return StoreOpener.open(places, place, id);
        }
    }

    /** A call on one store that changes nothing there. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws IOException;
    }

    /** As {@link Call}, without a result. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** @param places by which the stores were opened, by their ids */
    StoreSet(
            List<ArchiveStore> stores,
            Map<Long, String> places,
            List<Missing> missing,
            ArchiveSettings settings,
            Host host) {
        this.stores = List.copyOf(stores);
        this.places = Map.copyOf(places);
        this.missing = List.copyOf(missing);
        this.settings = settings;
        this.host = host;
        stores.forEach(store -> health.put(store.id(), new StoreHealth(store, host, stores.size() == 1)));
        applyTraffic(settings);
        for (KnownStore retired : settings.stores()) {
            ArchiveStore heir = store(retired.heir());
            if (heir != null && store(retired.id()) == null) {
                inherited.put(retired.id(), new Inheritance(heir, retired.id()));
            }
        }
    }

    /** Whether a store was opened in the place that the volume knows. Another place may have a replica of it. */
    public boolean isInKnownPlace(ArchiveStore store) {
        KnownStore known = settings.store(store.id());
        return known != null && known.place().equals(places.get(store.id()));
    }

    /** Whether a release accepts the server's checksum of a copy in a store. */
    public boolean acceptsChecksum(ArchiveStore store) {
        return trafficSettings.traffic(store.id()).acceptsChecksum();
    }

    /** Takes the {@link Traffic} of the stores from some settings, which may be later than those of the set. */
    public void applyTraffic(ArchiveSettings latest) {
        trafficSettings = latest;
        for (ArchiveStore store : stores) {
            Traffic traffic = latest.traffic(store.id());
            store.links().up().limit(traffic.upBytesPerSecond());
            store.links().down().limit(traffic.downBytesPerSecond());
        }
    }

    /** Returns a set of stores that are open already, for a volume that has no settings. */
    public static StoreSet of(List<ArchiveStore> stores, Host host) {
        return new StoreSet(stores, Map.of(), List.of(), ArchiveSettings.NONE, host);
    }

    /** Returns the stores that are open, in the order in which they were named or added. */
    public List<ArchiveStore> all() {
        return stores;
    }

    /** Returns null if that store is not open. */
    public @Nullable ArchiveStore store(long id) {
        return stores.stream().filter(store -> store.id() == id).findFirst().orElse(null);
    }

    /** Returns how a store is called in messages. */
    public String shown(long id) {
        KnownStore known = settings.store(id);
        ArchiveStore open = store(id);
        return known != null
                ? known.shown()
                : open != null
                        ? Storages.withoutOptions(open.location())
                        : id == 0
                                ? "a store that cannot be opened"
                                : "the store " + HexFormat.of().toHexDigits(id);
    }

    public List<Missing> missing() {
        return missing;
    }

    /** Returns why the store with this id is not open, if it belongs to the set; else null. */
    public @Nullable IOException whyMissing(long id) {
        return missing.stream()
                .filter(store -> store.id == id || store.id == 0 && store(id) == null && settings.store(id) == null)
                .map(Missing::why)
                .findFirst()
                .orElse(null);
    }

    /** @throws FsException if a store could not be opened */
    public StoreSet requireAll() throws FsException {
        if (!missing.isEmpty()) {
            close();
            throw missing.getFirst().failure();
        }
        return this;
    }

    /**
     * @param remarks gets a sentence for each store that could not be opened
     * @throws FsException if no store is open
     */
    public StoreSet requireAny(Consumer<String> remarks) throws FsException {
        missing.stream()
                .limit(Math.max(0, missing.size() - (stores.isEmpty() ? 1 : 0)))
                .forEach(store -> remarks.accept(store.remark()));
        if (stores.isEmpty() && !missing.isEmpty()) {
            throw missing.getLast().failure();
        }
        return this;
    }

    /** Returns the failure of a command that needs a store, on a volume that knows none. */
    public static FsException noStore(String mountPath) {
        return new FsException(
                Errno.ENOENT,
                "the volume at " + mountPath + " has no archive store",
                new Advice("give it one with 'scoutfs archive store add', or name one with --store"));
    }

    public ArchiveSettings settings() {
        return settings;
    }

    public HostClock clock() {
        return host.clock();
    }

    public Host host() {
        return host;
    }

    /** Returns the open stores that the agents of a volume keep, by their ids. A retiring one gets no copies. */
    public List<ArchiveStore> targets(Volume volume) {
        return stores.stream()
                .filter(store -> Ownership.isOwner(volume, store))
                .sorted(Comparator.comparingLong(ArchiveStore::id))
                .toList();
    }

    /** Whether a store is only read any more. */
    public boolean isRetiring(ArchiveStore store) {
        return !isActive(store.id());
    }

    private boolean isActive(long id) {
        KnownStore known = settings.store(id);
        return known == null || !known.state().isEnded();
    }

    /**
     * Returns the ids of the stores that a file needs a copy in unless its rule names some. A store that is not open
     * counts too, as 0 if its id is not known, and so does one that the volume has yet to adopt. A store that is only
     * lent counts if the volume has no other.
     */
    public Set<Long> wanted(Volume volume) throws FsException {
        Set<Long> wanted = new TreeSet<>();
        for (ArchiveStore store : stores) {
            if (isActive(store.id()) && (Ownership.isOwner(volume, store) || Ownership.awaitsAdoption(volume, store))) {
                wanted.add(store.id());
            }
        }
        missing.stream().map(Missing::id).filter(this::isActive).forEach(wanted::add);
        if (wanted.isEmpty()) {
            stores.stream().map(ArchiveStore::id).filter(this::isActive).forEach(wanted::add);
        }
        return wanted;
    }

    /** Returns the ids of the stores whose copies do not count. A store that the user has named for a command does. */
    public Set<Long> unusable() {
        Set<Long> unusable = settings.unusable();
        unusable.removeIf(id -> store(id) != null);
        return unusable;
    }

    /** Returns what a retired store has left in an open one; null if there is no such thing. */
    public @Nullable Inheritance inheritance(long retired) {
        return inherited.get(retired);
    }

    /** Returns what retired stores have left in the open ones. */
    public List<Inheritance> inheritances() {
        return List.copyOf(inherited.values());
    }

    StoreHealth health(ArchiveStore store) {
        return Objects.requireNonNull(health.get(store.id()), "the store is not of this set");
    }

    /** Returns why one of several stores is to be left alone for now; null if it answers. It never waits. */
    public @Nullable IOException whyDown(ArchiveStore store) {
        return health(store).whyDown();
    }

    /** As {@link #whyDown}, but also of an only store that hangs. Only a caller that polls learns of that. */
    @Nullable
    IOException whyNoAnswer(ArchiveStore store) {
        return health(store).whyNoAnswer();
    }

    public boolean isDown(ArchiveStore store) {
        return whyDown(store) != null;
    }

    /** Returns the stores that answer within seconds; all if none does, so that the caller learns why. */
    public List<ArchiveStore> answering() {
        List<ArchiveStore> answering = new ArrayList<>();
        for (ArchiveStore store : stores.size() == 1 ? List.<ArchiveStore>of() : stores) {
            try {
                callBriefly(store, () -> {
                    store.checkPresent();
                    return true;
                });
                answering.add(store);
            } catch (IOException e) {
                // The others stand in for it.
            }
        }
        return answering.isEmpty() ? stores : answering;
    }

    /** Whether a store has failed a moment ago, so that even a reader without another copy should not ask it yet. */
    public boolean isPaused(ArchiveStore store) {
        return health(store).isPaused();
    }

    /** Returns for how long a store has not ended any of its calls. Only a caller that polls gets a true figure. */
    public long stalledNanos(ArchiveStore store) {
        return health(store).stalledNanos();
    }

    /** Notes that a store does not answer. */
    public void failed(ArchiveStore store, IOException why) {
        health(store).failed(why);
    }

    /** Sorts stores so that the one to read from comes first. */
    public List<ArchiveStore> bestFirst(Collection<ArchiveStore> some) {
        Map<ArchiveStore, Long> expected = new HashMap<>();
        some.forEach(store -> expected.put(store, health(store).choose()));
        return some.stream().sorted(Comparator.comparing(expected::get)).toList();
    }

    /** Returns the link out of a distant store, if there is one. It sets the pace of work that may read any store. */
    public StoreLink slowestLink() {
        return stores.stream()
                .filter(store -> !isDown(store))
                .min(Comparator.comparing(
                        store -> !store.storage().isRemote() || store.layout().needsDrives()))
                .map(store -> store.links().down())
                .orElseGet(StoreLink::serial);
    }

    /** Returns the store to read from, without counting that as a choice. */
    public ArchiveStore best(List<ArchiveStore> some) {
        Map<ArchiveStore, Long> expected = new HashMap<>();
        some.forEach(store -> expected.put(store, health(store).expectedNanos()));
        return Collections.min(some, Comparator.comparing(expected::get));
    }

    /**
     * Makes a call for a thread that also works for other stores.
     *
     * @throws IOException also if the store does not answer in time
     */
    public <T> T call(ArchiveStore store, Call<T> call) throws IOException {
        return call(store, TIMEOUT_NANOS, false, call);
    }

    /** As {@link #call(ArchiveStore, Call)}. */
    public void run(ArchiveStore store, Step step) throws IOException {
        call(store, () -> {
            step.run();
            return true;
        });
    }

    /** As {@link #call(ArchiveStore, Call)}, for a caller that can do without the answer and gives it seconds. */
    public <T> T callBriefly(ArchiveStore store, Call<T> call) throws IOException {
        IOException down = whyDown(store);
        if (down != null) {
            throw new IOException(down.getMessage(), down);
        }
        return call(store, StoreHealth.SLOW_NANOS, false, call);
    }

    /** @param reads whether the call reads contents, and so may take long on a full link */
    private <T> T call(ArchiveStore store, long timeoutNanos, boolean reads, Call<T> call) throws IOException {
        StoreHealth own = health(store);
        Attempts<ArchiveStore, T> attempt = new Attempts<>(host.clock());
        attempt.start(store, own.isAlone() ? Attempts.Starter.HERE : own::start, call);
        Attempts.Ended<ArchiveStore, T> ended = attempt.next(timeoutNanos);
        for (long waited = timeoutNanos;
                ended == null && (reads ? own.isOnlyBusy(waited) : own.isOnlyLimited());
                waited += timeoutNanos) {
            ended = attempt.next(timeoutNanos);
        }
        if (ended == null) {
            own.slow();
            IOException why = own.timeout(timeoutNanos);
            if (timeoutNanos >= StoreHealth.HANG_NANOS) {
                own.failed(why);
            }
            throw why;
        }
        try {
            return ended.get();
        } catch (ObjectException e) {
            throw e;
        } catch (IOException e) {
            own.failed(e);
            throw e;
        }
    }

    /**
     * Opens some contents for reading.
     *
     * @param copies in the order of the stores
     * @param absent why a store that may have another copy is not open; null if there is no such store
     * @param damage gets each copy that turns out to be damaged, also if another one is sound
     * @throws IOException as the reads of a {@link CopyReader}
     */
    public CopyReader read(
            List<Copy> copies,
            CopyAccess access,
            @Nullable IOException absent,
            BiConsumer<Copy, DamagedObjectException> damage)
            throws IOException {
        return new CopyReader(this, copies, access, absent, damage);
    }

    /** As the other, for a caller that notes no damage. */
    public CopyReader read(List<Copy> copies, CopyAccess access) throws IOException {
        return read(copies, access, null, (_, _) -> {});
    }

    /**
     * Reads small files that are neighbours in packs with few requests. Another store stands in for one that is cold,
     * slow or down. It orders and reports nothing: what it leaves out is for a {@link CopyReader}, which says why.
     *
     * @param files the copies of each file, by inode number
     * @return the contents that were found sound, by inode number
     */
    public Map<Long, SmallObjects.Contents> readSmall(Map<Long, List<Copy>> files) {
        Map<Long, SmallObjects.Contents> read = new HashMap<>();
        Map<Long, List<Copy>> left = new LinkedHashMap<>(files);
        for (ArchiveStore store : bestFirst(stores)) {
            List<CopyLocation> places = left.values().stream()
                    .flatMap(List::stream)
                    .filter(copy -> copy.store().id() == store.id())
                    .map(Copy::place)
                    .toList();
            for (SmallObjects group : isDown(store) ? List.<SmallObjects>of() : SmallObjects.group(places)) {
                List<Long> inos =
                        group.places().stream().map(place -> place.name().ino()).toList();
                boolean hasOthers = inos.stream().allMatch(ino -> hasOtherCopy(files.get(ino), store));
                long start = host.clock().nanoTime();
                try {
                    call(store, hasOthers ? StoreHealth.SLOW_NANOS : TIMEOUT_NANOS, true, () -> group.readWarm(store))
                            .forEach(one -> read.put(one.place().name().ino(), one));
                } catch (ColdObjectException e) {
                    continue;
                } catch (IOException e) {
                    break;
                }
                health(store).read(host.clock().nanoTime() - start);
                inos.forEach(left::remove);
            }
        }
        return read;
    }

    private boolean hasOtherCopy(@Nullable List<Copy> copies, ArchiveStore than) {
        return copies != null
                && copies.stream().anyMatch(copy -> copy.store().id() != than.id() && !isDown(copy.store()));
    }

    /**
     * Gives the stores of a volume its settings, so that a restore finds them. A store that fails gets them from its
     * next agent.
     */
    public void publish(Volume volume, ArchiveSettings changed, AgentLog log) {
        for (ArchiveStore store : answering()) {
            try {
                if (Ownership.isOwner(volume, store)) {
                    changed.copyTo(store);
                }
            } catch (IOException e) {
                log.problem("the store " + shown(store.id()) + " gets the settings when an agent can write to it: "
                        + Reason.of(e));
            }
        }
    }

    /** Notes that a file was staged, so that it is not released again soon. */
    public void used(long ino, long seconds) {
        stores.forEach(store -> store.uses().add(ino, seconds));
    }

    @Override
    public void close() {
        stores.forEach(ArchiveStore::close);
    }
}
