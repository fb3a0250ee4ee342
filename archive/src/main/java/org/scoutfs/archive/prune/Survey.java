package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Listing;
import org.scoutfs.archive.inventory.Resolver;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.MovedObjects;

/**
 * What a store has, joined with what its kept states need. Not thread-safe.
 *
 * @param deleted the names of the listed objects that this prune has deleted since, each followed by a space
 */
record Survey(Resolver resolver, Inventory inventory, Listing contents, Listing lists, SortedLines deleted)
        implements AutoCloseable {
    Survey(PruneContext run) throws IOException {
        this(
                new Resolver(run.store()),
                new Inventory(Inventory.BY_LOCATION, run.memoryBytes()),
                new Listing(run.memoryBytes()),
                new Listing(run.memoryBytes()),
                new SortedLines(run.memoryBytes()));
    }

    /** Lists the store, and finds the needed copies in it. Call it when the inventory is complete. */
    void locateIn(ObjectStorage storage) throws IOException {
        for (String folder : ObjectStorage.CONTENTS) {
            contents.add(storage, folder);
        }
        lists.add(storage, MovedObjects.PREFIX);
        resolver.locate(inventory, contents, lists);
    }

    /** Returns whether any of some objects was listed, and this prune has not deleted it. */
    boolean hasAny(List<String> objects) throws IOException {
        for (String object : objects) {
            if (contents.find(object) != null
                    && deleted.startingWith(object + " ").isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        try (contents;
                lists;
                deleted) {
            inventory.close();
        }
    }
}
