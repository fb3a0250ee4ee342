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
 * A copy of the catalog whose {@link CopyFile}s were read from tape. They are kept below {@link #FOLDER}, since its
 * cartridge may have left the drive when the next one is read.
 *
 * @param begins as {@link StoreHistory#begins}
 */
record CatalogCopy(String directory, StateObjects objects, List<Integer> begins) {
    static final String FOLDER = "tape/rebuild/copies/";

    /** The directories of all that were begun, the newest first. */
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

    /** Null unless all its files are there. */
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
            // without a history no other state is known to be of the same one
            List<Integer> begins = history.equals(StoreHistory.DAMAGED)
                    ? List.of(objects.state().number())
                    : history.begins();
            return new CatalogCopy(directory, objects, begins);
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    /** Its state, and the earlier ones that came with it. */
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
     * Whether an older copy's state led to this one. A rebuild that lacked the last cartridge goes on from an earlier
     * state, and gives the numbers behind that to another history.
     */
    boolean follows(CatalogCopy older) {
        int number = older.state().number();
        return number < state().number() && beginOf(number) == older.beginOf(number);
    }

    private int beginOf(int number) {
        return begins.stream().filter(begin -> begin <= number).reduce(0, Math::max);
    }
}
