package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.transfer.StoreLinks;
import org.scoutfs.cli.value.PastedText;
import org.scoutfs.libc.NameText;

/**
 * An archive that carries the mark of a volume. Any number of agents, on any hosts, may have it open; all threads.
 *
 * <p>A place without the mark is refused: it may be the empty directory of a store that is not mounted, and then
 * nothing would seem to be archived and everything lost. So an {@link ObjectException} leaves this class only after the
 * mark was read again.
 */
public final class ArchiveStore implements AutoCloseable {
    /** All parts of an object but the last have this many bytes. */
    public static final int PART_BYTES = 4 << 20;

    /** The latest version of stores in directories and buckets. */
    public static final int VERSION = StoreHeader.BLOCKS;

    /** The first version in which contents may have {@linkplain MovedObjects moved}. */
    public static final int MOVES_VERSION = StoreHeader.CURRENT;

    /** In stores of version 1 and 2. Later ones add their id, so that a file can be in several. */
    public static final String RECORD = "scoutfs.hide.archive";

    private static final String POSITION = "position";
    public static final String LOCK = "lock";

    private final ObjectStorage storage;
    private final String process;
    private final AtomicLong numbers = new AtomicLong();
    private final Layout layout;
    private final @Nullable LayoutKind kind;
    private final StoreActivity activity = new StoreActivity();
    private final StoreLinks links;
    private final StagedParts staged;
    private final List<Path> directories;
    private final MovedObjects moved;
    private final RecentUses uses;
    private final RecentUses reads;
    private final AgentStatuses statuses;
    private final DamageNotes damage;
    private final Reserve reserve;
    private final Lock markLock = new ReentrantLock();
    private volatile StoreHeader mark;

    /** Opens the place that a mark names for the contents. */
    @FunctionalInterface
    public interface Places {
        ObjectStorage open(String name) throws IOException;
    }

    private ArchiveStore(ObjectStorage places, StoreHeader mark, String process, Reserve reserve, StoreLinks links) {
        this.links = links;
        this.storage = new CountedStorage(places, activity, links);
        this.directories = places instanceof SplitStorage split
                ? split.directories()
                : Stream.ofNullable(places.directory()).toList();
        this.mark = mark;
        this.process = process;
        this.moved = new MovedObjects(storage);
        this.uses = new RecentUses(storage, "uses/");
        this.reads = new RecentUses(storage, "reads/");
        this.staged = new StagedParts(storage);
        this.statuses = new AgentStatuses(storage, uses, List.of(reads, staged.times()));
        this.damage = new DamageNotes(storage);
        Path root = storage.directory();
        this.kind = mark.version() == StoreHeader.TAPE ? kind(mark.version()) : null;
        this.reserve = kind == null ? reserve : Reserve.NONE;
        if (kind != null) {
            this.layout = kind.open(storage, mark.id());
        } else if (mark.version() < StoreHeader.PACKED && root != null) {
            this.layout = new FileLayout(
                    storage,
                    root,
                    process,
                    version -> {
                        raiseVersion(version);
                        return true;
                    },
                    reserve,
                    activity,
                    links);
        } else {
            this.layout = new PackedLayout(
                    storage, mark.id(), this::unique, moved, this::raiseUnlessUnknownToAnAgent, reserve);
        }
    }

    private static LayoutKind kind(int version) {
        for (LayoutKind kind : ServiceLoader.load(LayoutKind.class, LayoutKind.class.getClassLoader())) {
            if (kind.version() == version) {
                return kind;
            }
        }
        throw new IllegalStateException("this build lacks the layout for stores of version " + version);
    }

    /** @param process random, of this process: part of the names that it gives */
    public static ArchiveStore open(Path root, long process) throws IOException {
        return open(new DirectoryStorage(root, process), process);
    }

    /** As {@link #open(ObjectStorage, Places, long)}, if the contents are in the storage or in a directory. */
    public static ArchiveStore open(ObjectStorage storage, long process) throws IOException {
        return open(storage, name -> new DirectoryStorage(NameText.path(name), process), process);
    }

    /** As the next, for a caller that moves contents only on its own thread. */
    public static ArchiveStore open(ObjectStorage storage, Places places, long process) throws IOException {
        return open(storage, places, process, StoreLinks.serial());
    }

