package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Visits each inode that any of many states keeps, in each form that it has had, with the latest state that has that
 * form. Some are visited more than once. A state that one store lacks, or cannot read, is read from another. Not
 * thread-safe.
 */
public final class StateWalk {
    /** The number of states whose objects are requested together. */
    private static final int AHEAD = 4096;

    private final List<Copy> copies;
    private final Visitor visitor;

    /** Receives what a walk finds. */
    public interface Visitor {
        /** @param later the next state, if that has the inode too, in another form; else null */
        void inode(CatalogState state, long ino, CatalogInode inode, @Nullable CatalogLookup later)
                throws FsException, IOException;

        /** Is called after the inodes of a state. The lookup shares its cache with the walk. */
        default void read(CatalogState state, CatalogLookup lookup) throws FsException, IOException {}

        /** Is called for a state that is sound in a store, if the state that was read before it is sound there. */
        default void compared(CatalogState state, Catalog catalog) {}

        /** Is called for a state that no store can read. Some of its inodes may have been visited. */
        default void failed(CatalogState state, ObjectException why) throws IOException {}
    }

    /** @param catalogs the copies of the catalog, the cheapest to read first */
    public StateWalk(List<Catalog> catalogs, Visitor visitor) {
        this.copies = new ArrayList<>(catalogs.stream().map(Copy::new).toList());
        this.visitor = visitor;
    }

    /** Reads states from the latest backwards. Those that prune removes meanwhile are left out. */
    public void run(NavigableSet<CatalogState> states) throws FsException, IOException {
        List<CatalogState> all = List.copyOf(states.descendingSet());
        for (int next = 0; next < all.size(); ) {
            Copy first = copies.getFirst();
            List<CatalogState> some = all.subList(next, Math.min(all.size(), next + AHEAD));
            try (OrderedRequests<CatalogState, List<Segment>> ahead =
                    first.catalog.storedStates().segmentsAhead(some, first.readers)) {
                for (int i = 0; i < some.size() && copies.getFirst().equals(first); i++, next++) {
                    try {
                        first.read(some.get(i), ahead.get(i));
                    } catch (ObjectException e) {
                        readElsewhere(some.get(i), e);
                    }
                }
            }
        }
    }

    /** The walk stays with the store that has the state, since each change of store costs a whole state. */
    private void readElsewhere(CatalogState state, ObjectException first) throws FsException, IOException {
        ObjectException why = copies.getFirst().catalog.has(state) ? first : null;
        for (Copy other : List.copyOf(copies.subList(1, copies.size()))) {
            try {
                other.inodes = null;
                other.read(state, other.catalog.storedStates().segments(state));
                copies.remove(other);
                copies.addFirst(other);
                return;
            } catch (ObjectException e) {
                why = why == null && other.catalog.has(state) ? e : why;
            }
        }
        copies.getFirst().inodes = null;
        if (why != null) {
            visitor.failed(state, why);
        }
    }

    private final class Copy {
        final Catalog catalog;
        final SegmentReaders readers;

        /** Null if the next state has to be read completely. */
        @Nullable
        StateInodes inodes;

        /** Is set after a failure. Many states may share a damaged segment, and each would be read up to it. */
        @Nullable
        CatalogCheck check;

        private @Nullable CatalogState reading;

        Copy(Catalog catalog) {
            this.catalog = catalog;
            this.readers = catalog.readers();
        }

        void read(CatalogState state, List<Segment> segments) throws FsException, IOException {
            ObjectException known = check == null ? null : check.failure(state);
            if (known != null) {
                throw known;
            }
            reading = state;
            try {
                if (state.thinned()) {
                    RecordCursor.forEach(
                            readers.merged(segments.subList(0, 1), 0),
                            record -> visitor.inode(state, record.ino(), CatalogInode.decode(record.value()), null));
                } else {
                    inodes = inodes == null ? new StateInodes(catalog.storedSegments(), readers, this::visit) : inodes;
                    if (inodes.readEarlier(state, segments)) {
                        visitor.compared(state, catalog);
                    }
                }
                visitor.read(state, new CatalogLookup(segments, readers, state.thinned()));
            } catch (ObjectException | CorruptionException e) {
                check = check == null ? new CatalogCheck(catalog) : check;
                throw e instanceof ObjectException object ? object : new DamagedObjectException(Reason.of(e));
            }
        }

        private void visit(long ino, CatalogInode inode, List<Segment> later) throws FsException, IOException {
            visitor.inode(
                    Objects.requireNonNull(reading),
                    ino,
                    inode,
                    later.isEmpty() ? null : new CatalogLookup(later, readers));
        }
    }
}
