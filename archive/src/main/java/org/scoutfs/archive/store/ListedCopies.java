package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Finds out from listings whether copies exist, for a job that asks about many. It lists a folder when it is first
 * asked about one of its objects, so the job should ask in the order of inode numbers. It never says that a copy is
 * missing: the caller asks the store about one that it does not find. This only saves requests, a thousand to one: see
 * {@code bench/run growth}. Not thread-safe.
 */
public final class ListedCopies {
    /** A job that has fewer questions asks the store directly. */
    private static final int FEW = 4;

    /** An entry takes about 200 bytes. */
    private static final int MAX_ENTRIES = 200_000;

    private final ArchiveStore store;

    /** The lengths of the objects in the folders that were used last. */
    private final SequencedMap<String, Map<String, Long>> folders = new LinkedHashMap<>(16, 0.75f, true);

    private int entries;
    private int questions;
    private boolean knowsTable;

    public ListedCopies(ArchiveStore store) {
        this.store = store;
    }

    /** Returns whether the listings show a copy with its full length, where a reader would look for it. */
    public boolean has(CopyLocation location) throws IOException {
        if (questions < FEW && ++questions < FEW) {
            return false;
        }
        if (isListed(location)) {
            return true;
        }
        // Only prune moves many copies, and it moves those in packs.
        if (!knowsTable && location.isInPack()) {
            boolean _ = store.table().refresh();
            knowsTable = true;
        }
        return isListed(store.table().lookUp(location.name()));
    }

    private boolean isListed(@Nullable CopyLocation location) throws IOException {
        if (location == null || !ObjectStorage.isContents(location.object())) {
            return false;
        }
        String folder = location.object().substring(0, location.object().lastIndexOf('/') + 1);
        Map<String, Long> known = folders.get(folder);
        Long bytes = (known == null ? list(folder) : known).get(location.object());
        return bytes != null && location.fits(bytes);
    }

    private Map<String, Long> list(String folder) throws IOException {
        Map<String, Long> lengths = new HashMap<>();
        store.storage()
                .forEach(
                        folder,
                        object -> lengths.put(object.name(), object.bytes()) == null && lengths.size() < MAX_ENTRIES);
        for (entries += lengths.size() + 1; entries > MAX_ENTRIES && !folders.isEmpty(); ) {
            entries -= folders.pollFirstEntry().getValue().size() + 1;
        }
        folders.put(folder, lengths);
        return lengths;
    }
}
