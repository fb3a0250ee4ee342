package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.error.Counted;

/**
 * Rebuilds lists in {@code moved/} that are lost or damaged. It gathers the copies that could not be read and whose
 * packs are gone, and then seeks their digests in the indexes of all packs, in one pass. Memory is bounded. One thread.
 */
final class LostMoves {
    static final long MEMORY_BYTES = 24 << 20;

    private final ArchiveStore store;
    private final AgentLog log;

    /** Lines {@code DIGEST PACK OFFSET}; null while there are none. */
    private @Nullable SortedLines sought;

    private String lastGonePack = "";

    LostMoves(ArchiveStore store, AgentLog log) {
        this.store = store;
        this.log = log;
    }

    /** Takes a copy that could not be read, and returns true, if a list of moves may be the cause. */
    boolean add(CopyLocation place) throws IOException {
        CopyLocation.Part part = place.in();
        if (part == null
                || !part.isInPack()
                || !part.object().equals(lastGonePack) && store.storage().info(part.object()) != null) {
            return false;
        }
        lastGonePack = part.object();
        sought = sought == null ? new SortedLines(MEMORY_BYTES) : sought;
        sought.add(place.name().digest() + " " + part.object() + " " + part.offset());
        return true;
    }

    /** Writes the places of the copies that were added, as far as packs have them, into the lists. */
    void rebuild() throws IOException {
        SortedLines added = sought;
        sought = null;
        if (added == null) {
            return;
        }
        try (added;
                SortedLines indexed = new SortedLines(MEMORY_BYTES);
                SortedLines found = new SortedLines(MEMORY_BYTES)) {
            readIndexes(indexed);
            join(added.cursor(), indexed.cursor(), found);
            writeLists(found.cursor());
        }
    }

    /** @param indexed gets lines {@code DIGEST PLACE} */
    private void readIndexes(SortedLines indexed) throws IOException {
        store.storage().forEach(PackWriter.PREFIX, pack -> {
            log.progress("searching " + pack.name());
            for (CopyLocation place : index(pack)) {
                indexed.add(place.name().digest() + " " + place.in());
            }
            return true;
        });
    }

    private List<CopyLocation> index(ObjectStorage.Info pack) throws IOException {
        try {
            return PackIndex.read(store.storage(), pack);
        } catch (IOException e) {
            // The pack is damaged, is cold without a copy of its index, or was pruned just now.
            store.checkPresent();
            return List.of();
        }
    }

    /** @param found gets lines {@code PACK OFFSET PLACE} */
    private static void join(SortedLines.Cursor sought, SortedLines.Cursor indexed, SortedLines found)
            throws IOException {
        String entry = "";
        for (String line = sought.next(); line != null; line = sought.next()) {
            String digest = line.substring(0, line.indexOf(' ') + 1);
            // A killed prune leaves contents in several packs. The latest of them is taken.
            while (indexed.seek(digest)) {
                entry = Objects.requireNonNull(indexed.next());
            }
            if (entry.startsWith(digest)) {
                found.add(line.substring(digest.length()) + " " + entry.substring(digest.length()));
            }
        }
    }

    private void writeLists(SortedLines.Cursor found) throws IOException {
        for (String line = found.next(); line != null; ) {
            String pack = line.substring(0, line.indexOf(' '));
            SortedMap<Long, CopyLocation.Part> places = new TreeMap<>();
            for (; line != null && line.startsWith(pack + " "); line = found.next()) {
                String[] words = line.split(" ", -1);
                CopyLocation.Part to = CopyLocation.Part.parse(words[2]);
                if (to != null) {
                    places.put(Long.parseLong(words[1]), to);
                }
            }
            if (store.moved().amend(pack, places)) {
                log.plain("rebuilt " + store.location() + "/" + MovedObjects.PREFIX + pack + ": found "
                        + Counted.of(places.size(), "copy", "copies") + " in other packs");
            }
        }
    }
}
