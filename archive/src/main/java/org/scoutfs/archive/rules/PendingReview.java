package org.scoutfs.archive.rules;

import java.util.List;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Looks ahead at the work of the {@link Reviewer}, for a status. It changes no mark. */
public final class PendingReview {
    /** More changes than this are not examined, and may contain anything. */
    private static final int MAX_CHANGES = 4096;

    private PendingReview() {}

    /**
     * Returns whether the review may still find files that a rule has excluded from a store, and that now need a copy
     * there. That happens after new rules, and when files or directories are moved or changed.
     */
    public static boolean mayMakeDue(Volume volume, RuleBook book, long store) throws FsException {
        IndexMark excluded = Exclusion.mark(store, false);
        ReviewPosition position = ReviewPosition.read(volume);
        if (book.rules().id().equals(position.rules()) && !hasOtherRules(book, position, store)) {
            return false;
        }
        // The index may lack the marks that another host has just set.
        book.indexes().refresh();
        return book.indexes().marked(new Marked(excluded, 0), 1).stream()
                .anyMatch(entry -> entry.mark().equals(excluded));
    }

    /** Returns whether the changes that await the review may have given excluded files another rule. */
    private static boolean hasOtherRules(RuleBook book, ReviewPosition position, long store) throws FsException {
        List<SeqEntry> changed = book.indexes().changedInodes(position.next(), MAX_CHANGES);
        if (changed.size() == MAX_CHANGES) {
            return true;
        }
        RuleBook.Batch batch = book.find(changed.stream().map(SeqEntry::ino).toList());
        return batch.inodes().stream()
                        .anyMatch(file -> file.rule().includes(store)
                                && file.facts().marks(IndexMark.Kind.EXCLUDED).contains(Exclusion.mark(store, false)))
                || new MovedDirectories(book).isPending(batch);
    }
}
