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
 * Visits the inodes that exist in many states, from the latest state backwards. It reads only the first state
 * completely, and then the differences.
 *
 * <p>Two states differ only in the keys of the segments that they do not share. If an inode exists in a later state and
 * has a record in an earlier one, it exists there too, because a removed inode never comes back. Every other inode of
 * the earlier state is in or below an entry that differs. So the result is exact. If states of different histories were
 * mistaken for one history, extra inodes would be visited, but none missed. Not thread-safe.
 */
final class StateInodes {
    private final StoredSegments segments;
    private final SegmentReaders readers;
    private final Catalog.InodeVisitor visitor;

    /** The inodes that exist in the states read so far, within the history that is being read. */
    private InodeSet known = new InodeSet();

    /** The segments and the seq of the state that was read last. */
    private List<Segment> later = List.of();

    private long laterSeq;

    StateInodes(StoredSegments segments, Catalog.InodeVisitor visitor) {
        this.segments = segments;
        this.readers = new SegmentReaders(segments);
        this.visitor = visitor;
    }

    /**
     * Reads a state completely, and visits all its inodes.
     *
     * @param existing receives the numbers of these inodes, unless it is null
     */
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

    /**
     * Visits the inodes in which a state differs from the later state that was read last. Reads the whole state if it
     * is the first, or if the two are unrelated.
     */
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

    /**
     * Returns the part numbers of the catalog records that hold a directory's entries, as ranges; none if the inode is
     * not a directory.
     */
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

    /** Finds the inodes that an earlier state has and the later state lacks, or has in another form. */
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
                // For a directory, also read the records of entries that the later state lacks: a record that has lost
                // all its entries need not be in any segment.
                readInode(ino, inode, parts(inode).isEmpty() ? List.of() : parts(inode(later, ino)));
            } else if (contains(parts(inode), key.part())) {
                readEntries(ino, key.part());
            }
        }

        void readRemoved() throws FsException, IOException {
            // Read in passes of ascending inode numbers, which is the order of the records in the segments.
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
