package org.scoutfs.archive.volume;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * The {@linkplain org.scoutfs.format.Marks marks} of a {@link Volume}, and the indexes and totals built from them.
 * Indexes and totals may be ten seconds behind the last commit, so an entry is only a candidate until the
 * {@link FileFacts} confirm it. Thread-safe.
 */
public interface VolumeIndexes {
    /** An entry of an index: an inode and the mark that it has. */
    record Marked(IndexMark mark, long ino) {
        /**
         * Returns the position before all entries of this kind of mark whose first sort key, {@link IndexMark#high}, is
         * at least {@code high}.
         */
        public static Marked first(IndexMark.Kind kind, long high) {
            return new Marked(new IndexMark(kind, high, 0), 0);
        }

        /**
         * Returns the position directly after this entry. It cannot overflow, because no inode has the highest number.
         */
        public Marked next() {
            return new Marked(mark, ino + 1);
        }
    }

    /** Receives the inodes that are damaged, or for which the volume refuses a change. */
    @FunctionalInterface
    interface Failed {
        /** Throws the failure, for callers that give up at the first one. */
        Failed THROW = (_, why) -> {
            throw why;
        };

        void at(long ino, FsException why) throws FsException;
    }

    /**
     * Lists inodes like {@link Volume#changed}, but all inodes, by their last change of any kind. Setting a mark is a
     * change too.
     */
    List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException;

    /**
     * Returns the metadata and the archive's attributes of these inodes, in the order of the list. Inodes without a
     * name are left out.
     */
    List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException;

    /** Returns all directories above some inodes, up to the root. An inode without a name has none. */
    default Set<Long> directoriesAbove(Collection<Long> inos) throws FsException {
        Set<Long> above = new HashSet<>();
        for (List<Long> level = List.copyOf(inos); !level.isEmpty(); ) {
            List<Long> next = new ArrayList<>();
            for (FileFacts file : facts(level, true, Failed.THROW)) {
                file.links().stream()
                        .map(FileFacts.Link::directory)
                        .filter(above::add)
                        .forEach(next::add);
            }
            level = next;
        }
        return above;
    }

    /** Applies changes of attributes in order, without making them durable. Inodes without a name are skipped. */
    void change(List<AttributeChange> changes, Failed failed) throws FsException;

    List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException;

    /**
     * Returns up to {@code limit} inodes that have the same kind of mark as {@code first}, in the order of their index,
     * starting at {@code first}.
     */
    default List<Marked> marked(Marked first, int limit) throws FsException {
        return markedUpTo(first, -1L, limit);
    }

    /**
     * Like {@link #marked}, but only returns marks whose high number is below {@code high}, which must be above that of
     * {@code first}.
     */
    default List<Marked> markedBelow(Marked first, long high, int limit) throws FsException {
        return markedUpTo(first, Marked.first(first.mark.kind(), high).mark.minor() - 1, limit);
    }

    private List<Marked> markedUpTo(Marked first, long lastMinor, int limit) throws FsException {
        IndexMark.Kind kind = first.mark.kind();
        return index(
                        new XattrIndexEntry(kind.major(), first.mark.minor(), first.ino),
                        new XattrIndexEntry(kind.major(), lastMinor, -1L),
                        limit)
                .stream()
                .map(entry -> new Marked(IndexMark.of(kind, entry.minor()), entry.ino()))
                .toList();
    }

    /**
     * Returns up to {@code limit} of the totals that the volume sums up from attributes. Each is named by three
     * numbers; the list begins at or after the name (a, b, c).
     */
    List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException;

    /** Commits, and brings the indexes and totals up to date. */
    void refresh() throws FsException;

    /** Returns the next entries of a directory from an offset on; none at its end. The first call passes offset 0. */
    List<FileCalls.Entry> entries(long directory, long offset) throws FsException;
}
