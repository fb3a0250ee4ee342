package org.scoutfs.archive.stores;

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
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.catalog.CatalogInode;

/**
 * The past of a retired store, as another store keeps it below {@code retired/ID/}: its history, its catalog, and lists
 * that say where the heir has the contents that records of the retired store name. States are never rewritten, so those
 * of all catalogs find their contents through these lists. All threads.
 */
public final class Inheritance {
    /** The folder of a store with all that it has inherited. */
    public static final String FOLDER = "retired/";

    private static final String PLACES = "places/";
    private static final int GROUP_BITS = 10;

    private final ArchiveStore heir;
    private final long retired;
    private final ObjectStorage storage;

    /** The list that was read last. Restores and walks ask in the order of inode numbers. */
    private volatile Map.Entry<Long, Map<String, ArchiveRecord>> last = Map.entry(-1L, Map.of());

    /** Gets records. */
    @FunctionalInterface
    public interface Visitor {
        void record(ArchiveRecord record) throws IOException;
    }

    public Inheritance(ArchiveStore heir, long retired) {
        this.heir = heir;
        this.retired = retired;
        this.storage = folder(heir.storage(), retired);
    }

    private static ObjectStorage folder(ObjectStorage heir, long retired) {
        return new FolderStorage(heir, FOLDER + HexFormat.of().toHexDigits(retired) + "/");
    }

    /** Finds what a store has inherited, whatever the settings of a volume say. */
    public static List<Inheritance> in(ArchiveStore heir) throws IOException {
        return ids(heir.storage()).stream().map(id -> new Inheritance(heir, id)).toList();
    }

    /** As {@link #in}, for a caller that needs only the catalogs. */
    static List<ObjectStorage> folders(ObjectStorage heir) throws IOException {
        return ids(heir).stream().map(id -> folder(heir, id)).toList();
    }

    private static Set<Long> ids(ObjectStorage heir) throws IOException {
        Set<Long> ids = new TreeSet<>();
        heir.forEach(FOLDER, object -> {
            String id = object.name().substring(FOLDER.length()).split("/", 2)[0];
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

    /** Returns the number that the inodes of one list share. */
    public static long group(long ino) {
        return ino >>> GROUP_BITS;
    }

    /** Returns what tells the copies of the retired store apart. */
    public static String key(ArchiveRecord ofRetired) {
        return ofRetired.object().toString();
    }

    /**
     * Returns the records and interim copies of the retired store in an inode of a state; the value says which are
     * interim.
     */
    public Map<ArchiveRecord, Boolean> recordsIn(long ino, CatalogInode inode) {
        Map<ArchiveRecord, Boolean> records = new LinkedHashMap<>(ArchiveRecord.all(ino, inode));
        records.keySet().removeIf(record -> record.store() != retired);
        return records;
    }

    /** Returns the heir's record of the same contents; null if it has none. */
    public @Nullable ArchiveRecord find(ArchiveRecord ofRetired) throws IOException {
        long group = group(ofRetired.object().ino());
        Map.Entry<Long, Map<String, ArchiveRecord>> known = last;
        if (known.getKey() != group) {
            known = Map.entry(group, list(group));
            last = known;
        }
        return known.getValue().get(key(ofRetired));
    }

    /** Returns the heir's records for one group of inodes, by {@link #key}. */
    public Map<String, ArchiveRecord> list(long group) throws IOException {
        String name = PLACES + HexFormat.of().toHexDigits(group);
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
            throw new DamagedObjectException(storage.location() + "/" + name + " is damaged: " + e.getMessage());
        }
        return records;
    }

    /** Replaces the list of a group. The objects that it names are durable before. */
    public void write(long group, Map<String, ArchiveRecord> records) throws IOException {
        List<String> lines = new TreeMap<>(records)
                .entrySet().stream()
                        .map(copy -> copy.getKey() + " " + copy.getValue().text())
                        .toList();
        storage.put(
                PLACES + HexFormat.of().toHexDigits(group),
                new Fields().withList("copy", lines).encode());
        last = Map.entry(-1L, Map.of());
    }

    /** Gives all records of the heir that the lists have. */
    public void forEach(Visitor visitor) throws IOException {
        for (long group : groups()) {
            for (ArchiveRecord record : list(group).values()) {
                visitor.record(record);
            }
        }
    }

    /** Removes the catalog; the lists stay for the states of other catalogs. */
    public void removeCatalog() throws IOException {
        remove("catalog/states/");
        remove("catalog/");
    }

    /** Removes all of it. The lists go last, so that no state outlives its contents. */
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
        storage.forEach(PLACES, object -> {
            String number = object.name().substring(PLACES.length());
            return !number.matches("\\p{XDigit}{16}") || groups.add(HexFormat.fromHexDigitsToLong(number));
        });
        return groups;
    }
}
