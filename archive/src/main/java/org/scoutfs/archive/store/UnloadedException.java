package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ColdObjectException;

/**
 * A copy is on a medium that is not in a drive of the caller. Only the agent on the host with the drives reads such
 * media, so the way to the contents is a request to stage the file.
 */
public abstract class UnloadedException extends ColdObjectException {
    private static final long serialVersionUID = 1L;

    private final long store;
    private final String medium;

    /** @param medium such as "the cartridge A00001" */
    protected UnloadedException(long store, CopyLocation place, String medium) {
        super(place.toString(), 0, 0, ", on " + medium);
        this.store = store;
        this.medium = medium;
    }

    /** Returns the id of the store. */
    public long store() {
        return store;
    }

    /** Returns what has to be loaded, as a phrase. */
    public String medium() {
        return medium;
    }
}
