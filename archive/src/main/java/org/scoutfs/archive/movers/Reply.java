package org.scoutfs.archive.movers;

import java.util.BitSet;
import java.util.HexFormat;

/** What a mover has last reported of a batch. */
sealed interface Reply {
    String text();

    /** @param movedBytes by the mover's process for the job, since it began the batch */
    record Working(long movedBytes) implements Reply {
        @Override
        public String text() {
            return "working " + movedBytes;
        }
    }

    /** @param files the positions in the batch of those that are done */
    record Done(BitSet files) implements Reply {
        @Override
        public String text() {
            return "done " + HexFormat.of().formatHex(files.toByteArray());
        }
    }

    /** The mover does not take the job now. */
    record Refused() implements Reply {
        @Override
        public String text() {
            return "refused";
        }
    }

    /** A text that this release cannot read counts as a refusal. */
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
