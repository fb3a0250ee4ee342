package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/**
 * Gives the inodes that exist in many states, from the latest state back, and reads only the first one whole.
 *
 * <p>Two states differ only in keys of the segments that they do not share. An inode that exists in a later state and
 * has a record in an earlier one exists there, too: a removed inode never comes back. Each other inode of the earlier
 * state is in or below an entry that differs. So the result is exact. If two states of different histories were taken
 * for one history, some inodes too many would be given, and none too few. One thread.
 */
final class StateInodes {
    private final StoredSegments segments;
    private final SegmentReaders readers;
    private final Catalog.InodeVisitor visitor;

    /** Those that exist in a state that was read, of the history that is being read. */
    private InodeSet known = new InodeSet();

    /** The segments and the seq of the state that was read last. */
    private List<Segment> later = List.of();

    private long laterSeq;

    StateInodes(StoredSegments segments, Catalog.InodeVisitor visitor) {
        this.segments = segments;
        this.readers = new SegmentReaders(segments);
        this.visitor = visitor;
    }

    /** @param existing gets the numbers of the inodes */
    void readAll(CatalogState state, List<Segment> own, @Nullable InodeSet existing) throws FsException, IOException {
        known = new InodeSet();
        segments.existing(own).forEach(record -> {
            if (record.kind() == Kind.INODE) {
                known.add(record.ino());
                if (existing != null) {
                    existing.add(record.ino());
                }
                visitor.inode(record.ino(), CatalogInode.decode(record.value()));
            }
        });
        later = own;
        laterSeq = state.seq();
    }

    /** Reads a state before the one that was read last, or the first one. */
    void readEarlier(CatalogState state, List<Segment> own) throws FsException, IOException {
        if (Collections.disjoint(own, later) || Long.compareUnsigned(state.seq(), laterSeq) > 0) {
            readAll(state, own, null);
            return;
        }
        List<Segment> differing = new ArrayList<>(own);
        differing.removeAll(later);
        later.stream().filter(segment -> !own.contains(segment)).forEach(differing::add);
        Difference difference = new Difference(own);
        RecordCursor.forEach(readers.merged(differing, 0), difference::read);
        difference.readRemoved();
        later = own;
        laterSeq = state.seq();
    }

    private @Nullable CatalogRecord find(List<Segment> newestFirst, CatalogRecord key) throws IOException {
        for (Segment segment : newestFirst) {
            CatalogRecord record = readers.open(segment).get(key);
            if (record != null) {
                return record;
            }
        }
        return null;
    }

    private @Nullable CatalogInode inode(List<Segment> newestFirst, long ino) throws FsException, IOException {
        CatalogRecord record = find(newestFirst, RecordKeys.of(ino, Kind.INODE, 0));
        return record == null ? null : CatalogInode.decode(record.value());
    }

    /** The parts of the entries of a directory; none of anything else. */
    private static List<CatalogInode.Run> parts(@Nullable CatalogInode inode) {
        return inode == null
                        || inode.runs() == null
                        || !DirentType.DIRECTORY.isOf(inode.item().mode())
                ? List.of()
                : inode.runs();
    }

    private static boolean contains(List<CatalogInode.Run> parts, long part) {
        return parts.stream().anyMatch(run -> Long.compareUnsigned(part - run.first(), run.count()) < 0);
    }

    /** What an earlier state has and the later one has not. */
    private final class Difference {
        private final List<Segment> own;

        /** Inodes that the later state no longer has, and that are still to be read. */
        private final InodeSet removed = new InodeSet();

        Difference(List<Segment> own) {
            this.own = own;
        }

        void read(CatalogRecord key) throws FsException, IOException {
            long ino = key.ino();
            CatalogInode inode = known.contains(ino) && !removed.contains(ino) ? inode(own, ino) : null;
            if (inode == null) {
                return;
            }
            if (key.kind() == Kind.INODE) {
                // a part that has lost all its entries need not be in a segment
                readInode(ino, inode, parts(inode).isEmpty() ? List.of() : parts(inode(later, ino)));
            } else if (contains(parts(inode), key.part())) {
                readEntries(ino, key.part());
            }
        }

        void readRemoved() throws FsException, IOException {
            // in passes of ascending numbers, as the records lie
            for (long first = removed.next(0); first != 0; first = removed.next(0)) {
                for (long ino = first; ino != 0; ino = ino == -1 ? 0 : removed.next(ino + 1)) {
                    removed.remove(ino);
                    CatalogInode inode = inode(own, ino);
                    if (inode != null) {
                        readInode(ino, inode, List.of());
                    }
                }
            }
        }

        private void readInode(long ino, CatalogInode inode, List<CatalogInode.Run> skipped)
                throws FsException, IOException {
            visitor.inode(ino, inode);
            for (CatalogInode.Run run : parts(inode)) {
                for (long i = 0; i < run.count(); i++) {
                    if (!contains(skipped, run.first() + i)) {
                        readEntries(ino, run.first() + i);
                    }
                }
            }
        }

        private void readEntries(long ino, long part) throws FsException, IOException {
            CatalogRecord record = find(own, RecordKeys.of(ino, Kind.ENTRIES, part));
            if (record != null) {
                for (CatalogEntries.Entry entry :
                        CatalogEntries.decode(record.value()).entries()) {
                    if (entry.ino() != 0 && known.add(entry.ino())) {
                        removed.add(entry.ino());
                    }
                }
            }
        }
    }
}
