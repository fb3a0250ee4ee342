package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.BusyNames;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Collects the files whose contents a store lacks from the catalog records of a new state, up to a limit. Not
 * thread-safe.
 */
final class UnsavedFiles {
    private static final int MAX_FILES = 10_000;
    private static final long MAX_BYTES = 32 << 20;

    /**
     * The limit while a whole volume is read. Nearly all its names are quiet, and the next state has the busy ones
     * again.
     */
    private static final long MAX_BYTES_OF_WHOLE_VOLUME = 2 << 20;

    private final ArchiveStore store;
    private final BusyNames names;
    private final Set<Long> watched;
    private final Set<Long> filled = new HashSet<>();

    /** The files whose present data version has no copy in the store. */
    private final Set<Long> changed = new LinkedHashSet<>();

    /** The files that have no copy in the store at all, not even an interim copy. */
    private final Map<Long, CatalogInode> withoutCopy = new HashMap<>();

    private final Set<CatalogRecord> entries = new TreeSet<>(CatalogRecord.ORDER);
    private long bytes;
    private long maxBytes = MAX_BYTES;

    UnsavedFiles(ArchiveStore store, BusyNames names) {
        this.store = store;
        this.names = names;
        this.watched = names.watched();
    }

    /** Announces that the records of all inodes follow, and not only those that have changed. */
    void expectWholeVolume() {
        maxBytes = MAX_BYTES_OF_WHOLE_VOLUME;
    }

    /** Examines one catalog record. A later catalog record for the same inode or entries replaces an earlier one. */
    void add(CatalogRecord record, @Nullable CatalogInode inode) {
        if (record.kind() == CatalogRecord.Kind.ENTRIES) {
            entries.remove(record);
            if (fits(record)) {
                entries.add(record);
            }
        } else if (inode != null) {
            addInode(record, inode);
        }
    }

    private boolean fits(CatalogRecord record) {
        if (bytes >= maxBytes) {
            return false;
        }
        bytes += record.value().length;
        return true;
    }

    private void addInode(CatalogRecord record, CatalogInode inode) {
        long ino = record.ino();
        InodeItem item = inode.item();
        changed.remove(ino);
        withoutCopy.remove(ino);
        if (!Modes.isRegular(item.mode()) || item.size() == 0 || item.nlink() == 0) {
            return;
        }
        ArchiveRecord archived = ArchiveRecord.of(ino, inode, store);
        // A released file is old work, for which no state waits.
        if ((archived == null || !archived.covers(item)) && item.offlineBlocks() == 0 && changed.size() < MAX_FILES) {
            changed.add(ino);
        }
        if (archived != null || ArchiveRecord.interim(ino, inode, store) != null) {
            if (watched.contains(ino)) {
                filled.add(ino);
            }
        } else if (withoutCopy.size() < MAX_FILES && fits(record)) {
            withoutCopy.put(ino, inode);
        }
    }

    List<Long> changed() {
        return List.copyOf(changed);
    }

    /**
     * Saves interim copies for the names whose files are replaced too often to be archived.
     *
     * @param changed the inodes that have got the interim records of other stores
     * @return the inodes with their new records
     */
    Map<Long, CatalogInode> saveBusyNames(Map<Long, CatalogInode> changed) throws FsException, IOException {
        names.stopWatching(filled);
        // The entries are sorted by position, so the newer entry of a replaced name comes last and wins.
        Map<BusyNames.Name, Long> inos = new LinkedHashMap<>();
        for (CatalogRecord record : withoutCopy.isEmpty() ? Set.<CatalogRecord>of() : entries) {
            for (CatalogEntries.Entry entry :
                    CatalogEntries.decode(record.value()).entries()) {
                if (withoutCopy.containsKey(entry.ino())) {
                    inos.put(new BusyNames.Name(record.ino(), NameText.decode(entry.name())), entry.ino());
                }
            }
        }
        Map<Long, CatalogInode> saved = new TreeMap<>();
        for (Map.Entry<BusyNames.Name, Long> name : inos.entrySet()) {
            long ino = name.getValue();
            CatalogInode inode = names.saveIfBusy(
                    name.getKey(), ino, changed.getOrDefault(ino, Objects.requireNonNull(withoutCopy.get(ino))));
            if (inode != null) {
                saved.put(ino, inode);
            }
        }
        return saved;
    }

    /** Returns whether any file has no copy at all. */
    boolean lacksCopies() {
        return !withoutCopy.isEmpty();
    }
}
