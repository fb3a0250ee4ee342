package org.scoutfs.archive.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.AgeChunks;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.MemoryStorage;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.EncryptedStorage;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StagedParts;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.TestHost;

/** A store with its faults, and what it has cost. Processes reach it through a {@link StoreClient}. */
sealed class SimulatedStore permits TapeStore {
    private static final Host UNUSED_HOST = TestHost.create(0);

    /** No state takes so long to write, and no clock is wrong by less. */
    private static final long MAX_STATE_SECONDS = 60;

    /** What is wrong with the whole store. */
    enum Fault {
        NONE,
        DOWN,
        FULL,

        /** No request ends until the fault does. */
        HUNG,

        /** Some requests fail, before or after they take effect. */
        FLAKY
    }

    /** Requests, and bytes of contents. */
    record Costs(long requests, long stored, long fetched, long released) {
        Costs since(Costs before) {
            return new Costs(
                    requests - before.requests,
                    stored - before.stored,
                    fetched - before.fetched,
                    released - before.released);
        }
    }

    final ObjectStorage objects;

    /** From this seed on, the stores in memory are encrypted. */
    static final long FIRST_ENCRYPTED_SEED = 1_000_000_000;

    /** Contents get cold so long after they were written; negative: never. */
    final long coldAfterSeconds;

    final long restoreSeconds;
    final boolean versioned;

    /** Larger objects are refused. */
    final long maxObjectBytes;

    Fault fault = Fault.NONE;
    final WrongObject wrong = new WrongObject();
    /** When it was added to the volume. */
    long addedNanos = Long.MIN_VALUE;
    /** The store into which it is being retired, or was. */
    @Nullable
    SimulatedStore heir;

    /** How much longer each upload of contents takes. */
    long uploadNanos;

    final Map<String, ProcessLife> locks = new HashMap<>();

    /** The {@link LockOwner#number} with which each lock was last taken. */
    final Map<String, Integer> lockNumbers = new HashMap<>();

    /** From when objects whose restore was ordered can be read. */
    final Map<String, Long> restores = new HashMap<>();

    /** Contents that status called archived, and the moment from which their records were durable. */
    final Map<Contents, Integer> promisedContents = new HashMap<>();

    /** The latest state is of this moment or a later one. */
    int promisedMoment;

    /** But for those of locks. */
    long requests;

    long storedBytes;
    private long fetchedBytes;

    /** What had been fetched up to each time. */
    private final NavigableMap<Long, Long> fetchedUntil = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    /** The length of each read of a pack. */
    final List<Integer> packReads = new ArrayList<>();

    /** Of the copies of files that were released. */
    long releasedBytes;

    final World world;

    private final String name;
    private final Map<String, Long> modified = new HashMap<>();
    private final Map<ObjectName, Long> damagedNanos = new HashMap<>();
    private final Map<String, NavigableSet<Long>> stagedNanos = new HashMap<>();
    private final Map<CopyLocation, SparseBytes> copies = new HashMap<>();
    private final Set<String> damagedObjects = new TreeSet<>();

    /** The object that each damaged copy was in. */
    private final Map<ObjectName, String> damagedIn = new HashMap<>();

    private final Set<String> damagedSegments = new TreeSet<>();
    private final Set<CatalogState> everHad = new HashSet<>();
    private final Set<Long> withLostObjects = new HashSet<>();
    private final ArchiveStore direct;

    /** Whether a host has ever seen a clone of it that lacked nothing. */
    boolean hasFreshClones;

    /** Whether the last attempt to retire it has named copies or states that cannot be read. */
    boolean isRetirementRefused;

    /** The states that a prune has deleted after this store had refused a write, such as the note of them. */
    final Set<CatalogState> unnotedStates = new HashSet<>();

    /** The prune that is giving up the past of this store, or was killed at that. */
    @Nullable
    ProcessLife discarding;

    /** The states whose contents such a prune may have deleted. */
    private final Set<CatalogState> discarded = new HashSet<>();

    /**
     * A state that an agent had read before the last such prune, and has published after its start, is given up too.
     */
    private long discardedSeconds;

    private Set<CatalogState> publishedBeforeDiscard = Set.of();

