package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Keeps track of the objects that prune has removed from a full store although a state of the catalog may refer to
 * them. Each has a note, {@code catalog/given-up.NAME} with {@code =} for each slash. A note is empty and is in a
 * folder that exists already, so it needs no free block. Thread-safe.
 */
public final class GivenUpObjects {
    private static final String FOLDER = "catalog/";
    private static final String PREFIX = FOLDER + "given-up.";

    private final ObjectStorage storage;

    public GivenUpObjects(ObjectStorage storage) {
        this.storage = storage;
    }

    private static String note(String object) {
        return PREFIX + object.replace('/', '=');
    }

    /** Writes the note for an object. Call it before the object is removed. */
    public void add(String object) throws IOException {
        storage.put(note(object), new byte[0]);
    }

    /** Returns the notes, by the names of their objects. */
    public SortedMap<String, ObjectStorage.Info> notes() throws IOException {
        SortedMap<String, ObjectStorage.Info> notes = new TreeMap<>();
        storage.forEach(FOLDER, note -> {
            if (note.name().startsWith(PREFIX)) {
                notes.put(note.name().substring(PREFIX.length()).replace('=', '/'), note);
            }
            return true;
        });
        return notes;
    }

    /**
     * Returns the exception that explains why a copy is missing. Call it when the copy's object is not in the storage,
     * and no list in {@code moved/} has a new location for it.
     */
    public DamagedObjectException whyMissing(CopyLocation location) throws IOException {
        CopyLocation.Part part = location.in();
        String where = Storages.where(storage.location(), part == null ? location.object() : part);
        if (storage.info(note(location.object())) != null) {
            return new GivenUpObjectException(where);
        }
        return new MissingObjectException(
                where,
                location.isInPack()
                        ? ", and no list in moved/ has a new location for it ('scoutfs archive verify --all"
                                + " --repair' searches the other packs for it)"
                        : "");
    }
}
