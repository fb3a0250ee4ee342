package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Records the files and directories whose last name ends with a state that prune thins out. The state moves to
 * {@code catalog/ended/}, and gets one more segment, which repeats their inodes. Its tree still says which names,
 * owners and rights they had. Only their contents stay. Not thread-safe.
 */
final class EndedNames {
    private static final long MEMORY_BYTES = 24 << 20;

    private final StoredStates states;
    private final SegmentReaders readers;

    private final BiPredicate<Long, CatalogInode> archived;
    private final StateInodes inodes;

    /** The inodes that later states of the history keep with exactly their contents. */
    private InodeSet exact = new InodeSet();
    /** The inodes that they keep with any copy. */
    private InodeSet later = new InodeSet();
    /** The inodes of the latest state that have not differed in any state so far. They are in neither set above yet. */
    private InodeSet unchanged = new InodeSet();

    /** The inodes that the state which was read last has, and no later one. */
    private InodeSet ended = new InodeSet();
    /** Whether any of these is a directory, or has a copy. */
    private boolean restorable;

    /** Receives the states that may be thinned out. */
    @FunctionalInterface
    interface Visitor {
        /** @param inodes the inodes that have to stay; null if the state can go altogether */
        void state(CatalogState state, @Nullable RecordSorter inodes) throws FsException, IOException;
    }

    EndedNames(StoredSegments segments, StoredStates states) {
        this(segments, states, (_, _) -> true);
    }

    /** @param archived whether a file has a copy of exactly its contents */
    EndedNames(StoredSegments segments, StoredStates states, BiPredicate<Long, CatalogInode> archived) {
        this.archived = archived;
        this.states = states;
        this.readers = new SegmentReaders(segments);
        this.inodes = new StateInodes(segments, readers, this::visit);
    }

    /** Reads the segments of thinned states ahead, for {@link #forEachInode}. */
    OrderedRequests<CatalogState, List<Segment>> ahead(List<CatalogState> thinned) {
        return states.segmentsAhead(thinned, readers);
    }

    /** Visits the inodes that a thinned state keeps. */
    void forEachInode(CatalogState thinned, List<Segment> own, Catalog.StateInodeVisitor visitor)
            throws FsException, IOException {
        forEachInode(thinned, readers.merged(own.subList(0, 1), 0), visitor);
    }

    static void forEachInode(CatalogState state, RecordCursor inodes, Catalog.StateInodeVisitor visitor)
            throws FsException, IOException {
        RecordCursor.forEach(inodes, record -> visitor.inode(state, record.ino(), CatalogInode.decode(record.value())));
    }

    /**
     * Finds what has ended with each of some states, from the latest backwards. A damaged state ends the search.
     *
     * @param all the whole and the thinned states that have not expired
     * @param begins the numbers of the states with which histories begin
     */
    void find(NavigableSet<CatalogState> all, NavigableSet<CatalogState> due, List<Integer> begins, Visitor visitor)
            throws IOException {
        if (due.isEmpty()) {
            return;
        }
        CatalogState last = all.tailSet(due.last(), false).stream()
                .filter(state -> !state.thinned())
                .findFirst()
                .orElseThrow();
        CatalogState next = null;
        List<CatalogState> newestFirst =
                List.copyOf(all.subSet(due.first(), true, last, true).descendingSet());
        try (OrderedRequests<CatalogState, List<Segment>> read = ahead(newestFirst)) {
            for (int i = 0; i < newestFirst.size(); i++) {
                CatalogState state = newestFirst.get(i);
                List<Segment> own = read.get(i);
                if (state.thinned()) {
                    forEachInode(state, own, (_, ino, inode) -> visit(ino, inode));
                    continue;
                }
                ended = new InodeSet();
                restorable = false;
                if (next != null && Retention.isOneHistory(state, next, begins)) {
                    inodes.readEarlier(state, own);
                } else {
                    beginHistory(state, own, due.contains(state));
                }
                if (due.contains(state)) {
                    report(state, own, visitor);
                }
                next = state;
            }
        } catch (ObjectException | FsException e) {
            // Prune reports the damage when it reads the states that stay.
        }
    }

    /**
     * Begins with the latest state of a history. It reads only the directories, since most inodes are the same in all
     * states. A state that is due is read whole, because all its inodes end with it.
     */
    private void beginHistory(CatalogState latest, List<Segment> own, boolean isDue) throws FsException, IOException {
        later = new InodeSet();
        exact = new InodeSet();
        unchanged = new InodeSet();
        if (isDue) {
            inodes.readAll(latest, own, null);
        } else {
            unchanged = inodes.skip(latest, own);
        }
    }

    private void visit(long ino, CatalogInode inode) throws FsException, IOException {
        if (unchanged.contains(ino)) {
            unchanged.remove(ino);
            CatalogInode kept = inodes.inLater(ino);
            if (kept != null) {
                boolean _ = addForm(ino, kept);
            }
        }
        if (addForm(ino, inode)) {
            ended.add(ino);
            restorable |= later.contains(ino);
        }
    }

    /**
     * Returns whether no later state keeps what this form of an inode has. A file that has changed since its last copy
     * stays in two forms: the last one, and the last that was archived. Both name that copy, and users get only the
     * second.
     */
    private boolean addForm(long ino, CatalogInode inode) throws IOException {
        boolean directory = Modes.isDirectory(inode.item().mode());
        if (exact.contains(ino)) {
            return false;
        }
        if (directory || inode.xattrs().stream().anyMatch(EndedNames::isRecord)) {
            boolean first = later.add(ino);
            return ((directory || inode.item().size() == 0 || archived.test(ino, inode)) && exact.add(ino)) || first;
        }
        return !later.contains(ino);
    }

    private static boolean isRecord(CatalogInode.Xattr xattr) {
        return (NameText.decode(xattr.name()) + ".").startsWith(ArchiveStore.RECORD + ".");
    }

    private void report(CatalogState state, List<Segment> own, Visitor visitor) throws FsException, IOException {
        if (!restorable) {
            visitor.state(state, null);
            return;
        }
        CatalogLookup lookup = new CatalogLookup(own, readers);
        try (RecordSorter records = new RecordSorter(MEMORY_BYTES)) {
            InodeSet seen = new InodeSet();
            for (long first = ended.next(0); first != 0; first = ended.next(0)) {
                for (long ino = first; ino != 0; ino = ended.next(ino)) {
                    ended.remove(ino);
                    CatalogRecord record = seen.add(ino) ? lookup.record(ino, CatalogRecord.Kind.INODE, 0) : null;
                    if (record != null) {
                        records.add(record);
                        // A directory stays whole, with the files that were moved out of it.
                        lookup.entries(ino, entry -> {
                            ended.add(entry.ino());
                            return true;
                        });
                    }
                }
            }
            visitor.state(state, records);
        }
    }
}