    /** @param directory null for a store in memory */
    SimulatedStore(World world, int id, long fsid, @Nullable Path directory) throws IOException {
        this.world = world;
        this.name = "store" + id;
        this.objects = directory == null ? new MemoryStorage(world::seconds) : new DirectoryStorage(directory, id);
        boolean cold = directory == null && world.has(Feature.COLD) && (id == 1 || world.oneIn(2));
        this.coldAfterSeconds = !cold ? -1 : world.oneIn(2) ? 0 : world.random.nextInt(30);
        this.restoreSeconds = 1 + world.random.nextInt(20);
        this.versioned = directory == null && world.has(Feature.VERSIONED);
        boolean refuses = directory == null && world.has(Feature.LARGE_FILES) && world.oneIn(3);
        this.maxObjectBytes = refuses ? PackWriter.FILE_BYTES + 1000 : Long.MAX_VALUE;
        if (directory == null) {
            createInMemory(id, fsid);
        } else if (world.oneIn(2)) {
            world.count(Event.VERSION_1);
            TestStores.createVersion1(directory, id, fsid);
        } else {
            world.count(Event.VERSION_3);
            TestStores.createVersion3(directory, id, fsid);
        }
        if (directory != null) {
            // as releases of that time made it
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        this.direct = ArchiveStore.open(objects, _ -> objects, id);
        world.note(name + " packed " + direct.isPacked() + ", cold after " + coldAfterSeconds + ", versioned "
                + versioned);
    }

    /** Creates an empty place that behaves like a store in memory. */
    private SimulatedStore(SimulatedStore original) {
        this.world = original.world;
        this.name = original.name;
        this.objects = new MemoryStorage(world::seconds);
        this.coldAfterSeconds = original.coldAfterSeconds;
        this.restoreSeconds = original.restoreSeconds;
        this.versioned = original.versioned;
        this.maxObjectBytes = original.maxObjectBytes;
        this.direct = original.direct;
        modified.putAll(original.modified);
    }

    SimulatedStore emptyCopy() {
        return new SimulatedStore(this);
    }

    /** Returns a copy of all objects as they are now. */
    SimulatedStore copy() throws IOException {
        SimulatedStore copy = emptyCopy();
        for (String object : list("").keySet()) {
            copy.objects.put(object, objects.get(object));
        }
        return copy;
    }

    /** The warm place of a tape store. It has the name of a bucket, which is polled less often for jobs. */
    SimulatedStore(World world, int id, long fsid, TapeSettings settings) throws IOException {
        this.world = world;
        this.name = "s3://tape" + id;
        this.objects = new MemoryStorage(world::seconds);
        this.coldAfterSeconds = -1;
        this.restoreSeconds = 0;
        this.versioned = false;
        this.maxObjectBytes = Long.MAX_VALUE;
        new NewStore(id, fsid, false).create(objects, settings);
        this.direct = ArchiveStore.open(objects, id);
    }

    private void createInMemory(int id, long fsid) throws IOException {
        NewStore store = new NewStore(
                id, fsid, !world.oneIn(3), world.seed >= FIRST_ENCRYPTED_SEED ? TestKeys.KEY.publicKey() : "");
        if (!store.packs()) {
            world.count(Event.UNPACKED_STORE);
        }
        if (world.oneIn(3)) {
            world.count(Event.CONTENTS_ELSEWHERE);
            store.create(
                    new StoreClient(this, null, StoreClient.Holds.CONTROL),
                    new StoreClient(this, null, StoreClient.Holds.CONTENTS));
        } else {
            store.create(objects);
        }
    }

    ArchiveStore open(ProcessLife process) throws IOException {
        boolean split = new String(objects.get("store"), UTF_8).contains("contents=");
        return ArchiveStore.open(
                StoreSight.of(this, process, split ? StoreClient.Holds.CONTROL : StoreClient.Holds.ALL),
                _ -> StoreSight.of(this, process, StoreClient.Holds.CONTENTS),
                world.random.nextLong(),
                StoreLinks.of(process.host(), process.memory));
    }

    /** For the simulation's own use: nothing fails, is cold, takes time or is counted. */
    ArchiveStore direct() {
        return direct;
    }

    /** As {@link #direct()}, for a restore from this store alone. */
    StoreSet alone(ArchiveSettings settings) throws FsException, IOException {
        return new StoreOpener(_ -> direct, UNUSED_HOST, 0)
                .openNamed(List.of(name), settings)
                .toSet(settings);
    }

    /** As {@link #direct()}, for a restore from several stores. */
    static StoreSet together(List<SimulatedStore> stores) {
        return StoreSet.of(stores.stream().map(SimulatedStore::direct).toList(), UNUSED_HOST);
    }

    Catalog catalog() {
        return catalog(plain());
    }

    /** Returns the objects as the store's readers see them. */
    ObjectStorage plain() {
        return direct.publicKey().isEmpty() ? objects : new EncryptedStorage(objects, TestKeys.KEY, direct.id());
    }

    static Catalog catalog(ObjectStorage storage) {
        return new Catalog(storage, () -> 0);
    }

    static boolean isContents(String object) {
        return ObjectStorage.CONTENTS.stream().anyMatch(object::startsWith);
    }

    /** An object was written or removed. */
    void changed(String object) throws IOException {
        modified.put(object, world.seconds());
        restores.remove(object);
        wrong.changed(object, objects);
        CatalogState state = CatalogState.parse(object);
        damagedSegments.remove(object);
        if (state != null) {
            everHad.add(state);
        }
        if (isContents(object) || object.startsWith(Table.FOLDER)) {
            copies.clear();
        } else if (state != null
                && world.published.putIfAbsent(state, world.history.last()) == null
                && Math.abs(state.unixSeconds() - world.seconds()) > MAX_STATE_SECONDS) {
            world.misdated.put(state, world.seconds());
        }
    }

    void beginDiscard(ProcessLife process) {
        if (discarding != null) {
            endDiscard(discarding);
        }
        world.published.keySet().stream().filter(this::wasLate).forEach(discarded::add);
        discarding = process;
        publishedBeforeDiscard = Set.copyOf(world.published.keySet());
    }

    private boolean wasLate(CatalogState state) {
        Long arrived = world.misdated.get(state);
        return (arrived == null ? state.unixSeconds() : arrived - MAX_STATE_SECONDS) < discardedSeconds
                && !publishedBeforeDiscard.contains(state);
    }

    /** Notes which states a prune that has ended may have given up: all but the latest, unless the store was full. */
    void endDiscard(ProcessLife process) {
        if (discarding == process) {
            discarded.addAll(discardable(process));
            discardedSeconds = world.seconds();
            discarding = null;
        }
    }

    private List<CatalogState> discardable(ProcessLife process) {
        List<CatalogState> all = List.copyOf(world.published.keySet());
        return all.subList(0, Math.max(0, all.size() - (process.faultyStores.contains(this) ? 0 : 1)));
    }

    /** Whether this store no longer has to have the contents of a state. */
    boolean hasGivenUp(CatalogState state) {
        if (discarding != null && discarding.isEnded()) {
            endDiscard(discarding);
        }
        // Another store gives a pruned state back if no note of that is left.
        return discarded.contains(state)
                || forgottenStates().contains(state)
                || wasLate(state)
                || discarding != null && discardable(discarding).contains(state);
    }

    /** Objects of version 1 are written past the storage: they count as written when they are first seen. */
    long modifiedSeconds(String object) {
        return modified.computeIfAbsent(object, _ -> world.seconds());
    }

    boolean hasColdClass(String object) {
        return coldAfterSeconds >= 0
                && isContents(object)
                && world.seconds() - modifiedSeconds(object) >= coldAfterSeconds;
    }

    boolean hasChecksums() {
        return coldAfterSeconds >= 0 || world.has(Feature.CHECKSUMS) && objects.isRemote();
    }

    boolean isCold(String object) {
        return hasColdClass(object) && world.seconds() < restores.getOrDefault(object, Long.MAX_VALUE);
    }

    /** The process that archives; null if none does. */
    @Nullable
    ProcessLife archiver() {
        ProcessLife holder = locks.get("lock");
        return holder == null || holder.isEnded() ? null : holder;
    }

    /** Names and lengths of the objects below a folder. */
    SortedMap<String, Long> list(String folder) throws IOException {
        SortedMap<String, Long> all = new TreeMap<>();
        objects.forEach(folder, object -> {
            modifiedSeconds(object.name());
            all.put(object.name(), object.bytes());
            return true;
        });
        return all;
    }

    /** Null if the copy is damaged or missing. */
    @Nullable
    SparseBytes read(ArchiveRecord record) throws IOException {
        if (!copies.containsKey(record.location())) {
            // a new one, since an open store remembers where objects have moved
            try (StoredObject object = open(ArchiveStore.open(objects, _ -> objects, 0), record.location())) {
                copies.put(record.location(), SparseBytes.read(object));
            } catch (DamagedObjectException e) {
                return null;
            }
        }
        return copies.get(record.location());
    }

    StoredObject open(ArchiveStore store, CopyLocation location) throws IOException {
        return store.open(location);
    }

    void forgetCopies() {
        copies.clear();
    }

    /** About how long a copy is in the store. */
    long objectBytes(ArchiveRecord record) {
        return record.location().in() == null ? 0 : record.location().in().bytes();
    }

    /** Where a copy is now; null in a store of version 1, and if it is missing. */
    CopyLocation.@Nullable Part part(ArchiveRecord record) throws IOException {
        CopyLocation row = row(record);
        CopyLocation.Part part = row != null && row.in() != null && objects.info(row.object()) != null
                ? row.in()
                : record.location().in();
        return part == null || objects.info(part.object()) == null ? null : part;
    }

    private @Nullable CopyLocation row(ArchiveRecord record) throws IOException {
        Table table = ArchiveStore.open(objects, _ -> objects, 0).table();
        return table.refresh() ? table.lookUp(record.object()) : null;
    }

    /** Returns the record by which this store has the contents of another one's record; null if it lacks them. */
    @Nullable
    ArchiveRecord inherited(ArchiveRecord record) throws IOException {
        CopyLocation row = row(record);
        return row == null ? null : record.copiedTo(direct, row, record.archivedSeconds());
    }

    Costs costs() {
        return new Costs(requests, storedBytes, fetchedBytes, releasedBytes);
    }

    /** For another cluster, whose time runs while that of the present one stands. @return undoes it */
    Runnable setFaultsAside() {
        Fault before = fault;
        Map<String, Long> ordered = Map.copyOf(restores);
        fault = Fault.NONE;
        return () -> {
            fault = before;
            restores.clear();
            restores.putAll(ordered);
        };
    }

    /** Changes a byte of a sound copy, or removes its object. */
    void damage(ArchiveRecord record) throws IOException {
        CopyLocation.Part part = part(record);
        String object = part == null ? record.location().object() : part.object();
        if ((part == null || !part.isInPack()) && world.oneIn(3)) {
            objects.delete(List.of(object));
            withLostObjects.add(record.object().ino());
        } else {
            long end = part == null ? objects.info(object).bytes() : part.offset() + part.bytes();
            // the first part of a larger file may be a hole, which nothing reads
            flip(object, record.size() < ArchiveStore.PART_BYTES ? (part == null ? 0 : part.offset()) : end - 1);
        }
        copies.clear();
        damagedObjects.add(object);
        damagedIn.put(record.object(), object);
        countAsDamaged(record);
        world.count(Event.COPY_DAMAGED);
        world.note(name + " " + record.location());
    }

    void countAsDamaged(ArchiveRecord record) {
        damagedNanos.put(record.object(), world.nanos.getAsLong());
        noteDamage();
    }

    /** Returns the length that an object has without its encryption. */
    long plainBytes(long stored) {
        return direct == null || direct.publicKey().isEmpty() ? stored : AgeChunks.plainBytes(stored);
    }

    /**
     * Counts a read, unless it is of the agents' upkeep, which has its own budget. Encryption may add 128 KiB to each,
     * which does not count.
     */
    void fetched(long bytes) {
        if (Thread.currentThread().getName().startsWith("archive-upkeep")) {
            return;
        }
        fetchedBytes += direct.publicKey().isEmpty() ? bytes : Math.max(0, plainBytes(bytes) - (128 << 10));
        fetchedUntil.put(world.nanos.getAsLong(), fetchedBytes);
    }

    long fetchedSince(long nanos) {
        return fetchedBytes - fetchedUntil.lowerEntry(nanos).getValue();
    }

    void noteDamage() {
        world.damaged = true;
    }

    private void flip(String object, long at) throws IOException {
        // Below the encryption, a wrong byte would also damage the neighbours in a pack, of which the model knows
        // nothing.
        ObjectStorage level = object.startsWith(PackWriter.PREFIX) ? plain() : objects;
        byte[] bytes = level.get(object);
        bytes[(int) at]++;
        level.put(object, bytes);
    }

    /** Notes that the present thread has read an object in order to stage from it. */
    void staged(String object) {
        stagedNanos.computeIfAbsent(object, _ -> new TreeSet<>()).add(world.nanos.getAsLong());
    }

    /** Whether a bucket's object with a copy was read for staging within the last hour, and damaged afterwards. */
    boolean wasDamagedAfterStaging(ArchiveRecord record) {
        NavigableSet<Long> staged = stagedNanos.get(damagedIn.get(record.object()));
        Long last = staged == null ? null : staged.floor(damagedNanos.get(record.object()));
        return last != null
                && objects.isRemote()
                && world.nanos.getAsLong() - last < TimeUnit.SECONDS.toNanos(StagedParts.TRUST_SECONDS);
    }

    /** Whether a process has checked the object with a copy, not before a time, and the copy was damaged afterwards. */
    boolean wasDamagedAfterCheck(ArchiveRecord record, ProcessLife process, long notBeforeNanos) {
        String object = damagedIn.get(record.object());
        return object != null
                && process.hasChecked(this + "/" + object, notBeforeNanos, damagedNanos.get(record.object()));
    }

    boolean hasLostObjectOf(long ino) {
        return withLostObjects.contains(ino);
    }

    boolean hasDamagedCopyOf(long ino) {
        return damagedNanos.keySet().stream().anyMatch(copy -> copy.ino() == ino);
    }

    /** Whether a message names an object or a segment that was damaged. */
    boolean isDamageIn(String message) {
        return damagedObjects.stream()
                .anyMatch(object -> message.contains(object.substring(object.lastIndexOf('/') + 1)));
    }

    boolean wasDamaged(ArchiveRecord record) {
        return damagedNanos.containsKey(record.object());
    }

    /** Of a cold pack only the checksum of the whole can be had. */
    boolean seemsDamaged(ArchiveRecord record) throws IOException {
        return wasDamaged(record)
                || coldAfterSeconds >= 0 && damagedObjects.contains(part(record).object());
    }

    /** The segments that a state names. */
    private List<String> segments(CatalogState state) throws IOException {
        String text = new String(plain().get(state.name()), UTF_8);
        return text.lines()
                .filter(line -> line.matches("\\p{XDigit}{16} .*"))
                .map(line -> "catalog/segments/" + line.substring(0, 16))
                .toList();
    }

    void damage(CatalogState state) throws IOException {
        String segment = world.any(segments(state));
        flip(segment, world.random.nextLong(objects.info(segment).bytes()));
        damagedSegments.add(segment);
        damagedObjects.add(segment);
        noteDamage();
        world.count(Event.CATALOG_DAMAGED);
        world.note(name + " " + segment);
    }

    boolean wasDamaged(CatalogState state) throws IOException {
        for (String segment : world.hasDamagedState() || hasDamagedSegment() ? segments(state) : List.<String>of()) {
            // One of two copiers may trust a damaged segment that the other has yet to read back and remove.
            if (damagedSegments.contains(segment)
                    || objects.info(segment) == null
                            && world.stores.stream().anyMatch(other -> other.damagedSegments.contains(segment))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the states that this store has yet to get, and that a wrong clock takes for more than a minute old. */
    List<CatalogState> overdueStates(ProcessLife process) {
        long clockSeconds = process.clock.wallTime().seconds();
        return world.published.keySet().stream()
                .filter(state -> !everHad.contains(state) && world.has(Feature.CLOCK_JUMPS))
                .filter(state -> Math.abs(clockSeconds - state.unixSeconds()) >= TimeUnit.MINUTES.toSeconds(1))
                .toList();
    }

    /** Returns the pruned states whose note the volume has lost, and this store has lost or refused. */
    List<CatalogState> forgottenStates() {
        return world.unmarkedStates.stream()
                .filter(state -> wrong.wasWrong(ExpectedStates.STATES) || unnotedStates.contains(state))
                .toList();
    }

    boolean hasEverHad(CatalogState state) {
        return everHad.contains(state);
    }

    boolean hasDamagedSegment() {
        return !damagedSegments.isEmpty();
    }

    @Override
    public String toString() {
        return name;
    }
}
