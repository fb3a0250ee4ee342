package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Writes the {@linkplain TableCopy copies of tables} again that are lost, or no longer describe their objects. The
 * server's checksum in one vouches for the object when that is cold, so it is recorded only after all of the object was
 * found sound. All threads.
 */
public final class TableCopies {
    private final ArchiveStore store;
    private final ObjectStorage storage;

    TableCopies(ArchiveStore store) {
        this.store = store;
        this.storage = store.storage();
    }

    /**
     * Is asked before some contents are read.
     *
     * @param repair false: only a copy with another checksum counts; true: also one that is lost or damaged
     * @return the object of the storage that has these contents, if it needs a new copy of its table; else null
     */
    public ObjectStorage.@Nullable Info findStale(CopyLocation place, boolean repair) throws IOException {
        if (place.in() == null) {
            return null;
        }
        ObjectStorage.Info object = store.inspect(place);
        if (object.cold() || !repair && object.checksum().isEmpty()) {
            return null;
        }
        TableCopy copy = TableCopy.read(storage, object.name());
        boolean stale =
                repair ? copy == null || !isExact(copy, place, object) : copy != null && !copy.describes(object);
        return stale ? object : null;
    }

    /** Whether the server has a checksum of an object, and that is still the one with which it was written. */
    public boolean hasWrittenChecksum(ObjectStorage.Info object) throws IOException {
        TableCopy copy = object.checksum().isEmpty() ? null : TableCopy.read(storage, object.name());
        return copy != null && !copy.checksum().isEmpty() && copy.describes(object);
    }

    private boolean isExact(TableCopy copy, CopyLocation place, ObjectStorage.Info object) throws IOException {
        return copy.bytes() == object.bytes()
                && copy.checksum().equals(object.checksum())
                && (place.isInPack()
                        ? Arrays.equals(copy.table(), PackIndex.encode(PackIndex.read(storage, object)))
                        : copy.isTableOf(place.name()));
    }

    /**
     * Renews the copy for an object of its own.
     *
     * @param read all its parts were found sound since {@link #findStale}
     */
    public void renew(ObjectStorage.Info stale, StoredObject read) throws IOException {
        if (TableCopy.isKept(read.size(), stale.checksum())) {
            new TableCopy(stale.bytes(), stale.checksum(), read.end()).write(storage, stale.name());
        }
    }

    /**
     * Renews the copy for a pack. If the server has a checksum of it, all of the pack is read first.
     *
     * @throws DamagedObjectException if some of that is damaged
     */
    public void renewPack(ObjectStorage.Info stale) throws IOException {
        List<CopyLocation> index = PackIndex.readFromPack(storage, stale);
        for (SmallObjects group : SmallObjects.group(stale.checksum().isEmpty() ? List.of() : index)) {
            List<PackWriter.Encoded> _ = SmallObjects.readExactly(storage, group.places());
        }
        new TableCopy(stale.bytes(), stale.checksum(), PackIndex.encode(index)).write(storage, stale.name());
    }
}
