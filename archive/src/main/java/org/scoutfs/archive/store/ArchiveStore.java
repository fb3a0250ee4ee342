package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.KeptVersions;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * An open store of the archive. Any number of agents, on any hosts, may have the same store open. Thread-safe.
 *
 * <p>A place without a store header is refused. It may be the empty mount point of a store that is not mounted, and
 * then all copies would seem to be lost. For the same reason, this class reads the header again before it throws an
 * {@link ObjectException}.
 */
public final class ArchiveStore implements AutoCloseable {
    /** The size of each part of an object, except the last part. */
    public static final int PART_BYTES = 4 << 20;

    /** The version of the stores that this program makes, and to which it {@linkplain #raiseVersion raises} others. */
    public static final int VERSION = 9;

    /**
     * The name of the record attribute for stores with the layout {@code files}. The others append their id, so that a
     * file can have records for several stores.
     */
    public static final String RECORD = "scoutfs.hide.archive";

    private static final String POSITION = "position";
    public static final String LOCK = "lock";

    /** The lock of the one prune that may change the store. */
    public static final String PRUNE_LOCK = "prune-lock";

    private final CountedStorage storage;
    private final String process;
    private final AtomicLong numbers = new AtomicLong();
    private final Layout layout;
    private final @Nullable LayoutKind kind;
    private final StoreLinks links;
    private final StagedParts staged;
    private final List<ObjectStorage> bare;
    private final Table table;

    /** The catalog and the table of a store that had an earlier version when it was opened; else null. */
    private final @Nullable ObjectStorage former;

    private final RecentUses uses;
    private final RecentUses reads;
    private final AgentStatuses statuses;
    private final DamageNotes damage;
    private final Reserve reserve;
    private final Lock headerLock = new ReentrantLock();
    private final StoreStamps stamps;

    /** The {@link ObjectStorage#identity} of the place when the store was opened. */
    private final String identity;

    private final FailureDomain domain;

    private volatile Guard latestStamp = () -> {};
    private volatile Guard agreement = () -> {};
    private volatile StoreHeader header;

    /** Opens the separate place for file contents that a store header names. */
    @FunctionalInterface
    public interface Places {
        ObjectStorage open(String name) throws IOException;
    }

    private ArchiveStore(ObjectStorage places, StoreHeader header, String process, Reserve reserve, StoreLinks links)
            throws IOException {
        ObjectStorage objects = header.objectsIn(places, Keyring.ofHost());
        this.links = links;
        this.storage = new CountedStorage(objects, links, new HeldLocks(places.location()));
        this.bare = places instanceof SplitStorage split ? split.both() : List.of(places);
        this.header = header;
        this.identity = places.identity();
        // Stamps depend on no lock.
        this.stamps = new StoreStamps(storage.unguarded(), places instanceof SplitStorage);
        this.process = process;
        this.former = header.version() < VERSION ? FormerVersions.load().view(storage, header.id()) : null;
        this.table =
                new Table(this::catalogStorage, () -> Long.parseUnsignedLong(process, 16) + numbers.incrementAndGet());
        this.uses = new RecentUses(storage, "uses/");
        this.reads = new RecentUses(storage, "reads/");
        this.staged = new StagedParts(storage);
        this.statuses = new AgentStatuses(storage, uses, List.of(reads, staged.times()));
        this.damage = new DamageNotes(storage);
        this.kind = header.kind() == StoreHeader.Kind.TAPE
                ? ServiceLoader.load(LayoutKind.class, LayoutKind.class.getClassLoader())
                        .findFirst()
                        .orElseThrow()
                : null;
        this.reserve = kind == null ? reserve : Reserve.NONE;
        this.domain = findDomain(bare, kind == null ? null : new FailureDomain("cartridges " + header.id()));
        if (kind != null) {
            this.layout = kind.open(storage, header.id());
        } else {
            this.layout = new PackedLayout(
                    storage,
                    header.kind() == StoreHeader.Kind.FILES
                            ? RECORD
                            : RECORD + "." + HexFormat.of().toHexDigits(header.id()),
                    this::uniqueSuffix,
                    reserve,
                    (places instanceof SplitStorage split ? split.contents() : places).isRemote());
        }
    }

