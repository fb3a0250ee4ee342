package org.scoutfs.archive.review;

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
 * How far the review is: a mark of the root directory. So it goes back with the marks that it stands for when the
 * volume goes back to a snapshot, and a restored volume has none.
 *
 * @param next in the index of all changes
 * @param rules the id of the rules by which all marks were made; {@link #NO_RULES} while that is not so
 * @param currentSeconds Unix time at which the review last was at the end of the index; 0 if never
 * @param summed up to where the files count in the {@link ContentSums}. It is a mark of its own, and so stays behind
 *     {@code next} while the agent of an earlier release reviews
 */
public record ReviewPosition(SeqEntry next, String rules, long currentSeconds, SeqEntry summed) {
    static final String NO_RULES = "-";

    private static final String NAME = Marks.PLAIN + "review";
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\S+) (\\d{1,18}) (\\S+)");
    private static final String SUMMED = Marks.PLAIN + "summed";
    private static final Pattern SUMMED_TEXT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\S+)");

    /** Makes a position up to which all files count in the sums. */
    public ReviewPosition(SeqEntry next, String rules, long currentSeconds) {
        this(next, rules, currentSeconds, next);
    }

    /** At the beginning, if there is none or the volume was repaired since. */
    public static ReviewPosition read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            String repair = repair(root);
            Matcher words = TEXT.matcher(Objects.requireNonNullElse(root.record(NAME), ""));
            if (!words.matches() || !words.group(5).equals(repair)) {
                return new ReviewPosition(ChangeIndex.START, NO_RULES, 0);
            }
            Matcher summed = SUMMED_TEXT.matcher(Objects.requireNonNullElse(root.record(SUMMED), ""));
            return new ReviewPosition(
                    entry(words),
                    words.group(3),
                    Long.parseLong(words.group(4)),
                    summed.matches() && summed.group(3).equals(repair) ? entry(summed) : ChangeIndex.START);
        }
    }

    private static SeqEntry entry(Matcher words) {
        return new SeqEntry(Long.parseLong(words.group(1)), Long.parseLong(words.group(2)));
    }

    /** Whether every file has been counted. */
    boolean hasSums() {
        return currentSeconds != 0 && summed.equals(next);
    }

    private static String repair(VolumeFile root) throws FsException {
        return "="
                + Objects.requireNonNullElse(root.record(RepairMark.NAME), "").replaceAll("\\W", "_");
    }

    /** Durable with the marks that this mount has made before, or later. */
    public void write(Volume volume, VolumeIndexes indexes) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            String text = next.seq() + " " + next.ino() + " " + rules + " " + currentSeconds + " " + repair(root);
            String sums = summed.seq() + " " + summed.ino() + " " + repair(root);
            indexes.change(
                    List.of(
                            new AttributeChange(Volume.ROOT, NAME, text),
                            new AttributeChange(Volume.ROOT, SUMMED, sums)),
                    VolumeIndexes.Failed.THROW);
        }
    }
}
