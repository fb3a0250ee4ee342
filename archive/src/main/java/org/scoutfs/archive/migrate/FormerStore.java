package org.scoutfs.archive.migrate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.StateText;
import org.scoutfs.archive.segment.Segment;
import org.scoutfs.archive.storage.DamagedObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.transfer.StoreLink;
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

    private volatile @Nullable TemporaryFile table;
    private volatile long tableBytes = -1;

    /** @param states the former states by their present names */
    private record Listing(List<FormerCatalog> catalogs, SortedMap<String, Former> states, ExpectedStates expected) {}

    /** @param name the name that the text of the state has */
    private record Former(CatalogState state, String folder, String name) {}

    FormerStore(ObjectStorage storage, long id) {
        this.storage = storage;
        this.id = id;
    }

    private Listing list() throws IOException {
        Listing found = new Listing(FormerCatalog.in(storage, id), new TreeMap<>(), new ExpectedStates().add(storage));
        for (FormerCatalog catalog : found.catalogs) {
            catalog.states(found.expected).forEach((state, name) -> {
                if (!found.expected.isDropped(state)) {
                    found.states.put(state.name(), new Former(state, catalog.folder(), name));
                }
            });
        }
        listing = found;
        return found;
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

    /** Returns the present names of the former states. */
    Set<String> formerStates() throws IOException {
        return listed().states.keySet();
    }

    /** Returns the segment with the rows of the former lists; null if there are none, or the store has a table. */
    @Nullable
    Info formerTable() throws IOException {
        List<Info> own = new ArrayList<>();
        storage.forEach(Table.FOLDER, own::add);
        lock.lock();
        try (Table.Rows rows = new Table.Rows()) {
            if (own.isEmpty() && tableBytes < 0) {
                new FormerLists(this, storage, rows).read();
                TemporaryFile file = new TemporaryFile();
                table = file;
                tableBytes =
                        rows.isEmpty() ? 0 : rows.write(file::write, TABLE_ID).bytes();
            }
            return own.isEmpty() && tableBytes > 0 ? new Info(TABLE, tableBytes, 0) : null;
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
            Optional.ofNullable(formerTable()).ifPresent(segment -> all.put(TABLE, segment));
        }
        storage.forEach(prefix, object -> {
            all.put(object.name(), object);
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
        TemporaryFile file = table;
        if (file != null && tableBytes > 0 && name.equals(TABLE)) {
            file.read(position, to);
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
        try (TemporaryFile _ = table) {
            table = null;
        } catch (IOException e) {
            // The file has no name, so nothing is left behind.
        }
    }
}
