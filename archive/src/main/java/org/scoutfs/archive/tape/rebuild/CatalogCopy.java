package org.scoutfs.archive.tape.rebuild;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoreHistory;

/**
 * A copy of the catalog whose {@link CopyFile}s were read from tape. The files are kept below {@link #FOLDER}, because
 * their cartridge may have left the drive by the time the next copy is read.
 *
 * @param begins see {@link StoreHistory#begins}
 */
record CatalogCopy(String directory, StateObjects objects, List<Integer> begins) {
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
    static @Nullable CatalogCopy read(ObjectStorage storage, String directory) throws IOException {
        for (CopyFile file : CopyFile.values()) {
            if (storage.info(FOLDER + file.in(directory)) == null) {
                return null;
            }
        }
        try {
            String state = FOLDER + CopyFile.STATE.in(directory);
            StateObjects objects = StateObjects.parse(storage.get(state), state);
            StoreHistory history = StoreHistory.parse(storage.get(FOLDER + CopyFile.HISTORY.in(directory)));
            // If the history is damaged, no earlier state is known to belong to the same history.
            List<Integer> begins = history.equals(StoreHistory.DAMAGED)
                    ? List.of(objects.state().number())
                    : history.begins();
            return new CatalogCopy(directory, objects, begins);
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
                states.add(StateObjects.parse(text.getBytes(ISO_8859_1), name));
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

    /**
     * Returns whether an older copy's state led to this copy's state. That is not so if a rebuild lacked the last
     * cartridge, continued from an earlier state, and reused the later state numbers in a new history.
     */
    boolean follows(CatalogCopy older) {
        int number = older.state().number();
        return number < state().number() && beginOf(number) == older.beginOf(number);
    }

    private int beginOf(int number) {
        return begins.stream().filter(begin -> begin <= number).reduce(0, Math::max);
    }
}
