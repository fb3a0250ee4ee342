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
record Segment(long id, long bytes, long records, long unpacked) {
    static final String FOLDER = Catalog.FOLDER + "segments/";

    String name() {
        return FOLDER + HexFormat.of().toHexDigits(id);
    }
}
