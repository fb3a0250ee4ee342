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
 * Rebuilds the move lists in {@code moved/} that are lost or damaged. It collects the unreadable copies whose packs are
 * gone, and then searches the indexes of all packs for their digests, in one pass. Its memory use is bounded. Not
 * thread-safe.
 */
final class LostMoves {
    static final long MEMORY_BYTES = 24 << 20;

    private final ArchiveStore store;
    private final AgentLog log;

    /** The copies to search for, as lines {@code DIGEST PACK OFFSET}; null while there are none. */
    private @Nullable SortedLines missingCopies;

    private String lastGonePack = "";

    LostMoves(ArchiveStore store, AgentLog log) {
        this.store = store;
        this.log = log;
    }

    /**
     * Queues an unreadable copy for the search through all packs and returns true, if its pack is gone. The list of
     * where prune has moved the copy may then be lost or damaged.
     */
    boolean add(CopyLocation location) throws IOException {
        CopyLocation.Part part = location.in();
        if (part == null
                || !part.isInPack()
                || !part.object().equals(lastGonePack) && store.storage().info(part.object()) != null) {
            return false;
        }
        lastGonePack = part.object();
        missingCopies = missingCopies == null ? new SortedLines(MEMORY_BYTES) : missingCopies;
        missingCopies.add(location.name().digest() + " " + part.object() + " " + part.offset());
        return true;
    }

    /**
     * Searches all packs for the missing copies that were added, and writes their new locations into the lists in
     * {@code moved/}.
     */
    void rebuild() throws IOException {
        SortedLines added = missingCopies;
        missingCopies = null;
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

    /**
     * Reads the indexes of all packs.
     *
     * @param indexed receives lines {@code DIGEST LOCATION}
     */
    private void readIndexes(SortedLines indexed) throws IOException {
        store.storage().forEach(PackWriter.PREFIX, pack -> {
            log.progress("searching " + pack.name());
            for (CopyLocation location : index(pack)) {
                indexed.add(location.name().digest() + " " + location.in());
            }
            return true;
        });
    }

    private List<CopyLocation> index(ObjectStorage.Info pack) throws IOException {
        try {
            return PackIndex.read(store.storage(), pack);
        } catch (IOException e) {
            // The pack is skipped: it is damaged, is cold without a copy of its index, or was pruned just now.
            store.checkPresent();
            return List.of();
        }
    }

    /**
     * Matches the missing copies with the index entries by digest.
     *
     * @param found receives lines {@code PACK OFFSET LOCATION}
     */
    private static void join(SortedLines.Cursor sought, SortedLines.Cursor indexed, SortedLines found)
            throws IOException {
        String entry = "";
        for (String line = sought.next(); line != null; line = sought.next()) {
            String digest = line.substring(0, line.indexOf(' ') + 1);
            // A killed prune leaves the same contents in several packs. The latest pack is used.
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
            SortedMap<Long, CopyLocation.Part> locations = new TreeMap<>();
            for (; line != null && line.startsWith(pack + " "); line = found.next()) {
                String[] words = line.split(" ", -1);
                CopyLocation.Part to = CopyLocation.Part.parse(words[2]);
                if (to != null) {
                    locations.put(Long.parseLong(words[1]), to);
                }
            }
            if (store.moved().amend(pack, locations)) {
                log.plain("rebuilt " + store.location() + "/" + MovedObjects.PREFIX + pack + ": found "
                        + Counted.of(locations.size(), "copy", "copies") + " in other packs");
            }
        }
    }
}
