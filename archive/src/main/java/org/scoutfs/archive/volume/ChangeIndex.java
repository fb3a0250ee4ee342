package org.scoutfs.archive.volume;

import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Reads the volume's index of changed contents in order, the least recently changed file first. Not thread-safe. */
public final class ChangeIndex {
    /** The position before the first entry of the index. */
    public static final SeqEntry START = new SeqEntry(0, 0);

    private static final int BATCH = 1024;

    private final Volume volume;
    private final int batch;
    private SeqEntry next;

    /**
     * Creates a reader that returns up to {@code batch} entries at a time.
     *
     * @param first the position at which to begin; an entry at exactly this position is included
     */
    public ChangeIndex(Volume volume, SeqEntry first, int batch) {
        this.volume = volume;
        this.next = first;
        this.batch = batch;
    }

    public ChangeIndex(Volume volume, SeqEntry first) {
        this(volume, first, BATCH);
    }

    /** Returns the next entries; none at the current end of the index. Later calls then return later changes. */
    public List<SeqEntry> next() throws FsException {
        List<SeqEntry> entries = volume.changed(next, batch);
        if (!entries.isEmpty()) {
            next = after(entries.getLast().seq(), entries.getLast().ino());
        }
        return entries;
    }

    /** Moves the reader back, so that it returns the entries from {@code first} on again. */
    public void rewind(SeqEntry first) {
        next = first;
    }

    /** Returns the inode numbers of the next entries: see {@link #next}. */
    public List<Long> nextInos() throws FsException {
        return next().stream().map(SeqEntry::ino).toList();
    }

    /** Returns the position in the index directly after an entry. */
    public static SeqEntry after(long seq, long ino) {
        return ino == -1L ? new SeqEntry(seq + 1, 0) : new SeqEntry(seq, ino + 1);
    }
}