    /** The place of the contents decides, unless the control data that lead to them are in memory. */
    private static FailureDomain findDomain(List<ObjectStorage> places, @Nullable FailureDomain media) {
        List<FailureDomain> all = new ArrayList<>();
        for (ObjectStorage place : places) {
            Path directory = place.directory();
            all.add(
                    directory != null
                            ? FailureDomain.of(directory)
                            : Storages.isRemote(place.location())
                                    ? FailureDomain.ofPlace(place.location())
                                    : new FailureDomain(place.location()));
        }
        return all.contains(FailureDomain.MEMORY) ? FailureDomain.MEMORY : media != null ? media : all.getLast();
    }

    /** Returns what the copies in this store are lost with, as it was when the store was opened. */
    public FailureDomain domain() {
        return domain;
    }

    /**
     * Opens the store in a directory.
     *
     * @param process a random number of this process, used in the names of the objects that it writes
     */
    public static ArchiveStore open(Path root, long process) throws IOException {
        return open(new DirectoryStorage(root, process), process);
    }

    /**
     * Opens a store like {@link #open(ObjectStorage, Places, long)}. If its contents are in a separate place, that
     * place must be a directory.
     */
    public static ArchiveStore open(ObjectStorage storage, long process) throws IOException {
        return open(storage, name -> new DirectoryStorage(NameText.path(name), process), process);
    }

    /** Opens a store for a caller that transfers contents only on its own thread. */
    public static ArchiveStore open(ObjectStorage storage, Places places, long process) throws IOException {
        return open(storage, places, process, StoreLinks.serial());
    }

    /**
     * Opens a store that transfers contents over the given links.
     *
     * @param storage is closed when the store is closed
     */
    public static ArchiveStore open(ObjectStorage storage, Places places, long process, StoreLinks links)
            throws IOException {
        return open(storage, places, process, links, Reserve::of);
    }

    /**
     * Opens a store with a given way to compute its reserve, the free space that is kept for control data.
     *
     * @param reserves returns the reserve for the storage that has the contents
     */
    static ArchiveStore open(
            ObjectStorage storage,
            Places places,
            long process,
            StoreLinks links,
            Function<ObjectStorage, Reserve> reserves)
            throws IOException {
        StoreHeader header = StoreHeader.read(storage);
        ObjectStorage contents = header.contents().isEmpty() ? storage : places.open(header.contents());
        ObjectStorage whole = header.contents().isEmpty() ? storage : new SplitStorage(storage, contents);
        return new ArchiveStore(whole, header, Long.toHexString(process), reserves.apply(contents), links);
    }

    /** Opens a store for reading and writing its control data. Contents in a separate place cannot be reached. */
    public static ArchiveStore openControl(ObjectStorage storage, long process) throws IOException {
        StoreHeader header = StoreHeader.read(storage);
        return new ArchiveStore(
                storage,
                header,
                Long.toHexString(process),
                header.contents().isEmpty() ? Reserve.of(storage) : Reserve.NONE,
                StoreLinks.serial());
    }

    public long id() {
        return header.id();
    }

    /** Returns the id of the volume that owns the store. */
    public long fsid() {
        return header.fsid();
    }

    /** Returns the line of the header, as this process last read or wrote it. */
    public String headerText() {
        return header.text().strip();
    }

    /** Returns the public key of an encrypted store; else an empty text. */
    public String publicKey() {
        return header.key();
    }

    public int version() {
        return header.version();
    }

    /** Returns the place of the store as the user names it, for messages. */
    public String location() {
        return storage.location();
    }

    /** Returns the underlying storage, for access to the store's control data. */
    public ObjectStorage storage() {
        return storage;
    }

    /** Returns the storage that has the catalog and the table. Call {@link #raiseVersion} before you write to it. */
    public ObjectStorage catalogStorage() {
        return former != null && header.version() < VERSION ? former : storage;
    }

    /** Opens this store's copy of the catalog. */
    public Catalog catalog(Host host) {
        return new Catalog(catalogStorage(), host.random()::nextLong);
    }

    /** Throws if a write that was decided earlier must no longer be made. */
    @FunctionalInterface
    public interface Guard {
        void check() throws IOException;
    }

    /** Returns the storage like {@link #storage()}, but runs a guard just before each put and delete. */
    public ObjectStorage storage(Guard guard) {
        return storage.with(guard);
    }

    /**
     * Throws if a lock that this process has taken in the store has expired. Each put and delete checks that itself.
     */
    public void checkLocks() throws IOException {
        storage.locks.check();
    }

    /** Whether an object is a pack or the copy of a file. {@link #storage()} refuses to delete these. */
    public static boolean holdsCopies(String name) {
        return name.startsWith(PackWriter.PREFIX) || LargeName.parse(name) != null;
    }

