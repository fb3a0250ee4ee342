package org.scoutfs.archive.hosts;

import java.util.BitSet;
import java.util.HexFormat;

/** The latest report of a mover on a batch. */
sealed interface Reply {
    String text();

    /**
     * The mover is still working on the batch.
     *
     * @param movedBytes the bytes that the mover's process has moved for the job since it began the batch
     */
    record Working(long movedBytes) implements Reply {
        @Override
        public String text() {
            return "working " + movedBytes;
        }
    }

    /**
     * The mover has finished the batch.
     *
     * @param files the positions in the batch of the files that are done
     */
    record Done(BitSet files) implements Reply {
        @Override
        public String text() {
            return "done " + HexFormat.of().formatHex(files.toByteArray());
        }
    }

    /** The mover does not accept the job now. */
    record Refused() implements Reply {
        @Override
        public String text() {
            return "refused";
        }
    }

    /** Parses a reply. A text that this version of ScoutFS cannot read counts as a refusal. */
    static Reply parse(String text) {
        String[] words = text.split(" ", 2);
        try {
            return switch (words[0]) {
                case "working" -> new Working(Long.parseLong(words[1]));
                case "done" -> new Done(BitSet.valueOf(HexFormat.of().parseHex(words[1])));
                default -> new Refused();
            };
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            return new Refused();
        }
    }
}
