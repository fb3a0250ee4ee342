package org.scoutfs.archive.gate;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.EntryParts;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/** Looks up in a state each record that the next one has changed, to find out what ends with it. Not thread-safe. */
final class Difference {
    private final CatalogLookup own;
    private final CatalogLookup later;

    /** The inodes that the changed entries of directories have named, and those that they name now. */
    private final InodeSet before = new InodeSet();

    private final InodeSet after = new InodeSet();
    private boolean losesVersion;

    Difference(CatalogLookup own, CatalogLookup later) {
        this.own = own;
        this.later = later;
    }

    /** Returns whether the later state may lack an inode or an archived version. */
    boolean losesSomething() throws FsException, IOException {
        later.forEachNotIn(own, record -> {
            if (record.kind() == CatalogRecord.Kind.ENTRIES) {
                add(record, after);
                add(own.record(record.ino(), record.kind(), record.part()), before);
            } else if (record.kind() == CatalogRecord.Kind.INODE) {
                compare(record.ino(), own.inode(record.ino()), CatalogInode.decode(record.value()));
            }
        });
        // A merge of all segments leaves out the removed inodes, and the entries that have become empty.
        own.forEachNotIn(later, record -> {
            if (record.kind() == CatalogRecord.Kind.ENTRIES) {
                add(record, before);
                add(later.record(record.ino(), record.kind(), record.part()), after);
            }
        });
        for (long ino = before.next(0); ino != 0 && !losesVersion; ino = ino == -1 ? 0 : before.next(ino + 1)) {
            if (!after.contains(ino)) {
                return true;
            }
        }
        return losesVersion;
    }

    private void compare(long ino, @Nullable CatalogInode was, CatalogInode is) throws FsException, IOException {
        if (was == null) {
            return;
        }
        Set<ArchiveRecord> left = ArchiveRecord.valid(ino, is).keySet();
        for (ArchiveRecord record : ArchiveRecord.valid(ino, was).keySet()) {
            boolean stays = left.stream()
                    .anyMatch(other -> other.store() == record.store() && other.object().equals(record.object()));
            losesVersion |= !stays || record.covers(was.item()) && !record.covers(is.item());
        }
        for (CatalogInode.Run run : EntryParts.of(was)) {
            for (long part = run.first(); part < run.first() + run.count(); part++) {
                if (!EntryParts.contains(EntryParts.of(is), part)) {
                    add(own.record(ino, CatalogRecord.Kind.ENTRIES, part), before);
                }
            }
        }
    }

    private static void add(@Nullable CatalogRecord entries, InodeSet to) throws FsException {
        if (entries != null) {
            CatalogEntries.decode(entries.value()).entries().forEach(entry -> to.add(entry.ino()));
        }
    }
}