    /** @param storage is closed with the store */
    public static ArchiveStore open(ObjectStorage storage, Places places, long process, StoreLinks links)
            throws IOException {
        return open(storage, places, process, links, Reserve::of);
    }

    /** @param reserves gives the reserve for the storage that has the contents */
    static ArchiveStore open(
            ObjectStorage storage,
            Places places,
            long process,
            StoreLinks links,
            Function<ObjectStorage, Reserve> reserves)
            throws IOException {
        StoreHeader mark = StoreHeader.read(storage);
        ObjectStorage contents = mark.contents().isEmpty() ? storage : places.open(mark.contents());
        ObjectStorage whole = mark.contents().isEmpty() ? storage : new SplitStorage(storage, contents);
        return new ArchiveStore(whole, mark, Long.toHexString(process), reserves.apply(contents), links);
    }

    /** For questions about a store: contents that are in another place cannot be reached. */
    public static ArchiveStore openControl(ObjectStorage storage, long process) throws IOException {
        StoreHeader mark = StoreHeader.read(storage);
        return new ArchiveStore(
                storage,
                mark,
                Long.toHexString(process),
                mark.contents().isEmpty() ? Reserve.of(storage) : Reserve.NONE,
                StoreLinks.serial());
    }

    public long id() {
        return mark.id();
    }

    /** The volume that it belongs to. */
    public long fsid() {
        return mark.fsid();
    }

    public int version() {
        return mark.version();
    }

    /** As the user names it; for messages. */
    public String location() {
        return storage.location();
    }

    /** For what lies in a store beside contents. */
    public ObjectStorage storage() {
        return storage;
    }

    /** The extended attribute in which files say where they are in this store. */
    public String recordName() {
        return layout.recordName();
    }

    /** Whether the same contents may be written again under the name of an object that is there. */
    public boolean reusesNames() {
        return layout.reusesNames();
    }

    /** Returns how the contents are arranged. Failures of its calls are not checked against the mark. */
    public Layout layout() {
        return layout;
    }

    /**
     * Returns how this store does a job: in the way of its {@link LayoutKind} if that has one, else in the usual way.
     */
    public <T> T way(Class<T> job, T usual) {
        return job.isInstance(kind) ? job.cast(kind) : usual;
    }

    public StoreLinks links() {
        return links;
    }

    public StoreActivity activity() {
        return activity;
    }

    /** A word that changes whenever an agent begins a new history, in which seqs and inode numbers mean other files. */
    public String history() throws IOException {
        StoreHistory history = StoreHistory.read(storage);
        return Long.toHexString(fsid()) + "."
                + (history == null
                        ? "0.0.0"
                        : history.begins().size() + "." + history.firstState() + "." + history.checksSeq());
    }

    /** Whether small files share objects. */
    public boolean isPacked() {
        return mark.packs();
    }

    /**
     * Whether this still is the same store. Asked before something counts as missing.
     *
     * @throws IOException if it is not, or does not answer
     */
    public void checkPresent() throws IOException {
        StoreHeader now = StoreHeader.read(storage);
        if (now.id() != mark.id() || now.fsid() != mark.fsid() && !now.readers().contains(mark.fsid())) {
            throw new IOException(location() + " is another store now");
        }
        if (!mark.contents().isEmpty() && storage.info(mark.contentsMark()) == null) {
            throw new IOException(mark.contents() + " does not have the contents of the store " + location()
                    + ", or is not mounted there: it has no '" + mark.contentsMark() + "'");
        }
    }

    /** @throws StoreGivenAwayException if it was given to another volume since it was opened */
    public void checkOwner() throws IOException {
        StoreHeader now = StoreHeader.read(storage);
        if (now.id() != mark.id()) {
            throw new IOException(location() + " is another store now");
        }
        if (now.fsid() != mark.fsid()) {
            throw new StoreGivenAwayException(location(), now.fsid());
        }
    }

    /** The directories that it has on this host. */
    public List<Path> directories() {
        return directories;
    }

    /**
     * Keeps other users out of a store in a directory, as far as its file system allows; {@link #exposure} has the
     * result. Does not depend on the size of the store.
     */
    public void makePrivate() throws IOException {
        for (Path directory : directories()) {
            checkPresent();
            StoreAccess.restrict(directory);
        }
    }

