package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Listing;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CombinedMoves;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.ReadTimes;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Removes the control data of deleted objects, and the temporary objects that killed writers have left. Not
 * thread-safe.
 */
final class Orphans {
    private static final String TEMPORARIES = "tmp/";

    private static final Pattern FOLDER = Pattern.compile("objects/\\p{XDigit}+/\\p{XDigit}+");

    private final ArchiveStore store;
    private final Deletions deletions;
    private final Report report;
    private final long memoryBytes;

    Orphans(ArchiveStore store, Deletions deletions, Report report, long memoryBytes) {
        this.report = report;
        this.store = store;
        this.deletions = deletions;
        this.memoryBytes = memoryBytes;
    }

    /**
     * Removes old temporary objects.
     *
     * @param cutOff a Unix time; objects that were modified later stay
     */
    void removeTemporaries(long cutOff) throws FsException, IOException {
        forEach(TEMPORARIES, object -> {
            if (object.modifiedSeconds() <= cutOff) {
                deletions.add(object, 1);
            }
        });
    }

    /**
     * Removes the separately stored checksum tables ({@code tables/}) and the verification times of objects that are
     * gone. A table is written after its object and removed after it, so that a cold pack never loses its index.
     */
    void removeTables(Survey survey, long cutOff) throws FsException, IOException {
        Listing.Names listed = survey.contents().names();
        SortedLines.Cursor deleted = survey.deleted().cursor();
        forEach(ObjectStorage.TABLES, table -> {
            String object = table.name().substring(ObjectStorage.TABLES.length());
            // A recent table may belong to a new object with the name of a deleted one.
            boolean wasDeleted = deleted.seek(object + " ");
            if (wasDeleted && table.modifiedSeconds() <= cutOff
                    || (wasDeleted || !listed.contains(object))
                            && store.storage().info(object) == null) {
                deletions.addUncounted(table);
            }
        });
        removeReadTimes(survey);
    }

    /**
     * Removes the verification times of objects that are gone. Those of a pack whose contents have moved stay, because
     * records still refer to that pack.
     */
    private void removeReadTimes(Survey survey) throws FsException, IOException {
        Listing.Names listed = survey.contents().names();
        Listing.Names moved = survey.lists().names();
        SortedLines.Cursor deleted = survey.deleted().cursor();
        forEach(ReadTimes.PREFIX, list -> {
            String name = list.name().substring(ReadTimes.PREFIX.length());
            // The store is asked only about what is new or was deleted since it was listed.
            boolean needed = name.startsWith(PackWriter.PREFIX)
                    ? listed.contains(name) && !deleted.seek(name + " ")
                            || moved.contains(MovedObjects.PREFIX + name)
                            || store.storage().info(MovedObjects.PREFIX + name) != null
                            || store.storage().info(name) != null
                    : !FOLDER.matcher(name).matches()
                            || listed.containsFolder(name) && !deleted.seek(name + "/")
                            || hasObjects(name + "/");
            if (!needed) {
                deletions.addUncounted(list);
            }
        });
    }

    private boolean hasObjects(String folder) throws IOException {
        boolean[] found = {false};
        store.storage().forEach(folder, _ -> {
            found[0] = true;
            return false;
        });
        return found[0];
    }

    /**
     * Removes the lists of where a pack's copies have moved, if they no longer lead to any pack. A list that a state
     * needs stays anyway, because its pack may be put back from a backup.
     */
    void removeMoveLists(Survey survey) throws FsException, IOException {
        survey.resolver().clearCaches();
        Inventory.Cursor named = survey.inventory().cursor();
        CombinedMoves moves = new CombinedMoves(store);
        Set<String> folders = new TreeSet<>();
        forEach(MovedObjects.PREFIX, list -> {
            String pack = list.name().substring(MovedObjects.PREFIX.length());
            folders.add(CombinedMoves.folderOf(pack));
            // The store is asked only about a list that seems to lead nowhere.
            if (!named.needsObject(pack)
                    && !survey.hasAny(moves.targets(pack))
                    && !survey.resolver().leadsToPack(pack)) {
                deletions.addUncounted(list);
            }
        });
        try {
            for (String folder : folders) {
                new CombinedMoves(store).save(folder);
            }
        } catch (IOException e) {
            // A full store takes no copy of its lists, which are then read one by one.
            store.checkPresent();
            report.line("the lists of moved files are not combined, so later jobs need more requests: " + Reason.of(e));
        }
    }

    /**
     * Removes the notes that say an object was deleted from a full store. A note stays as long as a state refers to its
     * object.
     */
    void removeGivenUpNotes(Inventory states, long now) throws FsException, IOException {
        Inventory.Cursor named = states.cursor();
        for (Map.Entry<String, ObjectStorage.Info> note :
                store.givenUp().notes().entrySet()) {
            if (now - note.getValue().modifiedSeconds() >= Margins.GIVEN_UP_SECONDS
                    && !named.needsObject(note.getKey())) {
                deletions.addUncounted(note.getValue());
            }
        }
        deletions.flush();
    }

    private void forEach(String folder, Listing.Visitor visitor) throws FsException, IOException {
        try (Listing listing = new Listing(memoryBytes)) {
            listing.add(store.storage(), folder);
            listing.forEach(visitor);
        }
        deletions.flush();
    }
}