    /** Deletes objects of any kind. Only {@code Gate} may call it. */
    public void deleteContents(List<String> names) throws IOException {
        storage.deleteContents(names);
    }

    /** Returns the name of the extended attribute that holds a file's record for this store. */
    public String recordName() {
        return layout.recordName();
    }

    /**
     * Returns the layout of the contents. Unlike this class, the layout does not check after a failure that the store
     * is still at its place.
     */
    public Layout layout() {
        return layout;
    }

    /**
     * Returns a special implementation of the interface {@code job} for this kind of store: its {@link LayoutKind}, if
     * that implements the interface. Otherwise returns {@code usual}.
     */
    public <T> T implementationOf(Class<T> job, T usual) {
        return job.isInstance(kind) ? job.cast(kind) : usual;
    }

    public StoreLinks links() {
        return links;
    }

    /** Returns {@link CountedStorage#progress}. */
    long progress() {
        return storage.progress();
    }

    /**
     * Returns an id of the store's current history. It changes whenever an agent begins a new history, in which seqs
     * and inode numbers may mean other files.
     */
    public String historyId() throws IOException {
        StoreHistory history = StoreHistory.read(storage);
        return Long.toHexString(fsid()) + "."
                + (history == null
                        ? "0.0.0"
                        : history.begins().size() + "." + history.firstState() + "." + history.checksSeq());
    }

    /** Whether the contents are in a bucket, where reading them may be billed. */
    public boolean hasRemoteContents() {
        return kind == null && bare.getLast().isRemote();
    }

    /** Whether small files are stored together in packs. */
    public boolean isPacked() {
        return header.packs();
    }

    /**
     * Checks that this is still the right store for what the caller needs.
     *
     * @throws StoreGivenAwayException for {@link Need#WRITE}, if it was given to another volume since it was opened
     * @throws DisputedStoreException for {@link Need#FREE}, in that case or if a host sees a clone
     * @throws IOException if the store is gone, was replaced, or does not answer
     */
    public void check(Need need) throws IOException {
        switch (need) {
            case RECORD -> {
                if (isReplaced()) {
                    throw new ReplacedStoreException(location());
                }
            }
            case WRITE -> {
                StoreHeader _ = readOwnHeader();
            }
            case READ, FREE -> {
                if (need == Need.FREE) {
                    agreement.check();
                }
                StoreHeader now = readSameHeader();
                if (now.fsid() != header.fsid() && need == Need.FREE) {
                    throw new DisputedStoreException(Reason.of(new StoreGivenAwayException(location(), now.fsid())));
                }
                if (now.fsid() != header.fsid() && !now.readers().contains(header.fsid())) {
                    throw otherStore();
                }
                if (!header.contents().isEmpty() && storage.info(header.contentsIdObject()) == null) {
                    throw new IOException(header.contents() + " does not have the contents of the store " + location()
                            + ", or is not mounted there: it has no '" + header.contentsIdObject() + "'");
                }
                latestStamp.check();
            }
        }
    }

    /** Sets the parts of {@link #check} that only the volume can answer. */
    public void askVolume(Guard hasLatestStamp, Guard hasNoClone) {
        latestStamp = hasLatestStamp;
        agreement = hasNoClone;
    }

    /** Whether something else was mounted or put at the store's place since it was opened. */
    public boolean isReplaced() {
        return !storage.identity().equals(identity);
    }

    public StoreStamps stamps() {
        return stamps;
    }

    /** Returns the fsid of the volume that the store belongs to now. */
    public long readOwner() throws IOException {
        return StoreHeader.read(storage).fsid();
    }

    private StoreHeader readSameHeader() throws IOException {
        StoreHeader now = StoreHeader.read(storage);
        if (!now.isOfSameStore(header)) {
            throw otherStore();
        }
        return now;
    }

    private IOException otherStore() {
        return new IOException(location() + " now holds a different store than the one that was opened");
    }

    private StoreHeader readOwnHeader() throws IOException {
        StoreHeader now = readSameHeader();
        if (now.fsid() != header.fsid()) {
            throw new StoreGivenAwayException(location(), now.fsid());
        }
        return now;
    }

