package org.scoutfs.archive.store;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.PastedText;

/**
 * How far archiving has followed the volume's index of changes. Each file up to this entry is archived, has changed
 * since, is gone, is listed for a retry, or is in the skipped range.
 *
 * @param seq the seq of the entry, unsigned
 * @param ino the inode number of the entry, unsigned
 * @param again the inodes to retry: they wait, are being copied, or could not be archived
 * @param skipped the range of changes with further files to retry, for which {@code again} had no room; or null
 * @param lead the later changes that are archived too, while older ones are still being worked on; or null
 */
public record StorePosition(
        long seq,
        long ino,
        SortedSet<Long> again,
        @Nullable Skipped skipped,
        @Nullable Lead lead) {
    /** The position before the first change. */
    public static final StorePosition START = new StorePosition(0, 0, new TreeSet<>());

    private static final String SKIPPED = "skipped";
    private static final String LEAD = "lead";

    /** A range of seqs, both ends included, and the number of files in it that are not archived yet. */
    public record Skipped(long firstSeq, long lastSeq, long files) {}

    /**
     * How far new changes were followed, ahead of the old ones.
     *
     * @param oldSeq the last seq of the old changes
     * @param diskSeq the files on the data device are done among the old changes before this seq
     * @param seq with {@code ino}, the last entry of the new changes that is done
     */
    public record Lead(long oldSeq, long diskSeq, long seq, long ino) {}

    public StorePosition {
        again = new TreeSet<>(again);
    }

    public StorePosition(long seq, long ino, SortedSet<Long> again) {
        this(seq, ino, again, null);
    }

    public StorePosition(long seq, long ino, SortedSet<Long> again, @Nullable Skipped skipped) {
        this(seq, ino, again, skipped, null);
    }

    /** Returns this position with other files to retry. */
    public StorePosition with(SortedSet<Long> otherAgain, @Nullable Skipped otherSkipped) {
        return new StorePosition(seq, ino, otherAgain, otherSkipped, lead);
    }

    /** Returns how many files before this position are not archived. */
    public long unarchivedFiles() {
        return again.size() + (skipped == null ? 0 : skipped.files);
    }

    public boolean isBefore(StorePosition other) {
        return seq == other.seq ? Long.compareUnsigned(ino, other.ino) < 0 : Long.compareUnsigned(seq, other.seq) < 0;
    }

    /**
     * Parses a saved position. Returns {@link #START} if the text is damaged: all files are then checked again, but
     * none is copied twice.
     */
    public static StorePosition parse(String text) {
        List<String> lines = text.lines()
                .map(PastedText::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        try {
            String[] words = lines.getFirst().split(" ", -1);
            SortedSet<Long> again = new TreeSet<>();
            for (String line : lines.subList(1, lines.size())) {
                again.add(Long.parseUnsignedLong(line));
            }
            Skipped skipped = words.length > 2 && words[2].equals(SKIPPED)
                    ? new Skipped(Long.parseLong(words[3]), Long.parseLong(words[4]), Long.parseLong(words[5]))
                    : null;
            int at = List.of(words).indexOf(LEAD);
            Lead lead = at < 0
                    ? null
                    : new Lead(
                            Long.parseLong(words[at + 1]),
                            Long.parseLong(words[at + 2]),
                            Long.parseLong(words[at + 3]),
                            Long.parseUnsignedLong(words[at + 4]));
            return new StorePosition(
                    Long.parseUnsignedLong(words[0]), Long.parseUnsignedLong(words[1]), again, skipped, lead);
        } catch (NumberFormatException | NoSuchElementException | ArrayIndexOutOfBoundsException e) {
            return START;
        }
    }

    public String text() {
        StringBuilder text = new StringBuilder(Long.toUnsignedString(seq) + " " + Long.toUnsignedString(ino));
        if (skipped != null) {
            text.append(" " + SKIPPED + " " + skipped.firstSeq + " " + skipped.lastSeq + " " + skipped.files);
        }
        if (lead != null) {
            text.append(" " + LEAD + " " + lead.oldSeq + " " + lead.diskSeq + " " + lead.seq + " "
                    + Long.toUnsignedString(lead.ino));
        }
        text.append('\n');
        again.forEach(one -> text.append(Long.toUnsignedString(one)).append('\n'));
        return text.toString();
    }
}
