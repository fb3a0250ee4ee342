package org.scoutfs.archive.store;

import org.scoutfs.archive.backend.ColdObjectException;

/**
 * A copy is on a medium that is not in one of the caller's drives. Only the agent on the host with the drives reads
 * such media, so other callers must request that the file is staged.
 */
public abstract class UnloadedException extends ColdObjectException {
    private static final long serialVersionUID = 1L;

    private final long store;
    private final String medium;

    /**
     * Creates the exception for one copy.
     *
     * @param medium a phrase such as "the cartridge A00001"
     */
    protected UnloadedException(long store, CopyLocation location, String medium) {
        super(location.toString(), 0, 0, ", on " + medium);
        this.store = store;
        this.medium = medium;
    }

    /** Returns the id of the store. */
    public long store() {
        return store;
    }

    @Override
    public String medium() {
        return medium;
    }
}
