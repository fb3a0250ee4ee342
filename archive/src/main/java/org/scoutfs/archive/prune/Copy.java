package org.scoutfs.archive.prune;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Place;

/**
 * The contents of one file in the store: an object of its own, or a part of a pack. On tape, its place is its origin,
 * and has no digest.
 *
 * @param object of the storage, as it was listed
 * @param packed null if the object is the file's own
 */
record Copy(
        long ino,
        long version,
        ObjectStorage.Info object,
        @Nullable Place packed) {
    /** Whether a record is of this version or a later one. An agent never follows it with a record of this copy. */
    boolean isSupersededBy(@Nullable ArchiveRecord record) {
        return record != null && Long.compareUnsigned(version, record.version()) <= 0;
    }
}
