package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.prune.PruneLock;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.error.Counted;

/**
 * Rebuilds the lists that say where copies are, in {@code moved/} and of an {@link Inheritance}, if they are lost,
 * damaged or old. It searches all objects and packs in one pass for the inode numbers and data versions of the records
 * that lead nowhere, and accepts a copy by its digest or its SHA-256. Its memory use is bounded. Not thread-safe.
 */
final class ListRebuilder {
    private final ArchiveStore store;
    private final AgentLog log;
    private InodeSet inos = new InodeSet();
    /** The records that lead nowhere, each after its {@link #key}. */
    private SortedLines sought = new SortedLines(Inventory.MEMORY_BYTES);

    private String lastGonePack = "";

    ListRebuilder(ArchiveStore store, AgentLog log) {
        this.store = store;
        this.log = log;
    }

    private static String key(ObjectName name) {
        return HexFormat.of().toHexDigits(name.ino()) + HexFormat.of().toHexDigits(name.version()) + " ";
    }

    /** Queues a record for the search. That of a retired store gets a line in the lists of its inheritance. */
    void add(ArchiveRecord record) throws IOException {
        boolean _ = inos.add(record.object().ino());
        sought.add(key(record.object()) + record.text());
    }

    /**
     * Queues an unreadable copy for the search and returns true, if it was in a pack. Prune or a repair may have put it
     * into another.
     */
    boolean addMoved(ArchiveRecord record) throws IOException {
        if (!record.location().isInPack()) {
            return false;
        }
        add(record);
        return true;
    }

    /** Lists the copies that it finds, and empties the queue. Returns whether there was any to search for. */
    boolean rebuild() throws IOException {
        if (inos.next(0) == 0) {
            return false;
        }
        try (SortedLines records = sought;
                ObjectStorage.Held lock = store.storage().tryLock(PruneLock.NAME);
                SortedLines stored = new SortedLines(Inventory.MEMORY_BYTES);
                SortedLines moves = new SortedLines(Inventory.MEMORY_BYTES)) {
            if (lock == null) {
                log.problem(
                        "no lists are rebuilt while a prune, a retire or another repair works on " + store.location());
                return true;
            }
            for (String folder : ObjectStorage.CONTENTS) {
                store.storage().forEach(folder, object -> {
                    log.progress("searching " + object.name());
                    for (CopyLocation copy : copiesIn(object)) {
                        stored.add(key(copy.name()) + copy);
                    }
                    return true;
                });
            }
            join(records.cursor(), stored.cursor(), moves);
            writeMoves(moves.cursor());
            return true;
        } finally {
            inos = new InodeSet();
            sought = new SortedLines(Inventory.MEMORY_BYTES);
        }
    }

    private List<CopyLocation> copiesIn(ObjectStorage.Info object) throws IOException {
        LargeName own = LargeName.parse(object.name());
        try {
            if (object.name().startsWith(PackWriter.PREFIX)) {
                return PackIndex.read(store.storage(), object).stream()
                        .filter(copy -> inos.contains(copy.name().ino()))
                        .toList();
            }
            return own != null && inos.contains(own.ino())
                    ? List.of(store.layout().identify(object, own.ino(), own.version()))
                    : List.of();
        } catch (IOException e) {
            // The object is skipped: it is damaged, or cold without a copy of its index.
            store.checkPresent();
            return List.of();
        }
    }

    /** @param moves receives lines {@code OLD-LOCATION NEW-LOCATION} */
    private void join(SortedLines.Cursor records, SortedLines.Cursor stored, SortedLines moves) throws IOException {
        Map<Long, Map<String, ArchiveRecord>> found = new TreeMap<>();
        List<CopyLocation> candidates = new ArrayList<>();
        long group = 0;
        for (String line = records.next(); line != null; line = records.next()) {
            ArchiveRecord record = Objects.requireNonNull(ArchiveRecord.parse(line.split(" ", 2)[1]));
            if (Inheritance.group(record.object().ino()) != group) {
                write(group, found);
                group = Inheritance.group(record.object().ino());
            }
            String key = key(record.object());
            candidates.removeIf(copy -> !key(copy.name()).equals(key));
            while (stored.seek(key)) {
                candidates.add(
                        CopyLocation.parse(Objects.requireNonNull(stored.next()).substring(key.length())));
            }
            // A killed prune leaves the same contents in several packs. The latest pack is used.
            for (CopyLocation copy : candidates.reversed()) {
                if (record.store() == store.id() && replaces(copy, record)) {
                    moves.add(record.location().in() + " " + copy.in());
                    break;
                }
                if (record.store() != store.id() && hasContents(copy, record)) {
                    found.computeIfAbsent(record.store(), _ -> new TreeMap<>())
                            .put(Inheritance.key(record), record.copiedTo(store, copy, record.archivedSeconds()));
                    break;
                }
            }
        }
        write(group, found);
    }

    /**
     * The index is believed for the thousands of copies of a pack that is gone. The replacement of a damaged copy is
     * read.
     */
    private boolean replaces(CopyLocation copy, ArchiveRecord record) throws IOException {
        String pack = record.location().object();
        if (!copy.isInPack() || copy.object().equals(pack) || !copy.name().equals(record.object())) {
            return false;
        }
        return isGone(pack) || hasContents(copy, record);
    }

    boolean isGone(String pack) throws IOException {
        if (!pack.equals(lastGonePack) && store.storage().info(pack) == null) {
            lastGonePack = pack;
        }
        return pack.equals(lastGonePack);
    }

    /** The digest of the same contents differs between forms of objects, so the SHA-256 counts too. */
    private boolean hasContents(CopyLocation copy, ArchiveRecord record) throws IOException {
        boolean sameDigest = copy.name().equals(record.object());
        try (StoredObject object = store.open(copy)) {
            boolean summed = !sameDigest && !record.sha256().isEmpty() && object.size() == record.size();
            String sum = PresentCopies.readAll(object, summed, _ -> {});
            return sameDigest || summed && sum.equals(record.sha256());
        } catch (ColdObjectException e) {
            return sameDigest;
        } catch (ObjectException e) {
            return false;
        }
    }

    /** Adds the copies that were found, by retired store, to the lists of one group, and forgets them. */
    private void write(long group, Map<Long, Map<String, ArchiveRecord>> found) throws IOException {
        for (Map.Entry<Long, Map<String, ArchiveRecord>> copies : found.entrySet()) {
            Inheritance inherited = new Inheritance(store, copies.getKey());
            Map<String, ArchiveRecord> list = inherited.readableList(group);
            list.putAll(copies.getValue());
            inherited.write(group, list);
            log.plain("rebuilt a list in " + inherited.storage().location() + ": found "
                    + Counted.of(copies.getValue().size(), "copy", "copies"));
        }
        found.clear();
    }

    private void writeMoves(SortedLines.Cursor found) throws IOException {
        for (String line = found.next(); line != null; ) {
            String pack = line.substring(0, line.indexOf('@'));
            SortedMap<Long, CopyLocation.Part> locations = new TreeMap<>();
            for (; line != null && line.startsWith(pack + "@"); line = found.next()) {
                String[] words = line.split(" ", -1);
                locations.put(
                        Objects.requireNonNull(CopyLocation.Part.parse(words[0]))
                                .offset(),
                        Objects.requireNonNull(CopyLocation.Part.parse(words[1])));
            }
            if (store.moved().amend(pack, locations)) {
                log.plain("rebuilt " + Storages.where(store.location(), MovedObjects.PREFIX + pack) + ": found "
                        + Counted.of(locations.size(), "copy", "copies") + " in other packs");
            }
        }
    }
}
