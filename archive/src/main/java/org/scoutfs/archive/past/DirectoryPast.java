package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Limits;

/**
 * Lists all entries that one directory had in a range of states, in the order of their positions. It checks no
 * permissions. Not thread-safe.
 *
 * <p>Within one history, a directory assigns each position only once, and in ascending order. So the states that have
 * an entry follow each other without a gap, and a binary search finds the first and the last of them.
 */
final class DirectoryPast {
    /** The maximum number of cached readers. Each keeps one run of entries in memory. */
    private static final int MAX_READERS = 64;

    private final StateRow states;
    private final long ino;
    private final int last;
    private final Map<Integer, Reader> readers = new HashMap<>();

    /** The index of a state that is not after the first one with the next entry. */
    private int current;

    private long position;

    /** A cursor, and the entry that it returned last. The entry is null at the end of the directory. */
    private record Reader(
            CatalogLookup.Cursor cursor, @Nullable Entry entry) {}

    /** @param position the directory position of the first entry to return */
    DirectoryPast(StateRow states, long ino, int first, int last, long position) throws FsException, IOException {
        this.states = states;
        this.ino = ino;
        this.last = last;
        this.position = Math.max(position, Limits.FIRST_DIRENT_POS);
        this.current = first;
    }

    /**
     * Returns the index of the first state, from {@link #current} on, in which the directory had already assigned a
     * position.
     */
    private int firstWithPosition(long pos) throws FsException, IOException {
        return StateRow.firstWhere(current, last, index -> nextPosition(states, index, ino) > pos);
    }

    /**
     * Returns the position that a directory would have assigned to its next entry in a state; 0 if the directory did
     * not exist yet.
     */
    static long nextPosition(StateRow states, int index, long ino) throws FsException, IOException {
        CatalogInode inode = states.lookup(index).inode(ino);
        return inode == null ? 0 : inode.item().nextReaddirPos();
    }

    /** Returns the next entry, or null after the last one. */
    @Nullable
    Entry next() throws FsException, IOException {
        while (current <= last) {
            // Most entries are still there in the last state, and then no other one has to be read.
            Entry entry = atOrAfter(last, position);
            if (entry == null || entry.pos() != position) {
                current = firstWithPosition(position);
                entry = current > last ? null : atOrAfter(current, position);
            }
            if (entry != null) {
                position = entry.pos() + 1;
                return entry;
            }
            if (current <= last) {
                position = Math.max(position, nextPosition(states, current++, ino));
            }
        }
        return null;
    }

    /** Returns the first state of the range that has the entry which {@link #next} has just returned. */
    int firstState(Entry entry) throws FsException, IOException {
        current = firstWithPosition(entry.pos());
        return current;
    }

    /** Returns the last state of the range that has the entry which {@link #next} has just returned. */
    int lastState(Entry entry) throws FsException, IOException {
        int gone = StateRow.firstWhere(current + 1, last, index -> {
            Entry there = atOrAfter(index, entry.pos());
            return there == null || there.pos() != entry.pos() || there.ino() != entry.ino();
        });
        return gone - 1;
    }

    /** Frees memory while the caller reads other directories. */
    void dropReaders() {
        readers.clear();
    }

    /**
     * Returns the first entry at or after a position in the state with this index, or null if there is none.
     *
     * @param from the position; never less than in the previous call for that state
     */
    private @Nullable Entry atOrAfter(int index, long from) throws FsException, IOException {
        Reader reader = readers.get(index);
        if (reader == null || reader.entry != null && from - reader.entry.pos() > CatalogEntries.POSITIONS) {
            CatalogLookup.Cursor cursor = states.lookup(index).cursor(ino, from);
            reader = new Reader(cursor, cursor.next());
        }
        while (reader.entry != null && reader.entry.pos() < from) {
            reader = new Reader(reader.cursor, reader.cursor.next());
        }
        if (readers.size() == MAX_READERS) {
            readers.clear();
        }
        readers.put(index, reader);
        return reader.entry;
    }
}
