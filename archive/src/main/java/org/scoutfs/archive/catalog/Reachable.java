package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/**
 * Separates the records of existing inodes from leftover ones. An inode exists if a path leads to it from the root. Not
 * thread-safe.
 *
 * <p>Directories are read in the order of their inode numbers, and other inodes are skipped. A directory that was moved
 * into one with a higher number is discovered too late for the current pass, and is read in the next. So each such move
 * along one path costs another pass.
 */
final class Reachable {
    private static final long ROOT = 1;

    private final InodeSet inodes = new InodeSet();
    private final InodeSet unread = new InodeSet();

    /** Opens a cursor over all records, starting at those of a given inode. */
    @FunctionalInterface
    interface Records {
        RecordCursor from(long ino) throws IOException;
    }

    Reachable(Records records) throws FsException, IOException {
        inodes.add(ROOT);
        unread.add(ROOT);
        for (long first = ROOT; first != 0; first = unread.next(0)) {
            RecordCursor cursor = records.from(first);
            for (long ino = first; ino != 0; ino = ino == -1 ? 0 : unread.next(ino + 1)) {
                unread.remove(ino);
                readDirectory(cursor, ino);
            }
        }
    }

    private void readDirectory(RecordCursor cursor, long ino) throws FsException, IOException {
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

    Filter filter() {
        return new Filter();
    }

    /** Tests whether each record belongs to something that exists. The records must be passed in key order. */
    final class Filter {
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
                List<CatalogInode.Run> found =
                        CatalogInode.decode(inode.value()).runs();
                runs = found == null ? List.of() : found;
            }
            return runs.stream().anyMatch(run -> Long.compareUnsigned(record.part() - run.first(), run.count()) < 0);
        }
    }
}
