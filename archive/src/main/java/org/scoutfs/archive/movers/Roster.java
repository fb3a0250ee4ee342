package org.scoutfs.archive.movers;

import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/**
 * The list of movers, the agents that take batches of files from other hosts. It is kept in marks of the root
 * directory, which change when an agent starts or ends, and when idle movers are woken.
 *
 * @param movers the movers' names for messages, by their numbers
 * @param call a value that changes whenever a mover is given a batch that it does not expect
 */
record Roster(SortedMap<Long, String> movers, String call) {
    private static final String FAMILY = Marks.PLAIN + "mover.";
    private static final String CALL = FAMILY + "call";
    private static final Pattern MOVER = Pattern.compile(Pattern.quote(FAMILY) + "(\\p{XDigit}{8})");

    static Roster read(VolumeIndexes indexes) throws FsException {
        Map<String, String> marks = indexes.rootMarks(FAMILY);
        SortedMap<Long, String> movers = new TreeMap<>();
        marks.forEach((name, value) -> {
            Matcher mover = MOVER.matcher(name);
            if (mover.matches()) {
                movers.put(Long.parseLong(mover.group(1), 16), value);
            }
        });
        return new Roster(movers, marks.getOrDefault(CALL, ""));
    }

    /**
     * Returns the number of the mover on a mount. It depends only on the mount, so a restarted agent finds the batches
     * of its predecessor.
     */
    static long numberOf(Volume volume) {
        return Integer.toUnsignedLong(volume.ident().hashCode());
    }

    /**
     * Returns the change that adds a mover to the roster, or removes it.
     *
     * @param name the mover's name; null removes the mover
     */
    static AttributeChange entry(long mover, @Nullable String name) {
        return new AttributeChange(Volume.ROOT, FAMILY + HexFormat.of().toHexDigits((int) mover), name);
    }

    static AttributeChange call(long random) {
        return new AttributeChange(Volume.ROOT, CALL, HexFormat.of().toHexDigits(random));
    }
}
