package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.store.FormerVersions;
import org.scoutfs.archive.store.StoreHistory;

/**
 * A copy of the catalog whose {@link CopyFile}s were read from tape. The files are kept below {@link #FOLDER}, because
 * their cartridge may have left the drive by the time the next copy is read.
 *
 * @param history the store's history at that time
 */
record CatalogCopy(String directory, StateObjects objects, StoreHistory history, long storeId) {
    static final String FOLDER = "tape/rebuild/copies/";

    /** Returns the directories of all copies that were read at least in part, newest first. */
    static SortedSet<String> directories(ObjectStorage storage) throws IOException {
        SortedSet<String> directories = new TreeSet<>(Comparator.reverseOrder());
        storage.forEach(FOLDER, object -> {
            String directory = CopyFile.directoryOf(object.name().substring(FOLDER.length()));
            if (directory != null) {
                directories.add(directory);
            }
            return true;
        });
        return directories;
    }

    /** Returns the copy in a directory, or null if one of its files is missing or its state is damaged. */
    static @Nullable CatalogCopy read(ObjectStorage storage, String directory, long storeId) throws IOException {
        for (CopyFile file : CopyFile.values()) {
            if (storage.info(FOLDER + file.in(directory)) == null) {
                return null;
            }
        }
        try {
            String state = FOLDER + CopyFile.STATE.in(directory);
            StoreHistory history = StoreHistory.parse(storage.get(FOLDER + CopyFile.HISTORY.in(directory)));
            return new CatalogCopy(directory, parse(storage.get(state), state, history, storeId), history, storeId);
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    /** Returns the state of this copy, and the earlier states that were written with it. */
    List<StateObjects> states(ObjectStorage storage) throws IOException {
        List<StateObjects> states = new ArrayList<>(List.of(objects));
        String name = FOLDER + directory + CopyFile.EARLIER;
        if (storage.info(name) != null) {
            for (String text : new String(storage.get(name), ISO_8859_1).split("\0")) {
                states.add(parse(text.getBytes(ISO_8859_1), name, history, storeId));
            }
        }
        return states;
    }

    byte[] get(ObjectStorage storage, CopyFile file) throws IOException {
        return storage.get(FOLDER + file.in(directory));
    }

    CatalogState state() {
        return objects.state();
    }

    private static StateObjects parse(byte[] text, String where, StoreHistory history, long storeId)
            throws IOException {
        return StateObjects.parse(FormerVersions.load().state(text, history, storeId), where);
    }
}
