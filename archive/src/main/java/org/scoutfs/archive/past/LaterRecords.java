package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * Finds the records that a version of a file got after some state. A slow store, such as tape, gets its copy minutes
 * after the others, so only later states name that copy. Not thread-safe.
 */
final class LaterRecords {
    private final Catalog catalog;
    private final HistoryId history;
    private final Map<CatalogState, CatalogLookup> lookups = new HashMap<>();
    private @Nullable List<CatalogState> states;

    /** Searches one history, since only there do an inode number and a data version identify the contents. */
    LaterRecords(Catalog catalog, HistoryId history) {
        this.catalog = catalog;
        this.history = history;
    }

    /**
     * Returns the inode as the last state with the version of a record has it, by a binary search. Returns null if that
     * state is pruned or damaged.
     */
    @Nullable
    CatalogInode lastWith(ArchiveRecord record) throws IOException {
        if (states == null) {
            states = catalog.allStates().stream()
                    .filter(state -> state.history().equals(history))
                    .sorted()
                    .toList();
        }
        CatalogInode last = null;
        try {
            for (int from = 0, to = states.size(); from < to; ) {
                int middle = (from + to) >>> 1;
                CatalogState state = states.get(middle);
                CatalogInode inode = lookup(state).inode(record.object().ino());
                // A state without the inode is from before the file was made, or from after it was removed.
                if (inode == null
                        ? state.unixSeconds() <= record.archivedSeconds()
                        : Long.compareUnsigned(inode.item().dataVersion(), record.version()) <= 0) {
                    last = inode == null ? last : inode;
                    from = middle + 1;
                } else {
                    to = middle;
                }
            }
        } catch (ObjectException | FsException e) {
            // The states that were read so far may have the records too.
        }
        return last;
    }

    private CatalogLookup lookup(CatalogState state) throws IOException {
        CatalogLookup known = lookups.get(state);
        if (known == null) {
            known = lookups.isEmpty()
                    ? catalog.lookup(state)
                    : catalog.lookup(state, lookups.values().iterator().next());
            lookups.put(state, known);
        }
        return known;
    }
}
