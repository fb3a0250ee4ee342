package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/**
 * A source of records that leaves out those of inodes that no longer exist. An inode exists if a path leads to it from
 * the root. The set of these inodes is computed once. Not thread-safe.
 *
 * <p>Directories are read in the order of their inode numbers, and other inodes are skipped. A directory that was moved
 * into one with a higher number is discovered too late for the current pass, and is read in the next. So each such move
 * along one path costs another pass.
 */
final class Reachable implements CatalogSource {
    private static final long ROOT = 1;

    private final Records records;
    private InodeSet inodes = new InodeSet();
    private boolean complete;

    /** Opens a cursor over all records, starting at those of a given inode. */
    @FunctionalInterface
    interface Records {
        RecordCursor from(long ino) throws IOException;
    }

    Reachable(Records records) {
        this.records = records;
    }

    @Override
    public void forEach(Visitor visitor) throws FsException, IOException {
        if (!complete) {
            findInodes();
            complete = true;
        }
        Filter filter = new Filter();
        RecordCursor.forEach(records.from(0), record -> {
            if (filter.test(record)) {
                visitor.record(record);
            }
        });
    }

    private void findInodes() throws FsException, IOException {
        InodeSet unread = new InodeSet();
        inodes = new InodeSet();
        inodes.add(ROOT);
        unread.add(ROOT);
        for (long first = ROOT; first != 0; first = unread.next(0)) {
            RecordCursor cursor = records.from(first);
            for (long ino = first; ino != 0; ino = ino == -1 ? 0 : unread.next(ino + 1)) {
                unread.remove(ino);
                readDirectory(cursor, ino, unread);
            }
        }
    }

    private void readDirectory(RecordCursor cursor, long ino, InodeSet unread) throws FsException, IOException {
        cursor.seek(RecordKeys.first(ino));
        Filter filter = new Filter();
        for (CatalogRecord record = cursor.get(); record != null && record.ino() == ino; record = cursor.get()) {
            if (filter.test(record) && record.kind() == Kind.ENTRIES) {
                for (CatalogEntries.Entry entry :
                        CatalogEntries.decode(record.value()).entries()) {
                    if (entry.ino() != 0 && inodes.add(entry.ino()) && entry.type() == DirentType.DIRECTORY.code()) {
                        unread.add(entry.ino());
                    }
                }
            }
            cursor.next();
        }
    }

    /** Tests whether each record belongs to something that exists. The records must be passed in key order. */
    private final class Filter {
        private @Nullable CatalogRecord inode;
        private @Nullable List<CatalogInode.Run> runs;

        boolean test(CatalogRecord record) throws FsException {
            if (record.kind() == Kind.VOLUME) {
                return true;
            }
            if (!inodes.contains(record.ino())) {
                return false;
            }
            if (record.kind() == Kind.INODE) {
                inode = record;
                runs = null;
                return true;
            }
            if (inode == null || inode.ino() != record.ino()) {
                return false;
            }
            if (runs == null) {
                runs = EntryParts.of(CatalogInode.decode(inode.value()));
            }
            return EntryParts.contains(runs, record.part());
        }
    }
}
