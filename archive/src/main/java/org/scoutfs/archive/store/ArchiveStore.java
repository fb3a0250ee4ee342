package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.Leftovers;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.PrivateFiles;
import org.scoutfs.archive.store.ObjectFooter.Form;
import org.scoutfs.libc.NameText;

/**
 * An archive that carries the mark of a volume. Any number of agents, on any hosts, may have it open; all threads.
 *
 * <p>A place without the mark is refused: it may be the empty directory of a store that is not mounted, and then
 * nothing would seem to be archived and everything lost.
 */
public final class ArchiveStore implements AutoCloseable {
    /** All parts of an object but the last have this many bytes. */
    public static final int PART_BYTES = 4 << 20;

    /**
     * From so many bytes of holes on an object leaves them out. Below, the digests of holes are not worth that agents
     * before {@link StoreMark#SPARSE} can no longer use the store, and that contents cannot be had without this
     * program.
     */
    static final long SPARSE_FROM_BYTES = 256L << 30;

    /** In stores of version 1 and 2. Those of version 3 add their id, so that a file can be in several. */
    public static final String RECORD = "scoutfs.hide.archive";

    private static final String MARK = "store";
    private static final String POSITION = "position";
    private static final String LOCK = "lock";
    private static final String STATUS = "status/";

    private final ObjectStorage storage;
    private final String process;
    private final AtomicLong numbers = new AtomicLong();
    private final RecentUses uses;
    private final PackedObjects packed;
    private volatile StoreMark mark;
    /** Of stores of version 1 and 2; else null. */
    private final @Nullable Path root;

    private final @Nullable FileObjects files;

    private ArchiveStore(ObjectStorage storage, StoreMark mark, @Nullable Path root, String process) {
        this.storage = storage;
        this.mark = mark;
        this.process = process;
        this.uses = new RecentUses(storage);
        this.packed = new PackedObjects(storage, uses);
        this.root = mark.version() == StoreMark.PACKED ? null : root;
        this.files = this.root == null ? null : new FileObjects(this.root);
    }

    /**
     * Makes an empty or missing directory the store of a volume, with a file for each object.
     *
     * @param id random
     */
    public static void create(Path root, long id, long fsid) throws IOException {
        prepare(root);
        PrivateFiles.createDirectories(root.resolve("objects"));
        PrivateFiles.createDirectories(root.resolve("status"));
        write(new DirectoryStorage(root, id), new StoreMark(StoreMark.FULL, id, fsid));
    }

    /** As {@link #create(Path, long, long)}, with packed small files. */
    public static void createPacked(Path root, long id, long fsid) throws IOException {
        prepare(root);
        write(new DirectoryStorage(root, id), new StoreMark(StoreMark.PACKED, id, fsid));
    }

