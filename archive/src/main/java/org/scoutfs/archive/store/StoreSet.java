package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * The stores that one command, or one session of an agent, works with. The values of the settings and the
 * {@link Traffic} of the stores can change. When the list of stores does, an agent begins a new session. Thread-safe.
 */
public final class StoreSet implements AutoCloseable {
    /**
     * How long a call waits for a store if no other store can replace it. This is a little longer than the retries of a
     * bucket take.
     */
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(130);

    private final List<ArchiveStore> stores;
    private final Map<Long, String> places;
    private final List<Missing> missing;
    private volatile ArchiveSettings settings;
    private final Host host;
    private final Map<Long, StoreHealth> health = new HashMap<>();
    private final Map<Long, FailureDomain> closedDomains = new ConcurrentHashMap<>();

    /**
     * A store that could not be opened.
     *
     * @param id the store's id; 0 if the volume does not know which store is in that place
     */
    public record Missing(String place, long id, IOException why) {
        /** Returns the exception for a command that cannot work without this store. */
        public FsException failure() {
            if (Timeouts.isTimeout(why)) {
                return new FsException(Errno.ETIMEDOUT, Reason.of(why), new Advice(Timeouts.ADVICE));
            }
            Errno errno = why.getCause() instanceof AccessDeniedException
                    ? Errno.EACCES
                    : why.getCause() instanceof ObjectException ? Errno.EIO : Errno.ENOENT;
            return new FsException(errno, Reason.of(why), why);
        }

        /** Returns the warning for a command that continues without this store. */
        public String warning() {
            return "continuing without the store " + StorageKinds.withoutOptions(place) + ": " + Reason.of(why);
        }

        /** Opens the store, and checks that it has the key which the settings name. */
        public ArchiveStore open(StoreOpener.Places places, ArchiveSettings settings) throws IOException {
            return StoreOpener.open(places, place, id, settings);
        }
    }

