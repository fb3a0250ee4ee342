package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Reviews (brings up to date) the marks of changed inodes, of all marked files after new rules, of the files below
 * moved directories, and of files whose pins expire. A review can be repeated, so a crash at any moment loses nothing.
 * The agent that releases uses it, and creates a new one after a failure. Not thread-safe.
 */
public final class Reviewer {
    private static final int BATCH = 1024;

    /**
     * The time between two saves of the position. It is long, because each save locks the root directory for all hosts.
     */
    private static final long SAVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Volume volume;
    private final RuleBook book;
    private final VolumeIndexes indexes;
    private final StoreSet stores;
    private final HostClock clock;
    private final Pins pins;
    private final MovedDirectories moved;

    private SeqEntry next;
    private String markedBy;
    private long currentSeconds;
    private boolean unsaved;
    private long savedNanos;

    /**
     * The id of the new rules to which the marks of all marked files are being updated. {@code sweep} is the next index
     * entry to update.
     */
    private String sweptBy = ReviewPosition.NO_RULES;

    private @Nullable Marked sweep;
    private Marked nextPin = Marked.first(IndexMark.Kind.PIN, 0);

    private boolean hasMarked;
    private long due;

    public Reviewer(Volume volume, RuleBook book, StoreSet stores, AgentLog log) throws FsException {
        this.volume = volume;
        this.book = book;
        this.indexes = book.indexes();
        this.stores = stores;
        this.clock = stores.clock();
        this.pins = new Pins(volume, book, log);
        this.moved = new MovedDirectories(book);
        ReviewPosition saved = ReviewPosition.read(volume);
        this.next = saved.next();
        this.markedBy = saved.rules();
        this.currentSeconds = saved.currentSeconds();
        this.savedNanos = clock.nanoTime();
        pins.putIntoCatalog();
    }

    /**
     * Reviews one batch each of marked files, changed inodes, expired pins and entries of moved directories.
     *
     * @return whether there may be more to review
     */
    public boolean step() throws FsException {
        boolean more = sweep();
        more |= followChanges();
        more |= endPins();
        List<Long> entries = moved.next();
        review(entries);
        if (clock.nanoTime() - savedNanos >= SAVE_NANOS) {
            save();
        }
        return more || !entries.isEmpty();
    }

    /**
     * Makes the new marks visible in the indexes and saves the position, so that a status can show the
     * {@link ContentSums} once all files are counted.
     */
    private void showSums() throws FsException {
        publish();
        unsaved = true;
        save();
    }

    private static List<Long> files(List<SeqEntry> entries) {
        return entries.stream()
                .map(SeqEntry::ino)
                .filter(ino -> ino != Volume.ROOT)
                .toList();
    }

    /** Writes the position, if it has moved past any inode other than the root directory. */
    public void save() throws FsException {
        if (unsaved) {
            new ReviewPosition(next, markedBy, currentSeconds).write(volume, indexes);
            unsaved = false;
            savedNanos = clock.nanoTime();
        }
    }

    /** Makes the marks that were set so far visible in the indexes. */
    public void publish() throws FsException {
        if (hasMarked) {
            indexes.refresh();
            hasMarked = false;
        }
    }

    /**
     * Returns the number of files found so far that now need a copy in a store from which their former rule excluded
     * them.
     */
    public long dueFiles() {
        return due;
    }

    private boolean sweep() throws FsException {
        Rules rules = book.rules();
        book.reportMissingStores(rules, stores.wanted(volume));
        if (rules.id().equals(markedBy)) {
            return false;
        }
        if (!rules.id().equals(sweptBy) || sweep == null) {
            unsaved |= !markedBy.equals(ReviewPosition.NO_RULES);
            markedBy = ReviewPosition.NO_RULES;
            save();
            indexes.refresh();
            sweptBy = rules.id();
            sweep = Marked.first(IndexMark.Kind.EXCLUDED, 0);
        }
        List<Marked> batch = indexes.marked(sweep, BATCH);
        review(batch.stream().map(Marked::ino).distinct().toList());
        if (!batch.isEmpty()) {
            sweep = batch.getLast().next();
        } else if (sweep.mark().kind() == IndexMark.Kind.EXCLUDED) {
            sweep = Marked.first(IndexMark.Kind.ONLINE, 0);
        } else {
            sweep = null;
            markedBy = sweptBy;
            unsaved = true;
        }
        return true;
    }

    private boolean followChanges() throws FsException {
        long now = clock.wallTime().seconds();
        List<SeqEntry> batch = indexes.changedInodes(next, BATCH);
        if (batch.isEmpty()) {
            boolean first = currentSeconds == 0;
            currentSeconds = now;
            if (first) {
                showSums();
            }
            return false;
        }
        List<Long> inos = files(batch);
        review(inos);
        next = ChangeIndex.after(batch.getLast().seq(), batch.getLast().ino());
        unsaved |= !inos.isEmpty();
        return true;
    }

    private boolean endPins() throws FsException {
        long now = clock.wallTime().seconds();
        List<Marked> over = indexes.marked(nextPin, BATCH).stream()
                .filter(pin -> pin.mark().high() <= now)
                .toList();
        review(over.stream().map(Marked::ino).distinct().toList());
        boolean more = over.size() == BATCH;
        nextPin = more ? over.getLast().next() : Marked.first(IndexMark.Kind.PIN, 0);
        return more;
    }

    private void review(List<Long> inos) throws FsException {
        if (inos.isEmpty()) {
            return;
        }
        RuleBook.Batch batch = book.find(inos);
        long now = clock.wallTime().seconds();
        List<FileFacts> dependent = new ArrayList<>();
        List<AttributeChange> ofFiles = new ArrayList<>();
        for (RuledFile file : batch.inodes()) {
            if (file.facts().stat().isRegular()) {
                FileReview review = new FileReview(file, now);
                ofFiles.addAll(review.changes(stores.all(), currentSeconds));
                ofFiles.addAll(pins.changes(file.facts(), batch.rules().pins(), now));
                if (review.dependsOnRule()) {
                    dependent.add(file.facts());
                }
            }
        }
        List<AttributeChange> changes = new ArrayList<>(moved.changes(batch, dependent, now));
        changes.addAll(ofFiles);
        // The archiver sets marks, too.
        hasMarked |= !changes.isEmpty() || !dependent.isEmpty();
        due += changes.stream().filter(Reviewer::makesDue).count();
        indexes.change(changes, book::reportFailure);
    }

    private static boolean makesDue(AttributeChange change) {
        IndexMark mark = change.value() == null ? null : IndexMark.parse(change.name());
        return mark != null && mark.equals(Exclusion.mark(mark.low(), true));
    }
}