    /** Why other users of this host can get into the store; empty if they cannot, and for buckets. */
    public String exposure() throws IOException {
        for (Path directory : directories()) {
            String why = StoreAccess.exposure(directory);
            if (!why.isEmpty()) {
                return why;
            }
        }
        return "";
    }

    private String unique() {
        return process + "." + numbers.incrementAndGet();
    }

    /** Begins an object of its own for a file. It never replaces other contents. */
    public ObjectWriter write(FileVersion file) throws IOException {
        return layout.write(file);
    }

    /**
     * Whether the place of the contents takes an object of the size of a small file. If it does, a larger one that it
     * has refused is no reason to stop.
     */
    public boolean takesObjects() {
        String probe = LargeName.PREFIX + "probe";
        try {
            checkPresent();
            reserve.allow(PackWriter.FILE_BYTES);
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
     * Reads the store's clock from an empty object that it writes. Returns nothing if the store takes not even that.
     */
    public OptionalLong clockSeconds() throws IOException {
        String probe = "tmp/clock-" + unique();
        try {
            storage.put(probe, new byte[0]);
            ObjectStorage.Info written = storage.info(probe);
            storage.delete(List.of(probe));
            return written == null ? OptionalLong.empty() : OptionalLong.of(written.modifiedSeconds());
        } catch (IOException e) {
            checkPresent();
            return OptionalLong.empty();
        }
    }

    /** Begins an object for many small files, in a packed store. */
    public PackWriter newPack(long nowSeconds) throws IOException {
        return new PackWriter(storage, packName(nowSeconds), reserve);
    }

    /**
     * As {@link #newPack}, for a pack that replaces larger ones. It makes room, so it may use that of the control data.
     */
    public PackWriter newFullerPack(long nowSeconds) throws IOException {
        return new PackWriter(storage, packName(nowSeconds), Reserve.NONE);
    }

    private String packName(long nowSeconds) {
        return String.format(Locale.ROOT, "%s%05x/%08x-%s", PackWriter.PREFIX, nowSeconds >>> 16, nowSeconds, unique());
    }

    /**
     * Writes a damaged or missing object of its own again, under its name and with its bytes. No record has to change.
     *
     * @param source any sound copy of the same contents
     * @return false if the source has other contents, or another sound object has got that name
     */
    public boolean rewrite(CopyLocation place, StoredObject source) throws IOException {
        return !place.isInPack() && layout.rewrite(place, source);
    }

    /**
     * As the other, for places in one pack.
     *
     * @param sound the objects that belong at these places
     * @return false if the pack is gone, and an agent runs that would not find them in another one
     */
    public boolean rewrite(Map<CopyLocation, PackWriter.Encoded> sound, long nowSeconds) throws IOException {
        return new PackRepair(this, sound).run(nowSeconds);
    }

    /**
     * Raises the version unless an agent that would then refuse the store has reported lately. Returns whether the
     * store has it.
     */
    boolean raiseUnlessUnknownToAnAgent(int version) throws IOException {
        if (mark.version() >= version) {
            return true;
        }
        List<AgentStatuses.Status> earlier = statuses.list().stream()
                .filter(status -> !status.knows(version))
                .toList();
        // Without a time, each of them may still run.
        long now = earlier.isEmpty() ? 0 : clockSeconds().orElse(0);
        if (earlier.stream().anyMatch(status -> status.mayStillRun(now))) {
            return false;
        }
        raiseVersion(version);
        return true;
    }

    /** From here on agents that do not know that version refuse the store, instead of taking objects for damaged. */
    public void raiseVersion(int version) throws IOException {
        assert version < StoreHeader.PACKED == mark.version() < StoreHeader.PACKED
                : "version " + version + " of " + mark;
        if (mark.version() < version) {
            // Another process may have raised it further.
            change(now -> now.withVersion(Math.max(version, now.version())));
        }
    }

    private void change(UnaryOperator<StoreHeader> change) throws IOException {
        markLock.lock();
        try {
            StoreHeader next = change.apply(StoreHeader.read(storage));
            next.write(storage);
            mark = next;
        } finally {
            markLock.unlock();
        }
    }

    /** Makes it the store of another volume, whose changes count from 0. The former one may still stage from it. */
    public void giveTo(long fsid) throws IOException {
        storage.delete(List.of(POSITION));
        change(now -> now.withReader(now.fsid()).withOwner(fsid));
    }

    /** Lets another volume stage files from it. */
    public void lendTo(long fsid) throws IOException {
        change(now -> now.withReader(fsid));
    }

    /** Whether a volume may stage files from it, though it belongs to another one. */
    public boolean isReadBy(long fsid) {
        return mark.readers().contains(fsid);
    }

    /**
     * Opens an object and verifies its table.
     *
     * @throws ObjectException if it is missing, damaged, unreadable or cold; so may reads of it
     * @throws IOException if the store does not answer
     */
    public StoredObject open(CopyLocation place) throws IOException {
        return open(place, layout::open);
    }

    /** As {@link #open(Place)}, to compare with its checksums: those of a large object come without reading it. */
    public StoredObject openTable(CopyLocation place) throws IOException {
        return open(place, layout::openTable);
    }

    /** Opens the bytes of an object. */
    @FunctionalInterface
    public interface Opener {
        ObjectBytes open(CopyLocation place) throws IOException;
    }

    /** As {@link #open(Place)}, with another call of the {@link #layout}. */
    public StoredObject open(CopyLocation place, Opener opener) throws IOException {
        ObjectBytes bytes;
        try {
            bytes = opener.open(place);
        } catch (IOException e) {
            throw classify(where(place), e);
        }
        try {
            // A drive reads one block after the other.
            StoreLink link = layout.needsDrives() ? StoreLink.serial() : links.down();
            return StoredObject.open(new CheckedBytes(bytes, this), place.name(), link);
        } catch (DamagedObjectException e) {
            moved.forget();
            throw e;
        }
    }

    /**
     * The object of the storage that has some contents now. Reads none of them.
     *
     * @throws DamagedObjectException if it is missing, or has another length than was written
     * @throws RewrittenObjectException if it is cold and has another checksum
     */
    public ObjectStorage.Info inspect(CopyLocation place) throws IOException {
        try {
            return layout.inspect(place);
        } catch (IOException e) {
            throw classify(where(place), e);
        }
    }

    /** @throws ObjectException if the medium with some contents has failed, and is not to have the only copy */
    public void requireTrusted(CopyLocation place) throws IOException {
        try {
            layout.requireTrusted(place);
        } catch (IOException e) {
            throw classify(where(place), e);
        }
    }

    /** As {@link ObjectStorage#makeDurable}, of what {@link #inspect} has found. */
    public void makeDurable(ObjectStorage.Info object) throws IOException {
        try {
            storage.makeDurable(object.name());
        } catch (IOException e) {
            throw classify(location() + "/" + object.name(), e);
        }
    }

    private String where(CopyLocation place) {
        return location() + "/" + place.object();
    }

    /** A failure with an object is that object's only while the store is there. */
    IOException classify(String where, IOException failure) throws IOException {
        if (failure instanceof ColdObjectException) {
            return failure;
        }
        checkPresent();
        return failure instanceof ObjectException ? failure : new UnreadableObjectException(where, failure);
    }

    /**
     * The latest object with the number and version of a file; null if there is none. That is a guess, since both come
     * again with other contents: only for an administrator who vouches for it. All packs may be searched.
     */
    public @Nullable CopyLocation search(long ino, long version) throws IOException {
        CopyLocation found = layout.search(ino, version);
        if (found == null) {
            checkPresent();
        }
        return found;
    }

    public MovedObjects moved() {
        return moved;
    }

    public GivenUpObjects givenUp() {
        return new GivenUpObjects(storage);
    }

    public TableCopies tables() {
        return new TableCopies(this);
    }

    public RecentUses uses() {
        return uses;
    }

    /** Returns when programs have read files. Unlike {@link #uses}, that only decides the order of releases. */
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

    /**
     * Becomes the one agent that archives and releases.
     *
     * @return null if another one is
     */
    public ObjectStorage.@Nullable Held tryLock() throws IOException {
        return storage.tryLock(LOCK);
    }

    /** Whether some agent, on any host, archives and releases now. */
    public boolean isLocked() throws IOException {
        return storage.isLocked(LOCK);
    }

    /** {@link StorePosition#START} if it is missing or damaged. */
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
        storage.close();
    }
}