    /** A call on one store that changes nothing there. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws IOException;
    }

    /** A {@link Call} without a result. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /**
     * Creates a set of open stores.
     *
     * @param places the places through which the stores were opened, by store id
     */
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
        apply(settings);
    }

    /**
     * Whether a store was opened in the place that the volume's settings name. A different place may hold only a
     * replica of the store.
     */
    public boolean isInKnownPlace(ArchiveStore store) {
        KnownStore known = settings.store(store.id());
        return known != null && known.place().equals(places.get(store.id()));
    }

    /**
     * Whether a file may be released on the server's checksum of its copy in this store, without reading the copy back.
     */
    public boolean acceptsChecksum(ArchiveStore store) {
        return settings.traffic(store.id()).acceptsChecksum();
    }

    /** Takes the values and the {@link Traffic} limits of newer settings. The list of stores stays as it was. */
    public void apply(ArchiveSettings latest) {
        settings = new ArchiveSettings(
                settings.stores().stream()
                        .map(store -> store.withTraffic(latest.traffic(store.id())))
                        .toList(),
                latest.values(),
                latest.changedSeconds(),
                latest.minCopies(),
                latest.unknown());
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

    /** Returns the open store with this id, or null if there is none. */
    public @Nullable ArchiveStore store(long id) {
        return stores.stream().filter(store -> store.id() == id).findFirst().orElse(null);
    }

    /** Returns the name that the volume gives a store, or else what {@link #shown} returns. */
    public String name(long id) {
        KnownStore known = settings.store(id);
        return known == null ? shown(id) : known.name();
    }

    /** Returns the name of a store for messages. */
    public String shown(long id) {
        KnownStore known = settings.store(id);
        ArchiveStore open = store(id);
        return known != null
                ? known.shown()
                : open != null
                        ? StorageKinds.withoutOptions(open.location())
                        : id == 0
                                ? "a store that cannot be opened"
                                : "the store " + HexFormat.of().toHexDigits(id);
    }

    /** Returns what the copies in a store are lost with. Of a store that is not open, only the place is known. */
    public FailureDomain domain(long id) {
        ArchiveStore open = store(id);
        KnownStore known = settings.store(id);
        return open != null
                ? open.domain()
                : closedDomains.computeIfAbsent(id, _ -> FailureDomain.ofPlace(known == null ? "" : known.place()));
    }

    public List<Missing> missing() {
        return missing;
    }

    /** Returns why the store with this id could not be opened; null if it is open or does not belong to this set. */
    public @Nullable IOException whyMissing(long id) {
        return missing.stream()
                .filter(store -> store.id == id || store.id == 0 && store(id) == null && settings.store(id) == null)
                .map(Missing::why)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns this set if all its stores are open.
     *
     * @throws FsException if a store could not be opened; the set is then closed
     */
    public StoreSet requireAll() throws FsException {
        if (!missing.isEmpty()) {
            close();
            throw missing.getFirst().failure();
        }
        return this;
    }

    /**
     * Returns this set, unless all its stores are missing.
     *
     * @param remarks receives a warning for each store that could not be opened
     * @throws FsException if no store could be opened
     */
    public StoreSet requireAny(Consumer<String> remarks) throws FsException {
        missing.stream()
                .limit(Math.max(0, missing.size() - (stores.isEmpty() ? 1 : 0)))
                .forEach(store -> remarks.accept(store.warning()));
        if (stores.isEmpty() && !missing.isEmpty()) {
            throw missing.getLast().failure();
        }
        return this;
    }

    /** Returns the exception for a command that needs a store, on a volume that has none. */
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

    /**
     * Returns the open stores that the volume owns, sorted by id. They include retiring stores, although these get no
     * new copies.
     */
    public List<ArchiveStore> targets(Volume volume) {
        return stores.stream()
                .filter(store -> Ownership.isOwner(volume, store))
                .sorted(Comparator.comparingLong(ArchiveStore::id))
                .toList();
    }

    /** Whether a store gets no new copies, and is only read. */
    public boolean isRetiring(ArchiveStore store) {
        return !isActive(store.id());
    }

    private boolean isActive(long id) {
        KnownStore known = settings.store(id);
        return known == null || !known.state().isEnded();
    }

    /**
     * Returns the ids of the stores in which a file needs a copy, unless its rule names other stores. They include
     * stores that are not open (as 0 if the id is unknown) and stores that the volume has yet to adopt. A store that is
     * only lent to the volume counts if the volume has no other.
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

    /**
     * Returns the ids of the stores whose copies do not count. The copies in a store that the user has named for a
     * command always count.
     */
    public Set<Long> unusable() {
        Set<Long> unusable = settings.unusable();
        unusable.removeIf(id -> store(id) != null);
        return unusable;
    }

    /**
     * Returns the records by which the open stores have the contents of a record: that record if its store is open, and
     * else one for each store whose table has them, as the heir of a retired store does.
     */
    public List<ArchiveRecord> holders(ArchiveRecord record) throws IOException {
        if (store(record.store()) != null) {
            return List.of(record);
        }
        List<ArchiveRecord> found = new ArrayList<>();
        for (ArchiveStore other : stores) {
            IOException down = whyDown(other);
            if (down != null && settings.isRetiredInto(record.store(), other.id())) {
                throw new IOException(Reason.of(down), down);
            }
            CopyLocation row = down != null || other.layout().needsDrives()
                    ? null
                    : call(other, () -> Optional.ofNullable(other.table().find(record.object(), host.clock())))
                            .orElse(null);
            if (row != null && !Table.GIVEN_UP.equals(row.in())) {
                found.add(record.copiedTo(other, row, record.archivedSeconds()));
            }
        }
        return found;
    }

    public StoreHealth health(ArchiveStore store) {
        return Objects.requireNonNull(health.get(store.id()), "the store does not belong to this set");
    }

    /**
     * Returns why a store should be avoided for now; null if it answers, or if it is the only store. It never waits.
     */
    public @Nullable IOException whyDown(ArchiveStore store) {
        return health(store).whyDown();
    }

    /**
     * Returns why a store does not answer, like {@link #whyDown}, but also if the only store hangs. A hang is detected
     * only if the caller polls.
     */
    public @Nullable IOException whyNoAnswer(ArchiveStore store) {
        return health(store).whyNoAnswer();
    }

    /** Returns a timeout if none of a store's calls has ended for long; otherwise null. The caller has to poll. */
    public @Nullable IOException whyHanging(ArchiveStore store) {
        return health(store).whyHanging();
    }

    public boolean isDown(ArchiveStore store) {
        return whyDown(store) != null;
    }

    /**
     * Returns the stores that answer within seconds. If none does, it returns all stores, so that the caller gets their
     * errors.
     */
    public List<ArchiveStore> answering() {
        return answering(StoreHealth.SLOW_NANOS);
    }

    /** Returns the stores like {@link #answering()}, with another timeout for each. */
    public List<ArchiveStore> answering(long timeoutNanos) {
        List<ArchiveStore> answering = new ArrayList<>();
        for (ArchiveStore store : stores.size() == 1 ? List.<ArchiveStore>of() : stores) {
            try {
                if (!isDown(store)) {
                    call(store, timeoutNanos, () -> {
                        store.check(Need.READ);
                        return true;
                    });
                    answering.add(store);
                }
            } catch (IOException e) {
                // Skip this store, because the others can replace it.
            }
        }
        return answering.isEmpty() ? stores : answering;
    }

    /** Returns the name and the failure of a store that is missing or not among some; empty if there is none. */
    public String whyAway(List<ArchiveStore> answering) {
        if (!missing.isEmpty()) {
            return Reason.of(missing.getFirst().why());
        }
        return stores.stream()
                .filter(store -> !answering.contains(store))
                .findFirst()
                .map(store -> {
                    IOException why = whyDown(store);
                    return shown(store.id()) + ": " + (why == null ? "it does not answer" : Reason.of(why));
                })
                .orElse("");
    }

    /** Returns for how long none of a store's calls has ended. The figure is accurate only if the caller polls. */
    public long stalledNanos(ArchiveStore store) {
        return health(store).stalledNanos();
    }

    /** Notes that a store does not answer. */
    public void failed(ArchiveStore store, IOException why) {
        health(store).failed(why);
    }

    /** Sorts stores so that the one to read from comes first. */
    List<ArchiveStore> bestFirst(Collection<ArchiveStore> some) {
        Map<ArchiveStore, Long> expected = new HashMap<>();
        some.forEach(store -> expected.put(store, health(store).expectedNanosAndDecay()));
        return some.stream().sorted(Comparator.comparing(expected::get)).toList();
    }

    /**
     * Returns the download link of a remote store if there is one, else that of any working store. It paces work that
     * may read from any store.
     */
    public StoreLink slowestLink() {
        return slowestLink(_ -> true);
    }

    StoreLink slowestLink(Predicate<ArchiveStore> among) {
        return stores.stream()
                .filter(store -> among.test(store) && !isDown(store))
                .min(Comparator.comparing(
                        store -> !store.storage().isRemote() || store.layout().needsDrives()))
                .map(store -> store.links().down())
                .orElseGet(StoreLink::serial);
    }

    /**
     * Calls a store with a timeout, for a thread that also works for other stores and so must not hang.
     *
     * @throws IOException if the call fails, or the store does not answer in time
     */
    public <T> T call(ArchiveStore store, Call<T> call) throws IOException {
        return call(store, TIMEOUT_NANOS, call);
    }

    /** Runs a step without a result, in the same way as {@link #call(ArchiveStore, Call)}. */
    public void run(ArchiveStore store, Step step) throws IOException {
        call(store, () -> {
            step.run();
            return true;
        });
    }

    /**
     * Calls a store like {@link #call(ArchiveStore, Call)}, but waits only a few seconds. It is for callers that can do
     * without the answer.
     */
    public <T> T callBriefly(ArchiveStore store, Call<T> call) throws IOException {
        IOException down = whyDown(store);
        if (down != null) {
            throw new IOException(down.getMessage(), down);
        }
        return call(store, StoreHealth.SLOW_NANOS, call);
    }

    /** Calls a store, and updates its health if the call fails or times out. */
    private <T> T call(ArchiveStore store, long timeoutNanos, Call<T> call) throws IOException {
        StoreHealth own = health(store);
        CompletableFuture<T> answer = own.start(call);
        boolean ended;
        do {
            ended = StoreHealth.awaitAny(host.clock(), List.of(answer), timeoutNanos);
        } while (!ended && own.isOnlyLimited());
        if (!ended) {
            own.recordSlow();
            IOException why = own.timeout(timeoutNanos);
            if (timeoutNanos >= StoreHealth.HANG_NANOS) {
                own.failed(why);
            }
            throw why;
        }
        try {
            return StoreHealth.result(answer);
        } catch (ObjectException | DisputedStoreException e) {
            throw e;
        } catch (IOException e) {
            own.failed(e);
            throw e;
        }
    }

    /**
     * Reads a batch of one item, for a caller that would throw its failure anyway.
     *
     * @throws IOException what {@link Read.Failed} describes
     */
    public CopyReader read(BatchReader.Item item, CopyAccess access) throws IOException {
        return new CopyReader(this, item.copies(), item.absent(), item.damage(), access, null);
    }

    /** Opens a reader for the given copies, for a caller that does not record damage. */
    public CopyReader read(List<Copy> copies, CopyAccess access) throws IOException {
        return read(new BatchReader.Item(copies, 0), access);
    }

    /**
     * Writes the settings into the stores that the volume owns, so that a restore finds them. A store that fails gets
     * them later from an agent.
     */
    public void writeSettings(Volume volume, AgentLog log) throws FsException {
        for (ArchiveStore store : answering()) {
            try {
                if (Ownership.isOwner(volume, store)) {
                    ArchiveSettings.copy(volume, store);
                }
            } catch (IOException e) {
                log.problem("cannot write the settings to the store " + shown(store.id())
                        + "; an agent will write them later: " + Reason.of(e));
            }
        }
    }

    @Override
    public void close() {
        stores.forEach(ArchiveStore::close);
    }
}