    /** Returns the directories that the store uses on this host. Buckets are not included. */
    public List<Path> directories() {
        return bare.stream()
                .map(ObjectStorage::directory)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Tests whether this process can destroy the versions in the store's places, and returns the weakest result. Null
     * if it has no bucket.
     */
    public KeptVersions.@Nullable Protection probeVersions() throws IOException {
        SortedSet<KeptVersions.Protection> found = new TreeSet<>();
        boolean hasBucket = false;
        for (ObjectStorage place : bare) {
            KeptVersions versions = place.versions();
            hasBucket |= versions != null;
            found.add(versions == null ? KeptVersions.Protection.NO_VERSIONS : versions.probe());
        }
        return hasBucket ? found.first() : null;
    }

    /** Tests whether the store lacks encryption, and anybody can read one of its places. */
    public boolean isPublic() throws IOException {
        for (ObjectStorage place : publicKey().isEmpty() ? bare : List.<ObjectStorage>of()) {
            if (place.isPublic()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Restricts the store's directories to their owner, as far as the file system allows. {@link #exposure} reports the
     * result. The time that it takes does not depend on the size of the store.
     */
    public void makePrivate() throws IOException {
        for (Path directory : directories()) {
            check(Need.READ);
            StoreAccess.restrict(directory);
        }
    }

    /** Returns why other users of this host can access the store. Empty if they cannot, and for buckets. */
    public String exposure() throws IOException {
        for (Path directory : directories()) {
            String why = StoreAccess.exposure(directory);
            if (!why.isEmpty()) {
                return why;
            }
        }
        return "";
    }

    private String uniqueSuffix() {
        return process + "." + numbers.incrementAndGet();
    }

    /** Starts writing a file as a separate object, outside any pack. The object never replaces other contents. */
    public ObjectWriter write(FileVersion file) throws IOException {
        raiseVersion();
        return layout.write(file);
    }

    /**
     * Checks whether the store accepts contents, by writing and deleting a test object of the size of a small file. If
     * it does, the refusal of a larger object is no reason to stop archiving.
     */
    public boolean acceptsSmallObject() {
        String probe = LargeName.PREFIX + "probe";
        try {
            check(Need.READ);
            reserve.requireRoom(PackWriter.FILE_BYTES);
            storage.put(probe, new byte[PackWriter.FILE_BYTES]);
            storage.delete(List.of(probe));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the store is known to have no room for more contents. It may still have some for control data. */
    public boolean isFull() throws IOException {
        return storage.isFull() || reserve.isReached();
    }

    /**
     * The file system that has the contents of a store.
     *
     * @param roomBytes what is free for more contents, without the reserve for control data
     */
    public record Space(long sizeBytes, long roomBytes) {}

    /** Returns null unless the contents are in a directory whose file system is mounted and reports its size. */
    public @Nullable Space space() throws IOException {
        Path directory = storage.directory();
        if (!header.contents().isEmpty()) {
            Path separate = Storages.isRemote(header.contents()) ? null : NameText.path(header.contents());
            directory = separate != null && Files.exists(separate.resolve(header.contentsIdObject())) ? separate : null;
        }
        return directory == null || kind != null
                ? null
                : Reserve.Room.of(directory).space();
    }

    /**
     * Returns the time by the store's clock, read from an empty object that this method writes. Returns nothing if the
     * store does not accept even an empty object.
     */
    public OptionalLong clockSeconds() throws IOException {
        String probe = "tmp/clock-" + uniqueSuffix();
        try {
            storage.put(probe, new byte[0]);
            ObjectStorage.Info written = storage.info(probe);
            storage.delete(List.of(probe));
            return written == null ? OptionalLong.empty() : OptionalLong.of(written.modifiedSeconds());
        } catch (IOException e) {
            check(Need.READ);
            return OptionalLong.empty();
        }
    }

    /** Starts writing a pack: one object for many small files. Only for stores that use packs. */
    public PackWriter newPack(long nowSeconds) throws IOException {
        return new PackWriter(storage, packName(nowSeconds), reserve);
    }

    /**
     * Starts a pack like {@link #newPack}, but one that replaces larger packs. It frees space, so it may use the
     * reserve that is kept for control data.
     */
    public PackWriter newFullerPack(long nowSeconds) throws IOException {
        return new PackWriter(storage, packName(nowSeconds), Reserve.NONE);
    }

    private String packName(long nowSeconds) throws IOException {
        raiseVersion();
        return String.format(
                Locale.ROOT, "%s%05x/%08x-%s", PackWriter.PREFIX, nowSeconds >>> 16, nowSeconds, uniqueSuffix());
    }

    /**
     * Migrates the store to the present version. Programs that do not know that version then stop using it. An agent
     * calls this when it begins, and this class does before it writes any contents.
     */
    public void raiseVersion() throws IOException {
        if (header.version() == VERSION) {
            return;
        }
        headerLock.lock();
        try {
            StoreHeader now = readOwnHeader();
            if (now.version() < VERSION) {
                if (storage.isLocked(PRUNE_LOCK)) {
                    throw new IOException(location()
                            + " cannot be migrated while an earlier release prunes or retires it: wait until"
                            + " that has ended");
                }
                FormerVersions.load().migrate(storage, id());
                updateHeader(StoreHeader::raised);
            } else {
                header = now;
            }
        } finally {
            headerLock.unlock();
        }
    }

    private void updateHeader(UnaryOperator<StoreHeader> change) throws IOException {
        headerLock.lock();
        try {
            StoreHeader next = change.apply(readOwnHeader());
            next.write(storage);
            header = next;
        } finally {
            headerLock.unlock();
        }
    }

    /**
     * Gives the store to another volume, and resets the position in the index of changes. The former owner may still
     * stage from the store.
     */
    public void giveTo(long fsid) throws IOException {
        check(Need.WRITE);
        storage.delete(List.of(POSITION));
        updateHeader(now -> now.withReader(now.fsid()).withOwner(fsid));
    }

    /** Whether the given volume may stage files from this store although it does not own it. */
    public boolean allowsReader(long fsid) {
        return header.readers().contains(fsid);
    }

    /**
     * Opens an object and verifies its table of checksums.
     *
     * @throws ObjectException if the object is missing, damaged, unreadable or cold. Later reads may also throw it.
     * @throws IOException if the store does not answer
     */
    public StoredObject open(CopyLocation location) throws IOException {
        return open(location, layout::open);
    }

    /**
     * Opens an object for a caller that only needs its checksums. Those of a large object are read from the separate
     * copy of its checksum table, so the object itself is not read.
     */
    public StoredObject openTable(CopyLocation location) throws IOException {
        return open(location, layout::openTable);
    }

    /** Opens the bytes of an object. */
    @FunctionalInterface
    public interface Opener {
        ObjectBytes open(CopyLocation location) throws IOException;
    }

    /**
     * Opens an object and verifies its table of checksums. Its bytes come from a given method of the {@link #layout}.
     */
    public StoredObject open(CopyLocation location, Opener opener) throws IOException {
        return follow(location, at -> {
            StoredObject object = openAt(at, opener);
            object.replaceBy(() -> {
                CopyLocation row = layout.needsDrives() || !table.refresh() ? null : table.lookUp(location.name());
                return row == null || row.equals(at) ? null : openAt(row, layout::open);
            });
            return object;
        });
    }

    /** Opens the copy at exactly this location, and does not ask the table. */
    public StoredObject openAt(CopyLocation location, Opener opener) throws IOException {
        return StoredObject.open(this, onObject(location::object, () -> opener.open(location)), location.name());
    }

    @FunctionalInterface
    private interface Use<T> {
        T at(CopyLocation location) throws IOException;
    }

    /** Uses a copy where its record has it. If it is missing or damaged there, uses it where the table has it. */
    private <T> T follow(CopyLocation hint, Use<T> use) throws IOException {
        List<IOException> failures = new ArrayList<>();
        List<T> result = new ArrayList<>();
        Table.Attempt attempt = one -> {
            try {
                return result.add(use.at(one.keySet().iterator().next()));
            } catch (DamagedObjectException | UnreadableObjectException e) {
                failures.add(e);
                return false;
            }
        };
        Map<CopyLocation, CopyLocation> sought = Map.of(hint, hint);
        if (!attempt.succeeds(sought) && !layout.needsDrives()) {
            table.follow(sought, attempt);
        }
        if (result.isEmpty()) {
            throw failures.getLast();
        }
        return result.getFirst();
    }

    /**
     * Returns the metadata of the storage object that now holds a copy. Does not read the contents.
     *
     * @throws DamagedObjectException if the object is missing, or its length is not the one that was written
     * @throws RewrittenObjectException if the object is cold and its checksum has changed
     */
    public ObjectStorage.Info inspect(CopyLocation location) throws IOException {
        return follow(location, at -> onObject(at::object, () -> layout.inspect(at)));
    }

    /** Whether the object of a copy is gone or was cut short. Does not read the contents. */
    public boolean isMissing(CopyLocation location) throws IOException {
        try {
            ObjectStorage.Info _ = inspect(location);
            return false;
        } catch (DamagedObjectException e) {
            return true;
        }
    }

    /**
     * Checks that the medium that holds a copy is reliable.
     *
     * @throws ObjectException if the medium has failed, and must not hold the only copy of a file
     */
    public void requireTrusted(CopyLocation location) throws IOException {
        onObject(location::object, () -> {
            layout.requireTrusted(location);
            return true;
        });
    }

    /** Calls {@link ObjectStorage#makeDurable} for an object that {@link #inspect} has returned. */
    public void makeDurable(ObjectStorage.Info object) throws IOException {
        onObject(object::name, () -> {
            storage.makeDurable(object.name());
            return true;
        });
    }

    private <T> T onObject(Supplier<String> name, StoreSet.Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (IOException e) {
            throw classify(Storages.where(location(), name.get()), e);
        }
    }

    /**
     * Turns a failure to access an object into an {@link ObjectException}, which affects only that object. If the whole
     * store is down, throws that failure instead.
     */
    IOException classify(String where, IOException failure) throws IOException {
        if (failure instanceof ColdObjectException) {
            return failure;
        }
        check(Need.READ);
        return failure instanceof ObjectException ? failure : new UnreadableObjectException(where, failure);
    }

    /**
     * Returns the latest copy with the given inode number and data version, or null if there is none. May search all
     * packs. The result is a guess, because both numbers can be reused for other contents: use it only if an
     * administrator vouches for it.
     */
    public @Nullable CopyLocation search(long ino, long version) throws IOException {
        CopyLocation found = layout.search(ino, version);
        if (found == null) {
            check(Need.READ);
        }
        return found;
    }

    /**
     * Returns the copies that an object says it holds. That of an object outside a pack has an empty digest.
     *
     * @throws ObjectException if it is a pack whose index is cold or damaged
     */
    public List<CopyLocation> copiesIn(ObjectStorage.Info object) throws IOException {
        LargeName own = LargeName.parse(object.name());
        return own == null
                ? onObject(object::name, () -> PackIndex.read(storage, object))
                : List.of(new CopyLocation(
                        new ObjectName(own.ino(), own.version(), ""),
                        new CopyLocation.Part(object.name(), 0, object.bytes())));
    }

    /** Gives one of the {@link #copiesIn} an object its digest. That stays empty if the object is cold or damaged. */
    public CopyLocation identify(ObjectStorage.Info object, CopyLocation copy) throws IOException {
        try {
            return copy.isInPack()
                    ? copy
                    : layout.identify(object, copy.name().ino(), copy.name().version());
        } catch (IOException e) {
            IOException _ = classify(Storages.where(location(), object.name()), e);
            return copy;
        }
    }

    public Table table() {
        return table;
    }

    public TableCopies tables() {
        return new TableCopies(this);
    }

    public RecentUses uses() {
        return uses;
    }

    /**
     * Returns the times at which programs have read files. They only decide the order in which files are released,
     * whereas {@link #uses} keep files from being released soon.
     */
    public RecentUses reads() {
        return reads;
    }

    public StagedParts staged() {
        return staged;
    }

    public AgentStatuses statuses() {
        return statuses;
    }

    public DamageNotes damage() {
        return damage;
    }

    /** Tries to acquire the store's lock for a command, which keeps all agents from archiving. Null if it is taken. */
    public ObjectStorage.@Nullable Held tryLock() throws IOException {
        return storage.tryLock(LOCK);
    }

    /**
     * Tries to acquire the store's lock for the agent that archives, to keep out what its roster does not show:
     * commands that use the drives, and the agents of a clone of the volume.
     *
     * @param hasRole is asked before each put and delete
     * @return null if a process outside the volume's roster holds the lock
     */
    public ObjectStorage.@Nullable Held tryLock(LockOwner owner, BooleanSupplier hasRole) throws IOException {
        return storage.tryLock(LOCK, owner, hasRole);
    }

    /** Whether an agent, on any host, holds the store's lock and so archives into it. */
    public boolean isLocked() throws IOException {
        return storage.isLocked(LOCK);
    }

    /**
     * Returns the saved position in the index of changes, or {@link StorePosition#START} if it is missing or damaged.
     */
    public StorePosition position() throws IOException {
        try {
            return StorePosition.parse(PastedText.decode(storage.get(POSITION)));
        } catch (NoSuchFileException e) {
            return StorePosition.START;
        }
    }

    public void savePosition(StorePosition position) throws IOException {
        storage.put(POSITION, position.text().getBytes(US_ASCII));
    }

    @Override
    public void close() {
        if (former != null) {
            former.close();
        }
        storage.close();
    }
}
