package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;
import org.scoutfs.format.RepairMark;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The progress of the review that brings files' marks up to date, kept in a mark of the root directory. So it goes back
 * together with the other marks when the volume goes back to a snapshot, and a restored volume has none.
 *
 * @param next the next entry to review in the index of all changes
 * @param rules the id of the rules by which all marks were made; {@link #NO_RULES} while not all marks follow the same
 *     rules
 * @param currentSeconds the Unix time at which the review last reached the end of the index; 0 if it never has
 */
public record ReviewPosition(SeqEntry next, String rules, long currentSeconds) {
    static final String NO_RULES = "-";

    private static final String NAME = Marks.PLAIN + "review";
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\S+) (\\d{1,18}) (\\S+)");
    /** Repeats the position. It is missing or differs if some files do not count in the {@link ContentSums}. */
    private static final String SUMMED = Marks.PLAIN + "summed";

    /**
     * Reads the position from the volume. Returns the start of the index if there is none, if the volume was repaired
     * since, or if some files before it do not count in the {@link ContentSums}.
     */
    public static ReviewPosition read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            String repair = repair(root);
            Matcher words = TEXT.matcher(Objects.requireNonNullElse(root.record(NAME), ""));
            if (!words.matches()
                    || !words.group(5).equals(repair)
                    || !(words.group(1) + " " + words.group(2) + " " + repair).equals(root.record(SUMMED))) {
                return new ReviewPosition(ChangeIndex.START, NO_RULES, 0);
            }
            SeqEntry next = new SeqEntry(Long.parseLong(words.group(1)), Long.parseLong(words.group(2)));
            return new ReviewPosition(next, words.group(3), Long.parseLong(words.group(4)));
        }
    }

    /** Whether every file has been counted in the {@link ContentSums}. */
    boolean hasSums() {
        return currentSeconds != 0;
    }

    private static String repair(VolumeFile root) throws FsException {
        return "="
                + Objects.requireNonNullElse(root.record(RepairMark.NAME), "").replaceAll("\\W", "_");
    }

    /** Writes the position. It becomes durable no earlier than the marks that this mount has set before. */
    public void write(Volume volume, VolumeIndexes indexes) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            String text = next.seq() + " " + next.ino() + " " + rules + " " + currentSeconds + " " + repair(root);
            String sums = next.seq() + " " + next.ino() + " " + repair(root);
            indexes.change(
                    List.of(
                            new AttributeChange(Volume.ROOT, NAME, text),
                            new AttributeChange(Volume.ROOT, SUMMED, sums)),
                    VolumeIndexes.Failed.THROW);
        }
    }
}
