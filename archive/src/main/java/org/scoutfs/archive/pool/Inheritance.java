package org.scoutfs.archive.pool;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.archive.store.GivenUpObjects;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * The past of a retired store, which its heir keeps below {@code retired/ID/}. It consists of the retired store's
 * history and catalog, and of lists that map the retired store's records to the heir's copies of the same contents.
 * States are never rewritten, so the states of all catalogs find these contents through the lists. Thread-safe.
 */
public final class Inheritance {
    /** The folder in which a store keeps all that it has inherited. */
    public static final String FOLDER = "retired/";

    private static final String LISTS_FOLDER = "places/";
    private static final int GROUP_BITS = 10;

    private final ArchiveStore heir;
    private final long retired;
    private final ObjectStorage storage;
    private volatile @Nullable Set<String> givenUp;

    /**
     * Caches the list that was read last, with its group number. One is enough, because restores and walks ask in the
     * order of inode numbers.
     */
    private volatile Map.Entry<Long, Map<String, ArchiveRecord>> last = Map.entry(-1L, Map.of());

    /** Receives the heir's records from {@link #forEach}. */
    @FunctionalInterface
    public interface Visitor {
        void record(ArchiveRecord record) throws FsException, IOException;
    }

    public Inheritance(ArchiveStore heir, long retired) {
        this.heir = heir;
        this.retired = retired;
        this.storage = folder(heir.storage(), retired);
    }

    private static ObjectStorage folder(ObjectStorage heir, long retired) {
        return new FolderStorage(heir, FOLDER + HexFormat.of().toHexDigits(retired) + "/");
    }

    /**
     * Returns all that a store has inherited, even if its folder is lost. It lists the store itself, and ignores the
     * settings of the volume.
     */
    public static List<Inheritance> in(ArchiveStore heir) throws IOException {
        Set<Long> ids = ids(heir.storage(), FOLDER);
        ids.addAll(ids(heir.storage(), ExpectedStates.FOLDER + FOLDER));
        return ids.stream().map(id -> new Inheritance(heir, id)).toList();
    }

    /** Returns the inherited folders of a store. It is like {@link #in}, for a caller that needs only the catalogs. */
    static List<ObjectStorage> folders(ObjectStorage heir) throws IOException {
        return ids(heir, FOLDER).stream().map(id -> folder(heir, id)).toList();
    }

    private static Set<Long> ids(ObjectStorage heir, String folder) throws IOException {
        Set<Long> ids = new TreeSet<>();
        heir.forEach(folder, object -> {
            String id = object.name().substring(folder.length()).split("/", 2)[0];
            if (id.matches("\\p{XDigit}{16}")) {
                ids.add(HexFormat.fromHexDigitsToLong(id));
            }
            return true;
        });
        return ids;
    }

    public ArchiveStore heir() {
        return heir;
    }

    /** Returns the id of the retired store. */
    public long retired() {
        return retired;
    }

    /** Returns the folder with the control data of the retired store. */
    public ObjectStorage storage() {
        return storage;
    }

    /**
     * Returns the number of the group of neighbouring inodes that an inode belongs to. Each group has one list that
     * maps the retired store's copies to the heir's.
     */
    public static long group(long ino) {
        return ino >>> GROUP_BITS;
    }

    /** Returns the key by which a copy in the retired store is looked up to find the heir's copy. */
    public static String key(ArchiveRecord ofRetired) {
        return ofRetired.object().toString();
    }

    /**
     * Returns the retired store's records in an inode of a state. The value is true for the record of an interim copy.
     */
    public Map<ArchiveRecord, Boolean> recordsIn(long ino, CatalogInode inode) {
        Map<ArchiveRecord, Boolean> records = new LinkedHashMap<>(ArchiveRecord.all(ino, inode));
        records.keySet().removeIf(record -> record.store() != retired);
        return records;
    }

    /** Returns the heir's record of the same contents as a record of the retired store; null if the heir has none. */
    public @Nullable ArchiveRecord find(ArchiveRecord ofRetired) throws IOException {
        return find(ofRetired.object());
    }

