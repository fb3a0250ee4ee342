package org.scoutfs.archive.migrate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.catalog.StateText;
import org.scoutfs.archive.store.Table;
import org.scoutfs.catalog.TemporaryFile;

/**
 * Shows the catalog and the table of a store of an earlier version as the present version has them. It takes no writes.
 * The table is built in a temporary file when it is first listed. Thread-safe.
 */
final class FormerStore implements ObjectStorage {
    private static final long TABLE_ID = 1;
    private static final String TABLE = Table.name(0, TABLE_ID);

    private final ObjectStorage storage;
    private final long id;
    private final ReentrantLock lock = new ReentrantLock();

    /** What the last listing has found. The following fields are changed under the lock. */
    private volatile @Nullable Listing listing;

    private @Nullable FormerLists lists;

    /** The segment with the rows of the lists, while it stands in for the store's own of that name. */
    private volatile @Nullable Built table;

    /** @param bytes 0 if the lists give no rows */
    private record Built(TemporaryFile file, long bytes) {}

    /** @param states the former states that are not migrated yet, by their present names */
    private record Listing(List<FormerCatalog> catalogs, SortedMap<String, Former> states, ExpectedStates expected) {}

    /** @param name the name that the text of the state has */
    private record Former(CatalogState state, String folder, String name) {}

    FormerStore(ObjectStorage storage, long id) {
        this.storage = storage;
        this.id = id;
    }

    private Listing list() throws IOException {
        Listing found = new Listing(FormerCatalog.in(storage, id), new TreeMap<>(), new ExpectedStates().add(storage));
        Set<CatalogState> migrated = new HashSet<>();
        new Catalog(storage).allStates().forEach(state -> migrated.add(undated(state)));
        for (FormerCatalog catalog : found.catalogs) {
            catalog.states(found.expected).forEach((state, name) -> {
                if (!found.expected.isDropped(state) && !migrated.contains(undated(state))) {
                    found.states.put(state.name(), new Former(state, catalog.folder(), name));
                }
            });
        }
        listing = found;
        return found;
    }

    /** The former object of a state gets another time when the store is copied. */
    private static CatalogState undated(CatalogState state) {
        return new CatalogState(state.history(), state.unixSeconds(), state.number(), state.seq(), state.id());
    }

    private Listing listed() throws IOException {
        Listing known = listing;
        return known == null ? list() : known;
    }

    List<FormerCatalog> catalogs() throws IOException {
        return listed().catalogs;
    }

    ExpectedStates expected() throws IOException {
        return listed().expected;
    }

    /** Returns the present names of the former states that are not migrated yet. */
    List<String> lackingStates() throws IOException {
        return List.copyOf(listed().states.keySet());
    }

    /**
     * Returns the segment with the rows of the former lists; null if there are none, or the store's table is newer. An
     * earlier release may have moved more copies since a migration was killed.
     */
    @Nullable
    Info lackingTable() throws IOException {
        List<Info> own = new ArrayList<>();
        storage.forEach(Table.FOLDER, own::add);
        lock.lock();
        try (Table.Rows rows = new Table.Rows()) {
            FormerLists found = lists == null ? new FormerLists(this, storage) : lists;
            lists = found;
            if (found.changedSeconds() < 0
                    || own.stream().anyMatch(one -> one.modifiedSeconds() > found.changedSeconds())) {
                close();
                return null;
            }
            Built built = table;
            if (built == null) {
                found.addTo(rows);
                TemporaryFile file = new TemporaryFile();
                built = new Built(
                        file,
                        rows.isEmpty() ? 0 : rows.write(file::write, TABLE_ID).bytes());
                table = built;
            }
            return built.bytes == 0 ? null : new Info(TABLE, built.bytes, 0);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        SortedMap<String, Info> all = new TreeMap<>();
        if (prefix.equals(CatalogState.FOLDER)) {
            list().states.forEach((name, former) -> all.put(name, new Info(name, 0, former.state.storedSeconds())));
        } else if (prefix.equals(Table.FOLDER)) {
            Optional.ofNullable(lackingTable()).ifPresent(segment -> all.put(TABLE, segment));
        }
        storage.forEach(prefix, object -> {
            all.putIfAbsent(object.name(), object);
            return true;
        });
        for (Info object : all.values()) {
            if (!visitor.visit(object)) {
                return;
            }
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        Former former = name.startsWith(CatalogState.FOLDER) ? listed().states.get(name) : null;
        if (former == null) {
            return name.equals(ExpectedStates.STATES) ? list().expected.encode() : storage.get(name);
        }
        byte[] text = storage.get(former.folder + former.name);
        try {
            return StateText.encode(former.state, StateText.decode(former.name, text, location()));
        } catch (DamagedObjectException e) {
            // The state stays as damaged as it is.
            return text;
        }
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        Built built = table;
        if (built != null && built.bytes > 0 && name.equals(TABLE)) {
            built.file.read(position, to);
            return;
        }
        try {
            storage.read(name, position, to);
        } catch (NoSuchFileException e) {
            Info inherited = info(name);
            if (inherited == null) {
                throw e;
            }
            storage.read(inherited.name(), position, to);
        }
    }

    /** The result has the name under which the store has the object. */
    @Override
    public @Nullable Info info(String name) throws IOException {
        Former former = listed().states.get(name);
        Info found = storage.info(former == null ? name : former.folder + former.name);
        for (FormerCatalog catalog : catalogs()) {
            found = found == null && name.startsWith(Segment.FOLDER) ? storage.info(catalog.folder() + name) : found;
        }
        return found;
    }

    @Override
    public String location() {
        return storage.location();
    }

    @Override
    public boolean isRemote() {
        return storage.isRemote();
    }

    @Override
    public StoreLink requestLink() {
        return storage.requestLink();
    }

    private IOException refusal() {
        return new IOException(location() + " is not migrated yet: start an agent that can write to it");
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        throw refusal();
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        throw refusal();
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        throw refusal();
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        throw refusal();
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return storage.isLocked(name);
    }

    @Override
    public long removeLeftovers() {
        return 0;
    }

    /** Frees the temporary file. The store closes its own storage. */
    @Override
    public void close() {
        Built built = table;
        try (TemporaryFile _ = built == null ? null : built.file) {
            table = null;
        } catch (IOException e) {
            // The file has no name, so nothing is left behind.
        }
    }
}
