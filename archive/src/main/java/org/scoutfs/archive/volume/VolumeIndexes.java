package org.scoutfs.archive.volume;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.ioctl.FileCalls;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * What a volume of format version 2 offers beyond {@link Volume}: {@linkplain org.scoutfs.format.Marks marks}, and the
 * indexes and totals that they are in. These have what was committed up to ten seconds ago, so an entry is a candidate
 * until the {@link FileFacts} confirm it. All threads.
 */
public interface VolumeIndexes {
    /** An inode in an index. */
    record Marked(IndexMark mark, long ino) {
        /** Before all entries whose first number is at least this one. */
        public static Marked first(IndexMark.Kind kind, long high) {
            return new Marked(new IndexMark(kind, high, 0), 0);
        }

        /** The place that follows. No inode has the last number. */
        public Marked next() {
            return new Marked(mark, ino + 1);
        }
    }

    /** Gets the inodes that are damaged, or for which the volume refuses a change. */
    @FunctionalInterface
    interface Failed {
        /** For callers that give up at the first one. */
        Failed THROW = (_, why) -> {
            throw why;
        };

        void at(long ino, FsException why) throws FsException;
    }

    /** As {@link Volume#changed}, of all inodes by their last change of any kind. A new mark is one, too. */
    List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException;

    /** In the order of the list. Inodes without a name are left out. */
    List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException;

    /** Returns the marks of the root directory whose names begin in some way. They are never out of date. */
    default Map<String, String> rootMarks(String prefix) throws FsException {
        Map<String, String> marks = new TreeMap<>();
        facts(List.of(Volume.ROOT), false, Failed.THROW).forEach(root -> marks.putAll(root.attributes()));
        marks.keySet().removeIf(name -> !name.startsWith(prefix));
        return marks;
    }

    /** Makes changes in their order; not durable by itself. Inodes without a name are left out. */
    void change(List<AttributeChange> changes, Failed failed) throws FsException;

    List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException;

    /** Entries of one index, from a place on. */
    default List<Marked> marked(Marked first, int limit) throws FsException {
        IndexMark.Kind kind = first.mark.kind();
        return index(
                        new XattrIndexEntry(kind.major(), first.mark.minor(), first.ino),
                        new XattrIndexEntry(kind.major(), -1L, -1L),
                        limit)
                .stream()
                .map(entry -> new Marked(IndexMark.of(kind, entry.minor()), entry.ino()))
                .toList();
    }

    /** Totals whose name is at or after (a, b, c). */
    List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException;

    /**
     * Commits; indexes and totals then have that. An older mount whose debug files are out of reach shows it ten
     * seconds later.
     */
    void refresh() throws FsException;

    /** The next entries of a directory from an offset on, 0 at first; none at its end. */
    List<FileCalls.Entry> entries(long directory, long offset) throws FsException;
}
