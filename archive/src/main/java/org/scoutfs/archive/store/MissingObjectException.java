package org.scoutfs.archive.store;

/** The storage has no object of this name. Prune may have removed it, or the store has lost it. */
public sealed class MissingObjectException extends DamagedObjectException permits GivenUpObjectException {
    private static final long serialVersionUID = 1L;

    MissingObjectException(String where, String more) {
        super("object " + where + " is missing" + more);
    }
}
