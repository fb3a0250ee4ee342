package org.scoutfs.archive.verify;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * A copy that a kept state of the catalog refers to, and that is not verified along with a file of the volume.
 *
 * @param size the size of the file at that data version
 * @param state the latest state that refers to the copy
 * @param twins other copies of that data version; only collected for a repair
 */
record EarlierCopy(CopyLocation location, long size, CatalogState state, List<Twin> twins) {
    private static final int LOCATION_WORDS = 2;
    /** The number of words at the start of a line that identify the copy. */
    private static final int KEY_WORDS = 2 + LOCATION_WORDS;

    private static final int STATE_WORD = KEY_WORDS + 1;
    private static final int TWINS_WORD = STATE_WORD + 4;

    /**
     * Another copy of the same data version.
     *
     * @param store the id of the store that has it
     */
    record Twin(long store, CopyLocation location) {}

    /**
     * Returns this copy's position in the order of verification, as two numbers that a scheduled run can save. The
     * copies in one pack follow each other. A few copies may share a position.
     */
    SeqEntry position() {
        CopyLocation.Part part = location.in();
        return new SeqEntry(Integer.toUnsignedLong(location.object().hashCode()), part == null ? 0 : part.offset());
    }

    static String key(SeqEntry position) {
        return HexFormat.of().toHexDigits(position.seq()) + " " + HexFormat.of().toHexDigits(position.ino());
    }

    /** Encodes this copy as a line that sorts by {@link #position}. */
    String line() {
        StringBuilder line = new StringBuilder(key(position()) + " " + words(location) + " " + size + " "
                + state.unixSeconds() + " " + state.number() + " " + state.seq() + " " + state.id());
        twins.forEach(twin -> line.append(' ').append(twin.store).append(' ').append(words(twin.location)));
        return line.toString();
    }

    private static String words(CopyLocation location) {
        return location.name() + " " + (location.in() == null ? "-" : location.in());
    }

    static EarlierCopy parse(String line) {
        String[] words = line.split(" ", -1);
        CatalogState state = new CatalogState(
                Long.parseLong(words[STATE_WORD]),
                Integer.parseInt(words[STATE_WORD + 1]),
                Long.parseLong(words[STATE_WORD + 2]),
                Long.parseLong(words[STATE_WORD + 3]));
        List<Twin> twins = new ArrayList<>();
        for (int at = TWINS_WORD; at < words.length; at += 1 + LOCATION_WORDS) {
            twins.add(new Twin(Long.parseLong(words[at]), place(words, at + 1)));
        }
        return new EarlierCopy(
                place(words, KEY_WORDS - LOCATION_WORDS), Long.parseLong(words[KEY_WORDS]), state, twins);
    }

    private static CopyLocation place(String[] words, int at) {
        return new CopyLocation(
                Objects.requireNonNull(ObjectName.parse(words[at])), CopyLocation.Part.parse(words[at + 1]));
    }

    /**
     * Merges two entries for the same copy, keeping the later state and the other copies of this data version that
     * either knows.
     */
    EarlierCopy mergedWith(EarlierCopy other) {
        return new EarlierCopy(
                location,
                size,
                state.compareTo(other.state) >= 0 ? state : other.state,
                Stream.concat(twins.stream(), other.twins.stream()).distinct().toList());
    }

    /** Returns the approximate number of bytes that must be read to verify this copy. */
    long bytes() {
        CopyLocation.Part part = location.in();
        return part == null ? size : part.bytes();
    }
}
