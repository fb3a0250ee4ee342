package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Rewrites the separate {@linkplain TableCopy copies of the checksum tables} of objects, if they are lost or no longer
 * describe their objects. Such a copy also holds the server's checksum, which vouches for the object once it is cold.
 * So that checksum is recorded only after the whole object was found sound. Thread-safe.
 */
public final class TableCopies {
    private final ArchiveStore store;
    private final ObjectStorage storage;

    TableCopies(ArchiveStore store) {
        this.store = store;
        this.storage = store.storage();
    }

    /**
     * Checks whether an object needs a new copy of its table. Call it before the contents are read.
     *
     * @param repair if false, only a copy that no longer describes the object is stale; if true, also a lost or damaged
     *     one
     * @return the storage object that holds the contents if it needs a new copy of its table, otherwise null
     */
    public ObjectStorage.@Nullable Info findStale(CopyLocation location, boolean repair) throws IOException {
        if (location.in() == null) {
            return null;
        }
        ObjectStorage.Info object = store.inspect(location);
        if (object.cold() || !repair && object.checksum().isEmpty()) {
            return null;
        }
        TableCopy copy = TableCopy.read(storage, object.name());
        boolean stale =
                repair ? copy == null || !isExact(copy, location, object) : copy != null && !copy.describes(object);
        return stale ? object : null;
    }

    /**
     * Whether the server has a checksum of an object, and it still equals the one recorded when the object was written.
     */
    public boolean hasWrittenChecksum(ObjectStorage.Info object) throws IOException {
        TableCopy copy = object.checksum().isEmpty() ? null : TableCopy.read(storage, object.name());
        return copy != null && !copy.checksum().isEmpty() && copy.describes(object);
    }

    /**
     * Compares a copy whose read was refused as cold by its length and the server's checksum, like
     * {@link ArchiveStore#inspect}, but also if its metadata does not show that it is cold.
     */
    public void compareRefused(CopyLocation location) throws IOException {
        ObjectStorage.Info object = store.inspect(location);
        if (!object.cold()) {
            TableCopy.compare(storage, object);
        }
    }

    /** Returns whether a cold copy passes {@link #compareRefused}. */
    public boolean isIntact(CopyLocation cold) throws IOException {
        try {
            compareRefused(cold);
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }

    private boolean isExact(TableCopy copy, CopyLocation location, ObjectStorage.Info object) throws IOException {
        return copy.bytes() == object.bytes()
                && copy.checksum().equals(object.checksum())
                && (location.isInPack()
                        ? Arrays.equals(copy.table(), PackIndex.encode(PackIndex.read(storage, object)))
                        : copy.isTableOf(location.name()));
    }

    /**
     * Writes a new separate copy of the table of an object, all of which was found sound since {@link #findStale}.
     *
     * @param index the index of a pack; not used for another object
     */
    public void renew(ObjectStorage.Info stale, CopyLocation copy, List<CopyLocation> index) throws IOException {
        try (StoredObject own = copy.isInPack() ? null : store.openAt(copy, store.layout()::open)) {
            if (own == null || TableCopy.isKept(own.size(), stale.checksum())) {
                new TableCopy(
                                stale.bytes(),
                                stale.checksum(),
                                own == null
                                        ? PackIndex.encode(index)
                                        : own.table().bytes())
                        .write(storage, stale.name());
            }
        }
    }
}