    private static void prepare(Path root) throws IOException {
        Path parent = root.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        PrivateFiles.createDirectories(root);
        if (Files.exists(root.resolve(MARK))) {
            throw new PlaceInUseException(NameText.of(root) + " is an archive store already");
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                if (!entry.endsWith("lost+found")) {
                    throw new PlaceInUseException(NameText.of(root) + " holds " + NameText.of(entry.getFileName())
                            + "; a new store needs an empty directory");
                }
            }
        }
        try {
            StoreAccess.restrict(root);
        } catch (IOException e) {
            // some file systems have no modes; exposure() reports it
        }
        DirectoryStorage.prepare(root);
    }

    /** Makes an empty storage the store of a volume, with packed small files. */
    public static void createPacked(ObjectStorage storage, long id, long fsid) throws IOException {
        storage.forEach("", object -> {
            throw new PlaceInUseException(
                    object.name().equals(MARK)
                            ? storage.location() + " is an archive store already"
                            : storage.location() + " holds " + object.name() + "; a new store needs an empty place");
        });
        write(storage, new StoreMark(StoreMark.PACKED, id, fsid));
    }

    private static void write(ObjectStorage storage, StoreMark mark) throws IOException {
        storage.put(MARK, mark.text().getBytes(StandardCharsets.US_ASCII));
    }

    /** @param process random, of this process: names its temporary files */
    public static ArchiveStore open(Path root, long process) throws IOException {
        return open(new DirectoryStorage(root, process), process);
    }

    /**
     * As {@link #open(Path, long)}, in any storage.
     *
     * @param storage is closed with the store
     */
    public static ArchiveStore open(ObjectStorage storage, long process) throws IOException {
        return new ArchiveStore(storage, StoreMark.read(storage), storage.directory(), Long.toHexString(process));
    }

    public long id() {
        return mark.id();
    }

    /** The volume that it belongs to. */
    public long fsid() {
        return mark.fsid();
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
        return files == null ? RECORD + "." + HexFormat.of().toHexDigits(mark.id()) : RECORD;
    }

    /** Whether small files share objects. */
    public boolean isPacked() {
        return files == null;
    }

    /**
     * Whether this still is the same store. Asked before something counts as missing.
     *
     * @throws IOException if it is not, or does not answer
     */
    public void checkPresent() throws IOException {
        StoreMark now = StoreMark.read(storage);
        if (now.id() != mark.id() || now.fsid() != mark.fsid()) {
            throw new IOException(location() + " is another store now");
        }
    }

    /**
     * Keeps other users out of a store in a directory, as far as its file system allows; {@link #exposure} has the
     * result. Does not depend on the size of the store.
     */
    public void makePrivate() throws IOException {
        Path directory = storage.directory();
        if (directory != null) {
            checkPresent();
            StoreAccess.restrict(directory);
        }
    }

    /** Why other users of this host can get into the store; empty if they cannot, and for buckets. */
    public String exposure() throws IOException {
        Path directory = storage.directory();
        return directory == null ? "" : StoreAccess.exposure(directory);
    }

    private FileObjects files() {
        if (files == null) {
            throw new IllegalStateException(location() + " has no files of its own for objects");
        }
        return files;
    }

    /** Where an object is or would be, in a store with a file for each. */
    public Path path(ObjectName name) {
        return files().path(name);
    }

    /** Begins an object of its own for a file. */
    public ObjectWriter write(FileVersion file) throws IOException {
        if (files != null) {
            Form form = file.holeBytes() < SPARSE_FROM_BYTES ? Form.FULL : Form.SPARSE;
            return new ObjectWriter(file, form, files.create(temporaryObject()), this::allowSparse);
        }
        Form form = file.holeBytes() < PART_BYTES ? Form.FULL : Form.SPARSE;
        return new ObjectWriter(file, form, packed.create(file), () -> {});
    }

    /** Begins an object for many small files, in a packed store. */
    public PackWriter newPack(long nowSeconds) throws IOException {
        String name = String.format(
                Locale.ROOT,
                "%s%05x/%08x-%s.%d",
                PackWriter.PREFIX,
                nowSeconds >>> 16,
                nowSeconds,
                process,
                numbers.incrementAndGet());
        return new PackWriter(name, storage.create(name, PackWriter.MOST_BYTES));
    }

    /**
     * From here on agents that do not know sparse objects refuse the store, instead of taking such an object for
     * damaged.
     */
    private synchronized void allowSparse() throws IOException {
        if (mark.version() < StoreMark.SPARSE) {
            StoreMark next = StoreMark.read(storage).withVersion(StoreMark.SPARSE);
            write(storage, next);
            mark = next;
        }
    }

    /**
     * Makes it the store of another volume, that was made of its catalog: agents of the former one refuse it, and the
     * changes of this one count from 0.
     */
    public synchronized void giveTo(long fsid) throws IOException {
        storage.delete(List.of(POSITION));
        StoreMark next = new StoreMark(mark.version(), mark.id(), fsid);
        write(storage, next);
        mark = next;
    }

    /** Lets another volume bring files back from it. */
    public synchronized void lendTo(long fsid) throws IOException {
        // an agent may have written it since
        StoreMark next = StoreMark.read(storage).withReader(fsid);
        write(storage, next);
        mark = next;
    }

    /** Whether a volume may bring files back from it, though it belongs to another one. */
    public boolean isReadBy(long fsid) {
        return mark.readers().contains(fsid);
    }

    private Path temporaryObject() {
        return temporaryFolder().resolve(Leftovers.prefix() + process + ".o" + numbers.incrementAndGet());
    }

    private Path temporaryFolder() {
        return Objects.requireNonNull(root).resolve("tmp");
    }

    /**
     * Removes what agents that were killed had begun to write. Only for who has the lock of {@link #tryLock}.
     *
     * @return bytes that were freed
     */
    public long removeLeftovers() throws IOException {
        return storage.removeLeftovers();
    }

    /**
     * Opens an object and verifies its table.
     *
     * @throws DamagedObjectException if it is missing or damaged
     * @throws IOException if the store does not answer
     */
    public StoredObject open(Place place) throws IOException {
        try {
            Place.Part part = place.in();
            if (part != null) {
                return StoredObject.open(packed.open(part, place.name().ino()), place.name());
            }
            if (files == null) {
                throw new DamagedObjectException(
                        "the record of object " + place.name() + " does not say where it is in " + location());
            }
            return StoredObject.open(files.open(place.name()), place.name());
        } catch (DamagedObjectException e) {
            checkPresent();
            throw e;
        }
    }

    /** As {@link #open(Place)}, in a store with a file for each object. */
    public StoredObject open(ObjectName name) throws IOException {
        return open(new Place(name, null));
    }

    /**
     * The latest object of a version of a file; null if there is none. In a packed store all packs are looked through.
     */
    public @Nullable Place find(long ino, long version) throws IOException {
        return find(ino, version, _ -> true);
    }

    /**
     * As the other, of objects that are accepted. There can be several of one version: if a host loses power, or a
     * volume is restored, the numbers of the versions that are lost come again with other contents.
     */
    public @Nullable Place find(long ino, long version, Predicate<ObjectName> accepted) throws IOException {
        if (files == null) {
            return new PackSearch(storage, accepted).find(ino, version);
        }
        ObjectName name = files.find(ino, version, accepted);
        if (name == null) {
            checkPresent();
            return null;
        }
        return new Place(name, null);
    }

    /** All objects, group by group, of a store with a file for each. */
    public <E extends Exception> void forEachFolder(FolderVisitor<E> visitor) throws IOException, E {
        files().forEachFolder(visitor);
    }

    /** Is shown the objects of one folder. */
    @FunctionalInterface
    public interface FolderVisitor<E extends Exception> {
        void visit(List<ObjectName> names) throws IOException, E;
    }

    /** What writers that have died left behind, in a store with a file for each object. */
    public List<Path> temporaries() throws IOException {
        return FileObjects.entries(temporaryFolder());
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

    public StorePosition position() throws IOException {
        return StorePosition.read(storage, POSITION);
    }

    public void savePosition(StorePosition position) throws IOException {
        storage.put(POSITION, position.text().getBytes(StandardCharsets.US_ASCII));
    }

    /** Replaces what an agent says of itself. */
    public void saveStatus(String agent, String text) throws IOException {
        storage.put(STATUS + agent, NameText.encode(text));
        uses.save(agent);
    }

    /**
     * What an agent last said of itself.
     *
     * @param agent its name
     */
    public record AgentStatus(String agent, String text) {}

    /** What agents last said of themselves, by name. */
    public List<AgentStatus> statuses() throws IOException {
        List<AgentStatus> all = new ArrayList<>();
        storage.forEach(
                STATUS,
                object -> all.add(new AgentStatus(
                        object.name().substring(STATUS.length()), NameText.decode(storage.get(object.name())))));
        return all;
    }

    /** Learns when files came back to other mounts. */
    public void learnUses() throws IOException {
        if (files == null) {
            uses.load();
        }
    }

    @Override
    public void close() {
        storage.close();
    }
}
