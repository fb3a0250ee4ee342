package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.Directories.Directory;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;

/**
 * Finds the files below a directory that was moved to where other rules apply, because no index shows these files. Each
 * directory above a file whose marks depend on its rule stores its {@link PathState} in a mark. If that value is out of
 * date, the directory is marked as moved until its entries have been reviewed. So a move between paths with the same
 * rules costs nothing. Not thread-safe.
 */
final class MovedDirectories {
    private static final String STATE = Marks.PLAIN + "rules";
    private static final Marked FIRST = Marked.first(IndexMark.Kind.MOVED, 0);

    private final RuleBook book;
    private final VolumeIndexes indexes;
    private long moves;
    private long movesAtStart;
    private Marked next = FIRST;

    /** The directory that is being listed. */
    private @Nullable Marked listed;

    private long offset;

    MovedDirectories(RuleBook book) {
        this.book = book;
        this.indexes = book.indexes();
    }

    /**
     * Returns the changes of marks that the directories of a batch need.
     *
     * @param dependent the files of the batch whose marks depend on their rules
     */
    List<AttributeChange> changes(RuleBook.Batch batch, List<FileFacts> dependent, long now) {
        String rules = batch.rules().id() + " ";
        Map<Long, Directory> directories = new LinkedHashMap<>();
        for (FileFacts file : dependent) {
            for (FileFacts.Link link : file.links()) {
                Directory above = batch.directories().get(link.directory());
                while (above != null && directories.putIfAbsent(above.facts().ino(), above) == null) {
                    above = batch.directories()
                            .get(above.facts().links().getFirst().directory());
                }
            }
        }
        for (RuledFile inode : batch.inodes()) {
            Directory changed = batch.directories().get(inode.ino());
            if (changed != null && noted(changed).startsWith(rules)) {
                directories.put(inode.ino(), changed);
            }
        }
        List<AttributeChange> changes = new ArrayList<>();
        directories.forEach((ino, directory) -> {
            String state = rules + directory.state().digest();
            if (!noted(directory).equals(state)) {
                // Mark the directory as moved only if the rules are unchanged, because after new rules all marked files
                // are reviewed anyway.
                if (noted(directory).startsWith(rules)) {
                    changes.add(AttributeChange.add(
                            ino, new IndexMark(IndexMark.Kind.MOVED, now, ++moves & IndexMark.MAX_NUMBER)));
                }
                changes.add(new AttributeChange(ino, STATE, state));
            }
        });
        return changes;
    }

    /** Returns whether the entries of any moved directory await their review, given the unreviewed changes. */
    boolean isPending(RuleBook.Batch unreviewed) throws FsException {
        return !changes(unreviewed, List.of(), 0).isEmpty()
                || unreviewed.inodes().stream()
                        .anyMatch(inode ->
                                !inode.facts().marks(IndexMark.Kind.MOVED).isEmpty())
                || !indexes.marked(FIRST, 1).isEmpty();
    }

    private static String noted(Directory directory) {
        return Objects.requireNonNullElse(directory.facts().attribute(STATE), "");
    }

    /**
     * Returns the next entries of moved directories; empty if there are no more. The caller must review them before the
     * next call.
     */
    List<Long> next() throws FsException {
        for (Marked directory = listed == null ? begin() : listed; directory != null; directory = begin()) {
            List<FileCalls.Entry> entries = entries(directory.ino());
            if (!entries.isEmpty()) {
                offset = entries.getLast().nextOffset();
                return entries.stream().map(FileCalls.Entry::ino).toList();
            }
            indexes.change(List.of(AttributeChange.remove(directory.ino(), directory.mark())), book::reportFailure);
        }
        return List.of();
    }

    private List<FileCalls.Entry> entries(long directory) throws FsException {
        try {
            return indexes.entries(directory, offset);
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                book.reportFailure(directory, e);
            }
            return List.of();
        }
    }

    /** Starts listing the next directory that still has its moved mark, and returns it; null if there is none. */
    private @Nullable Marked begin() throws FsException {
        listed = null;
        offset = 0;
        while (listed == null) {
            List<Marked> found = indexes.marked(next, 1);
            if (found.isEmpty()) {
                next = FIRST;
                if (moves == movesAtStart) {
                    return null;
                }
                movesAtStart = moves;
                indexes.refresh();
                continue;
            }
            Marked entry = found.getFirst();
            next = entry.next();
            for (FileFacts directory : indexes.facts(List.of(entry.ino()), false, book::reportFailure)) {
                listed = directory.marks(IndexMark.Kind.MOVED).contains(entry.mark()) ? entry : null;
            }
        }
        return listed;
    }
}
