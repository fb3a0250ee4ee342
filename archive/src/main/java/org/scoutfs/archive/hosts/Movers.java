package org.scoutfs.archive.hosts;

import java.util.HexFormat;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/** Finds the movers among the agents of the {@link Roster}, and wakes them. */
final class Movers {
    /** The mark of the root directory that changes whenever a mover is given a batch that it does not expect. */
    private static final String CALL = Marks.PLAIN + "mover.call";

    private Movers() {}

    /** Returns the names of the movers for messages, by their numbers. */
    static SortedMap<Long, String> read(Volume volume) throws FsException {
        SortedMap<Long, String> movers = new TreeMap<>();
        Roster.readAll(volume).agents().stream()
                .filter(agent -> agent.who().moves())
                .forEach(agent -> movers.put(numberOf(agent.who().mount()), agent.shown()));
        return movers;
    }

    /**
     * Returns the number of the mover on a mount. It depends only on the mount, so a restarted agent finds the batches
     * of its predecessor.
     */
    static long numberOf(String mount) {
        return Integer.toUnsignedLong(mount.hashCode());
    }

    static String readCall(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return Objects.requireNonNullElse(root.record(CALL), "");
        }
    }

    static void call(Volume volume, long random) throws FsException {
        volume.setRootMark(CALL, HexFormat.of().toHexDigits(random));
    }
}
