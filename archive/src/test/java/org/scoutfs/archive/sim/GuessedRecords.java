package org.scoutfs.archive.sim;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;

/** A fault that {@link ArchiveMistakesTest} plants. */
public final class GuessedRecords {
    private GuessedRecords() {}

    /** A file without a record gets any object with its number, version and size. */
    public static @Nullable ArchiveRecord of(long ino, CatalogInode inode, ArchiveStore store) throws IOException {
        ArchiveRecord record = ArchiveRecord.of(ino, inode, store);
        InodeItem item = inode.item();
        CopyLocation guess = record == null ? store.search(ino, item.dataVersion()) : null;
        if (guess == null) {
            return record;
        }
        try (StoredObject object = store.open(guess)) {
            return object.size() == item.size()
                    ? new ArchiveRecord(store.id(), guess, item.size(), item.mtime(), 0)
                    : null;
        } catch (ObjectException e) {
            return null;
        }
    }
}
