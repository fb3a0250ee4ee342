package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.libc.NameText;

/**
 * Versions of file contents in stores, as the records of an inode name them. The latest one counts, which may be older
 * than the inode if the file was being changed.
 */
public final class StoredVersions implements VolumeRestore.Contents {
    private final List<ArchiveStore> stores;

    public StoredVersions(List<ArchiveStore> stores) {
        this.stores = List.copyOf(stores);
    }

    @Override
    public @Nullable Version of(long ino, CatalogInode inode) throws IOException {
        ArchiveRecord latest = latest(ino, inode);
        return latest == null
                ? null
                : new Version(latest.size(), latest.object().version(), latest.mtime());
    }

    /** Null if no store has anything of it, or if it was empty: what it held before then does not come back. */
    @Nullable
    public ArchiveRecord latest(long ino, CatalogInode inode) {
        if (inode.item().size() == 0) {
            return null;
        }
        ArchiveRecord latest = null;
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            ArchiveRecord record = record(ino, xattr);
            if (record != null
                    && (latest == null
                            || Long.compareUnsigned(
                                            record.object().version(),
                                            latest.object().version())
                                    > 0)) {
                latest = record;
            }
        }
        return latest;
    }

    private @Nullable ArchiveRecord record(long ino, CatalogInode.Xattr xattr) {
        String name = NameText.decode(xattr.name());
        for (ArchiveStore store : stores) {
            if (name.equals(store.recordName())) {
                ArchiveRecord record = ArchiveRecord.parse(NameText.decode(xattr.value()));
                return record != null && record.isFor(ino, store.id()) ? record : null;
            }
        }
        return null;
    }
}
