package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/**
 * The options of the agent that releases files, which serve as the default rule. That agent stores them in a mark on
 * the root directory, so that the agents of other hosts can explain what it will do.
 *
 * @param afterSeconds the release age; negative if nothing is released by age
 * @param highPercent the high watermark; above 100 if nothing is released for space
 */
public record AgentDefaults(long settleSeconds, long afterSeconds, int highPercent) {
    private static final String NAME = Marks.PLAIN + "options";
    private static final Pattern TEXT = Pattern.compile("settle=(\\d{1,18}) after=(-?\\d{1,18}) high=(\\d{1,9})");

    /** Returns the stored options, or null if no agent has stored any. */
    public static @Nullable AgentDefaults read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            Matcher words = TEXT.matcher(Objects.requireNonNullElse(root.record(NAME), ""));
            return words.lookingAt()
                    ? new AgentDefaults(
                            Long.parseLong(words.group(1)),
                            Long.parseLong(words.group(2)),
                            Integer.parseInt(words.group(3)))
                    : null;
        }
    }

    /** Stores these options, unless the same ones are stored already. */
    public void write(Volume volume, VolumeIndexes indexes) throws FsException {
        if (!equals(read(volume))) {
            String text = "settle=" + settleSeconds + " after=" + afterSeconds + " high=" + highPercent;
            indexes.change(List.of(new AttributeChange(Volume.ROOT, NAME, text)), VolumeIndexes.Failed.THROW);
        }
    }
}
