package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;

/**
 * Visits the inodes that exist in many states, from the latest state backwards. It reads only the first state
 * completely, and then the differences.
 *
 * <p>Two states differ only in the records of the segments above the oldest ones that they share. These are compared in
 * one pass, so a merge, which changes no record, costs no lookups. If an inode exists in a later state and has a record
 * in an earlier one, it exists there too, because a removed inode never comes back. Every other inode of the earlier
 * state is in or below an entry that differs. So the result is exact. Not thread-safe.
 */
final class StateInodes {
    private final StoredSegments segments;
    private final SegmentReaders readers;
    private final Visitor visitor;

    /** The inodes that exist in the states read so far, within the history that is being read. */
    private InodeSet known = new InodeSet();

    /** The segments and the seq of the state that was read last. */
    private List<Segment> later = List.of();

    private @Nullable CatalogState laterState;

    /** Receives inodes. */
    @FunctionalInterface
    interface Visitor {
        /** @param later the segments of the next state if that has the inode too; else none */
        void inode(long ino, CatalogInode inode, List<Segment> later) throws FsException, IOException;
    }

    StateInodes(StoredSegments segments, SegmentReaders readers, Visitor visitor) {
        this.segments = segments;
        this.readers = readers;
        this.visitor = visitor;
    }

    /** Reads a state completely, and visits all its inodes. */
    private void readAll(CatalogState state, List<Segment> own) throws FsException, IOException {
        known = new InodeSet();
        segments.existing(own).forEach(record -> {
            if (record.kind() == Kind.INODE) {
                known.add(record.ino());

                visitor.inode(record.ino(), CatalogInode.decode(record.value()), List.of());
            }
        });
        later = own;
        laterState = state;
    }

    /**
     * Visits the inodes in which a state differs from the later state that was read last. Reads the whole state if it
     * is the first, or if the two are unrelated.
     *
     * @return whether they were compared, which reads each record of the segments that they do not share
     */
    boolean readEarlier(CatalogState state, List<Segment> own) throws FsException, IOException {
        CatalogState next = laterState;
        // A merge of all segments keeps the seq. A state that a restore has published again has the seq 0.
        if (next == null
                || !next.history().equals(state.history())
                || Long.compareUnsigned(state.seq(), next.seq()) > 0
                || (state.seq() != next.seq() || state.seq() == 0) && Collections.disjoint(own, later)) {
            readAll(state, own);
            return false;
        }
        int shared = 0;
        while (shared < Math.min(own.size(), later.size())
                && own.reversed().get(shared).equals(later.reversed().get(shared))) {
            shared++;
        }
        Difference difference = new Difference(own);
        difference.compare(
                readers.merged(own.subList(0, own.size() - shared), 0),
                readers.merged(later.subList(0, later.size() - shared), 0));
        difference.readRemoved();
        later = own;
        laterState = state;
        return true;
    }

    /** Finds the inodes that an earlier state has and the later state lacks, or has in another form. */
    private final class Difference {
        private final CatalogLookup lookup;

        /** Inodes that the later state no longer has, and that are still to be read. */
        private final InodeSet removed = new InodeSet();

        Difference(List<Segment> own) {
            this.lookup = new CatalogLookup(own, readers);
        }

        void compare(RecordCursor earlier, RecordCursor next) throws FsException, IOException {
            for (CatalogRecord a = earlier.get(), b = next.get();
                    a != null || b != null;
                    a = earlier.get(), b = next.get()) {
                int order = a == null ? 1 : b == null ? -1 : RecordKeys.compare(a, b);
                if (a == null || b == null || order != 0 || !Arrays.equals(a.value(), b.value())) {
                    read(Objects.requireNonNull(order <= 0 ? a : b), order <= 0);
                }
                if (order <= 0) {
                    earlier.next();
                }
                if (order >= 0) {
                    next.next();
                }
            }
        }

        private void read(CatalogRecord key, boolean isOwn) throws FsException, IOException {
            long ino = key.ino();
            if (!known.contains(ino) || removed.contains(ino)) {
                return;
            }
            CatalogInode inode =
                    isOwn && key.kind() == Kind.INODE ? CatalogInode.decode(key.value()) : lookup.inode(ino);
            if (inode == null) {
                return;
            }
            if (key.kind() == Kind.INODE) {
                // For a directory, also read the records of entries that the later state lacks: a record that has lost
                // all its entries need not be in any segment.
                visitor.inode(ino, inode, later);
                readEntries(
                        ino,
                        inode,
                        EntryParts.of(inode).isEmpty()
                                ? List.of()
                                : EntryParts.of(new CatalogLookup(later, readers).inode(ino)));
            } else if (EntryParts.contains(EntryParts.of(inode), key.part())) {
                readEntries(ino, key.part());
            }
        }

        void readRemoved() throws FsException, IOException {
            // Read in passes of ascending inode numbers, which is the order of the records in the segments.
            for (long first = removed.next(0); first != 0; first = removed.next(0)) {
                for (long ino = first; ino != 0; ino = ino == -1 ? 0 : removed.next(ino + 1)) {
                    removed.remove(ino);
                    CatalogInode inode = lookup.inode(ino);
                    if (inode != null) {
                        visitor.inode(ino, inode, List.of());
                        readEntries(ino, inode, List.of());
                    }
                }
            }
        }

        private void readEntries(long ino, CatalogInode inode, List<CatalogInode.Run> skipped)
                throws FsException, IOException {
            for (CatalogInode.Run run : EntryParts.of(inode)) {
                for (long i = 0; i < run.count(); i++) {
                    if (!EntryParts.contains(skipped, run.first() + i)) {
                        readEntries(ino, run.first() + i);
                    }
                }
            }
        }

        private void readEntries(long ino, long part) throws FsException, IOException {
            CatalogRecord record = lookup.record(ino, Kind.ENTRIES, part);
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
