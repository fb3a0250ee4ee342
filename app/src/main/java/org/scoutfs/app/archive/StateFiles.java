package org.scoutfs.app.archive;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.EarlierFiles;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.restore.StoredVersions;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;

/** The files of one state of the catalog, with their contents from the stores. One thread. */
final class StateFiles implements EarlierFiles {
    private final CatalogLookup state;
    private final List<ArchiveStore> stores;
    private final StoredVersions versions;

    StateFiles(CatalogLookup state, List<ArchiveStore> stores) {
        this.state = state;
        this.stores = List.copyOf(stores);
        this.versions = new StoredVersions(stores);
    }

    @Override
    public @Nullable Inode inode(long ino) throws FsException, IOException {
        CatalogInode inode = state.inode(ino);
        if (inode == null) {
            return null;
        }
        InodeItem item = inode.item();
        ArchiveRecord record = versions.latest(ino, inode);
        boolean regular = (item.mode() & 0170000) == 0100000;
        long size = regular && record != null ? record.size() : item.size();
        Timespec mtime = !regular || record == null || record.object().version() == item.dataVersion()
                ? item.mtime()
                : record.mtime();
        FileStat stat = new FileStat(
                item.mode(),
                item.uid(),
                item.gid(),
                item.rdev(),
                item.atime(),
                mtime,
                item.nlink(),
                size,
                ino,
                0,
                0,
                item.proj());
        // where contents are is for the agent to say anew
        List<Xattr> xattrs = inode.xattrs().stream()
                .filter(xattr -> !NameText.decode(xattr.name()).startsWith(ArchiveStore.RECORD))
                .map(xattr -> new Xattr(xattr.name(), xattr.value()))
                .toList();
        return new Inode(stat, xattrs, inode.target());
    }

    @Override
    public void names(long directory, Names names) throws FsException, IOException {
        state.entries(directory, entry -> names.name(entry.name(), entry.ino()));
    }

    @Override
    public boolean isOutdated(long ino) throws FsException, IOException {
        CatalogInode inode = state.inode(ino);
        if (inode == null) {
            return false;
        }
        ArchiveRecord record = versions.latest(ino, inode);
        return record != null && record.object().version() != inode.item().dataVersion();
    }

    @Override
    public Bytes open(long ino) throws FsException, IOException {
        CatalogInode inode = state.inode(ino);
        ArchiveRecord latest = inode == null ? null : versions.latest(ino, inode);
        IOException why = new DamagedObjectException("it was not archived yet in that state; try a later one");
        if (inode == null || latest == null) {
            throw why;
        }
        for (ArchiveStore store : stores) {
            ArchiveRecord record = new StoredVersions(List.of(store)).latest(ino, inode);
            // a store that lags has other contents than the size and time say
            if (record != null && record.object().version() == latest.object().version()) {
                try {
                    return new Contents(store.open(record.place()));
                } catch (IOException e) {
                    why = e;
                }
            }
        }
        throw why;
    }

    private static final class Contents implements Bytes {
        private final StoredObject object;
        private final Arena arena = Arena.ofConfined();
        private final MemorySegment buffer = arena.allocate(ArchiveStore.PART_BYTES, 4096);
        private MemorySegment part = MemorySegment.NULL;
        private long number = -1;

        Contents(StoredObject object) {
            this.object = object;
        }

        @Override
        public long nextData(long offset) {
            long stored = object.nextStored(offset / ArchiveStore.PART_BYTES);
            return Math.min(object.size(), Math.max(offset, stored * ArchiveStore.PART_BYTES));
        }

        @Override
        public long read(long offset, MemorySegment to) throws IOException {
            if (offset >= object.size()) {
                return 0;
            }
            long wanted = offset / ArchiveStore.PART_BYTES;
            if (wanted != number) {
                part = object.readPart(wanted, buffer);
                number = wanted;
            }
            long from = offset - wanted * ArchiveStore.PART_BYTES;
            long count = Math.min(to.byteSize(), part.byteSize() - from);
            MemorySegment.copy(part, from, to, 0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            arena.close();
            object.close();
        }
    }
}
