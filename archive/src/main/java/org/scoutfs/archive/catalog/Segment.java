package org.scoutfs.archive.catalog;

import java.util.HexFormat;

/**
 * A state's reference to a segment.
 *
 * @param id a random number, which is part of the segment's name
 * @param bytes the length of the segment
 * @param records the number of its records
 * @param unpacked an upper bound for its size without compression
 */
public record Segment(long id, long bytes, long records, long unpacked) {
    public static final String FOLDER = "catalog/segments/";

    /** Parses what {@link #text} has returned. */
    public static Segment parse(String text) {
        String[] words = text.split(" ", -1);
        return new Segment(
                HexFormat.fromHexDigitsToLong(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]));
    }

    public String text() {
        return HexFormat.of().toHexDigits(id) + " " + bytes + " " + records + " " + unpacked;
    }

    public String name() {
        return FOLDER + HexFormat.of().toHexDigits(id);
    }
}
