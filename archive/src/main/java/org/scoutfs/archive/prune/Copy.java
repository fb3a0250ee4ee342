package org.scoutfs.archive.prune;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.CopyLocation;

/**
 * The contents of one file in the store: an object of its own, or a part of a pack.
 *
 * @param object of the storage, as it was listed
 * @param packed null if the object is the file's own
 * @param naming null if a record names the copy by its place
 */
public record Copy(
        long ino,
        long version,
        ObjectStorage.Info object,
        @Nullable CopyLocation packed,
        @Nullable Naming naming) {
    /** Decides whether a record leads to a copy, in a store whose copies change their places. */
    @FunctionalInterface
    public interface Naming {
        boolean isNamedBy(ArchiveRecord record) throws IOException;
    }

    Copy(long ino, long version, ObjectStorage.Info object, @Nullable CopyLocation packed) {
        this(ino, version, object, packed, null);
    }

    /** Whether a record is of this version or a later one. An agent never follows it with a record of this copy. */
    boolean isSupersededBy(@Nullable ArchiveRecord record) {
        return record != null && Long.compareUnsigned(version, record.version()) <= 0;
    }
}