    /** Returns the heir's record for an object of the retired store; null if the heir has none. */
    public @Nullable ArchiveRecord find(ObjectName ofRetired) throws IOException {
        long group = group(ofRetired.ino());
        Map.Entry<Long, Map<String, ArchiveRecord>> known = last;
        if (known.getKey() != group) {
            known = Map.entry(group, list(group));
            last = known;
        }
        return known.getValue().get(ofRetired.toString());
    }

    /**
     * Returns the heir's records for one {@linkplain #group group} of inodes, by the {@link #key} of the retired
     * store's copy.
     */
    public Map<String, ArchiveRecord> list(long group) throws IOException {
        String name = LISTS_FOLDER + HexFormat.of().toHexDigits(group);
        Map<String, ArchiveRecord> records = new TreeMap<>();
        try {
            for (String line : Fields.decode(storage.get(name)).list("copy")) {
                String[] words = line.split(" ", 2);
                ArchiveRecord record = ArchiveRecord.parse(words[words.length - 1]);
                if (record != null) {
                    records.put(words[0], record);
                }
            }
        } catch (NoSuchFileException e) {
            heir.checkPresent();
        } catch (IllegalArgumentException e) {
            throw new DamagedObjectException(
                    Storages.where(storage.location(), name) + " is damaged: " + e.getMessage());
        }
        return records;
    }

    /** Returns a group's list like {@link #list}, or an empty one if it is damaged. */
    public Map<String, ArchiveRecord> readableList(long group) throws IOException {
        try {
            return list(group);
        } catch (DamagedObjectException e) {
            return new TreeMap<>();
        }
    }

    /** Notes that the heir lacks a copy because prune had given it up in the retired store. */
    public void noteGivenUp(ArchiveRecord ofRetired) throws IOException {
        new GivenUpObjects(storage).add(key(ofRetired));
    }

    /** Returns whether {@link #noteGivenUp} had been called for a copy when this instance was first asked. */
    public boolean wasGivenUp(ArchiveRecord ofRetired) throws IOException {
        Set<String> keys = givenUp;
        if (keys == null) {
            keys = new GivenUpObjects(storage).notes().keySet();
            givenUp = keys;
        }
        return keys.contains(key(ofRetired));
    }

    /** Replaces the list of a group. The objects that the list names must already be durable. */
    public void write(long group, Map<String, ArchiveRecord> records) throws IOException {
        List<String> lines = new TreeMap<>(records)
                .entrySet().stream()
                        .map(copy -> copy.getKey() + " " + copy.getValue().text())
                        .toList();
        storage.put(
                LISTS_FOLDER + HexFormat.of().toHexDigits(group),
                new Fields().withList("copy", lines).encode());
        last = Map.entry(-1L, Map.of());
    }

    /** Calls the visitor for each of the heir's records in all lists that can be read. */
    public void forEach(Visitor visitor) throws FsException, IOException {
        for (long group : groups()) {
            for (ArchiveRecord record : readableList(group).values()) {
                visitor.record(record);
            }
        }
    }

    /** Removes the inherited catalog. The lists stay, because the states of other catalogs may need them. */
    public void removeCatalog() throws IOException {
        new ExpectedStates(storage).clear();
        remove("catalog/ended/");
        remove("catalog/states/");
        remove("catalog/");
    }

    /** Removes the whole inheritance. The lists are removed last, so that no state outlives its contents. */
    public void remove() throws IOException {
        removeCatalog();
        remove("");
    }

    private void remove(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEach(folder, object -> names.add(object.name()));
        if (!names.isEmpty()) {
            storage.delete(names);
        }
    }

    /** Returns the numbers of the groups that have lists. */
    public List<Long> groups() throws IOException {
        List<Long> groups = new ArrayList<>();
        storage.forEach(LISTS_FOLDER, object -> {
            String number = object.name().substring(LISTS_FOLDER.length());
            return !number.matches("\\p{XDigit}{16}") || groups.add(HexFormat.fromHexDigitsToLong(number));
        });
        return groups;
    }
}
