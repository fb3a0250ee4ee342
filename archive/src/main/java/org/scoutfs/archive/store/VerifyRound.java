package org.scoutfs.archive.store;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The progress of one round of scheduled verification through the volume's index of content changes.
 *
 * @param beganSeconds the Unix time at which the round began
 * @param lastSeq the last seq of this round. Files that changed later are left to the next round, so that this one
 *     ends.
 * @param next the first entry of the index that is not verified yet
 */
public record VerifyRound(long beganSeconds, long lastSeq, SeqEntry next, Counts counts) {
    /**
     * What a round has found so far.
     *
     * @param copies the number of copies that were read and are sound
     * @param bytes the size of those copies, without holes
     * @param cold the number of copies that were only compared by length and checksum
     * @param damaged the number of damaged or missing copies
     * @param wrongSums the number of files whose user-supplied sum differs from that of their copy
     */
    public record Counts(long copies, long bytes, long cold, long damaged, long wrongSums) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0);

        public Counts plus(Counts other) {
            return plus(other, 1);
        }

        public Counts minus(Counts other) {
            return plus(other, -1);
        }

        private Counts plus(Counts other, int times) {
            return new Counts(
                    copies + times * other.copies,
                    bytes + times * other.bytes,
                    cold + times * other.cold,
                    damaged + times * other.damaged,
                    wrongSums + times * other.wrongSums);
        }
    }

    public VerifyRound(long beganSeconds, long lastSeq) {
        this(beganSeconds, lastSeq, new SeqEntry(0, 0), Counts.NONE);
    }

    public VerifyRound advance(SeqEntry to, Counts more) {
        return new VerifyRound(beganSeconds, lastSeq, to, counts.plus(more));
    }

    String text() {
        return LongStream.of(
                        beganSeconds,
                        lastSeq,
                        next.seq(),
                        next.ino(),
                        counts.copies,
                        counts.bytes,
                        counts.cold,
                        counts.damaged,
                        counts.wrongSums)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" "));
    }

    /** Parses what {@link #text} has written. Returns null if the text is null or malformed. */
    static @Nullable VerifyRound parse(@Nullable String text) {
        if (text == null || !text.matches("\\d{1,12}( \\d{1,18}){8}")) {
            return null;
        }
        long[] n = Arrays.stream(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new VerifyRound(n[0], n[1], new SeqEntry(n[2], n[3]), new Counts(n[4], n[5], n[6], n[7], n[8]));
    }
}
