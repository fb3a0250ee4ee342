package org.scoutfs.archive.migrate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.StateWalk;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/** Turns the lists that say where copies have gone into rows of the table. A list that is damaged gives none. */
record FormerLists(FormerStore view, ObjectStorage storage, Table.Rows rows) {
    private static final String GIVEN_UP = "catalog/given-up.";

    void read() throws IOException {
        // Later rows replace earlier ones. A pack that an inherited copy was first put into may have been shrunk since.
        for (FormerCatalog catalog : view.catalogs()) {
            readPlaces(catalog);
        }
        readMoves();
        readGivenUp();
    }

    private List<String> names(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEach(folder, object -> names.add(object.name()));
        return names;
    }

    private void readPlaces(FormerCatalog catalog) throws IOException {
        for (String list : catalog.folder().isEmpty() ? List.<String>of() : names(catalog.folder() + "places/")) {
            try {
                for (String line : Fields.decode(storage.get(list)).list("copy")) {
                    ObjectName name = ObjectName.parse(line.split(" ", 2)[0]);
                    ArchiveRecord copy = ArchiveRecord.parse(line.split(" ", 2)[1]);
                    if (name != null && copy != null) {
                        rows.add(name, copy.location());
                    }
                }
            } catch (IllegalArgumentException e) {
                // A repair finds these copies by their sums.
            }
        }
    }

    /** The lists have no names. Those come from the indexes of the packs that they lead to, the latest pack last. */
    private void readMoves() throws IOException {
        Set<String> targets = new TreeSet<>();
        List<String> lists = names("moved/");
        try (OrderedRequests<String, byte[]> texts =
                new OrderedRequests<>(storage.requestLink(), lists, storage::get)) {
            for (int i = 0; i < lists.size(); i++) {
                for (String word : new String(texts.get(i), US_ASCII).split("\\s", -1)) {
                    CopyLocation.Part to = CopyLocation.Part.parse(word);
                    if (to != null && to.isInPack()) {
                        targets.add(to.object());
                    }
                }
            }
        }
        // The copies that a later list leads away from are damaged, or about to be deleted.
        List<String> ordered = targets.stream()
                .sorted(Comparator.comparing(pack -> Collections.binarySearch(lists, "moved/" + pack) < 0))
                .toList();
        for (String name : ordered) {
            ObjectStorage.Info pack = storage.info(name);
            try {
                for (CopyLocation copy : pack == null ? List.<CopyLocation>of() : PackIndex.read(storage, pack)) {
                    rows.add(copy.name(), copy);
                }
            } catch (ObjectException e) {
                // Verification reports the copies in this pack.
            }
        }
    }

    /** The notes of an inherited catalog name contents. The store's own name objects, so the states have to be read. */
    private void readGivenUp() throws IOException {
        Set<String> gone = new HashSet<>();
        for (FormerCatalog catalog : view.catalogs()) {
            for (String name : names(catalog.folder() + "catalog/")) {
                if (name.startsWith(catalog.folder() + GIVEN_UP)) {
                    gone.add(name.substring((catalog.folder() + GIVEN_UP).length())
                            .replace('=', '/'));
                }
            }
        }
        for (String object : List.copyOf(gone)) {
            // A prune may have been killed between the note and the deletion.
            if (ObjectStorage.isContents(object) && storage.info(object) != null) {
                gone.remove(object);
            }
        }
        if (gone.isEmpty()) {
            return;
        }
        Catalog catalog = new Catalog(view);
        try {
            new StateWalk(List.of(catalog), new StateWalk.Visitor() {
                        @Override
                        public void inode(
                                CatalogState state, long ino, CatalogInode inode, @Nullable CatalogLookup later)
                                throws IOException {
                            for (ArchiveRecord record :
                                    ArchiveRecord.all(ino, inode).keySet()) {
                                if (gone.contains(record.location().object())
                                        || gone.contains(record.object().toString())) {
                                    rows.add(record.object(), new CopyLocation(record.object(), Table.GIVEN_UP));
                                }
                            }
                        }
                    })
                    .run(new TreeSet<>(catalog.allStates()));
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }
}
