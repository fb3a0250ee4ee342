package org.scoutfs.archive.volume;

import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Reads the volume's index of changed contents in order, the least recently changed file first. One thread. */
public final class ChangeIndex {
    /** Before all files. */
    public static final SeqEntry START = new SeqEntry(0, 0);

    private static final int BATCH = 1024;

    private final Volume volume;
    private final int batch;
    private SeqEntry next;

    /** @param first the first entry to give, if it is there */
    public ChangeIndex(Volume volume, SeqEntry first, int batch) {
        this.volume = volume;
        this.next = first;
        this.batch = batch;
    }

    public ChangeIndex(Volume volume, SeqEntry first) {
        this(volume, first, BATCH);
    }

    /** The next entries; none at the present end, after which later calls give later changes. */
    public List<SeqEntry> next() throws FsException {
        List<SeqEntry> entries = volume.changed(next, batch);
        if (!entries.isEmpty()) {
            next = after(entries.getLast().seq(), entries.getLast().ino());
        }
        return entries;
    }

    /** Gives entries again, from one on. */
    public void rewind(SeqEntry first) {
        next = first;
    }

    /** As {@link #next}, without their seqs. */
    public List<Long> nextInos() throws FsException {
        return next().stream().map(SeqEntry::ino).toList();
    }

    /** The place that follows an entry. */
    public static SeqEntry after(long seq, long ino) {
        return ino == -1L ? new SeqEntry(seq + 1, 0) : new SeqEntry(seq, ino + 1);
    }
}
