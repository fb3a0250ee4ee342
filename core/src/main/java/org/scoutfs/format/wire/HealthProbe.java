package org.scoutfs.format.wire;

import org.jspecify.annotations.Nullable;

/**
 * The server's question whether a mount lives and gets on, spec/cluster/fencing.md#probes. On the wire it is an
 * OPEN_INO_MAP of the req_id 0 for a group that no volume reaches. A mount that does not know probes answers with
 * zeros.
 */
public final class HealthProbe {
    /** More probes follow, once a second or more often. */
    public static final OpenInoMapArgs REGULAR = new OpenInoMapArgs((1L << 54) - 1, 0);

    public static final OpenInoMapArgs SINGLE = new OpenInoMapArgs((1L << 54) - 2, 0);

    /** As {@link #REGULAR}, and the mount is to test whether it can write to its devices. */
    public static final OpenInoMapArgs WRITE_TEST = new OpenInoMapArgs((1L << 54) - 3, 0);

    private static final long MAGIC = 0x53485031;
    private static final int METADATA_WORKS = 1;
    private static final int DATA_WORKS = 2;
    private static final int WAITS_FOR_LEADER = 4;

    private HealthProbe() {}

    public static boolean isProbe(OpenInoMapArgs args) {
        return args.equals(REGULAR) || args.equals(SINGLE) || args.equals(WRITE_TEST);
    }

    /**
     * What a mount answers, in the first four words of the map: 0x53485031, the three flags, stalledNanos, transfers.
     *
     * @param waitsForLeader it has requests without an answer
     * @param stalledNanos how long one of its devices has hung or failed
     * @param transfers grows with each transfer that succeeds, not counting reads of super and quorum blocks
     */
    public record Answer(
            boolean metadataWorks, boolean dataWorks, boolean waitsForLeader, long stalledNanos, long transfers) {
        /** Null if the mount does not know probes. */
        public static @Nullable Answer of(OpenInoMap map) {
            long[] words = map.bits();
            if (words[0] != MAGIC) {
                return null;
            }
            return new Answer(
                    (words[1] & METADATA_WORKS) != 0,
                    (words[1] & DATA_WORKS) != 0,
                    (words[1] & WAITS_FOR_LEADER) != 0,
                    words[2],
                    words[3]);
        }

        public long[] toWords() {
            long[] words = new long[OpenInoMap.WORDS];
            words[0] = MAGIC;
            words[1] = (metadataWorks ? METADATA_WORKS : 0)
                    | (dataWorks ? DATA_WORKS : 0)
                    | (waitsForLeader ? WAITS_FOR_LEADER : 0);
            words[2] = stalledNanos;
            words[3] = transfers;
            return words;
        }
    }
}
