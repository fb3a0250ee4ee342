package org.scoutfs.archive.store;

/**
 * An object is missing because prune has {@linkplain GivenUpObjects given it up} to make room in a full store. The
 * store has not failed.
 */
public final class GivenUpObjectException extends MissingObjectException {
    private static final long serialVersionUID = 1L;

    GivenUpObjectException(String where) {
        super(
                where,
                ": its file had been removed from the volume, and prune gave it up to make room in the full store");
    }
}
