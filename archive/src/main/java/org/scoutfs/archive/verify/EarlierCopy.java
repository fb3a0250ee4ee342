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
 * A copy that a kept state of the catalog names, and that no file of the volume is verified by.
 *
 * @param size of the file at that version
 * @param state the latest one that names it
 * @param twins other copies of that version; they are only known for a repair
 */
record EarlierCopy(CopyLocation place, long size, CatalogState state, List<Twin> twins) {
    private static final int PLACE_WORDS = 2;
    /** The first words of a line say which copy it is. */
    private static final int KEY_WORDS = 2 + PLACE_WORDS;

    private static final int STATE_WORD = KEY_WORDS + 1;
    private static final int TWINS_WORD = STATE_WORD + 4;

    /** @param store the id of the store that has it */
    record Twin(long store, CopyLocation place) {}

    /**
     * Returns its position in the order of verification, as the two numbers that a round can save. The copies of a pack
     * follow each other. A few copies may share a position.
     */
    SeqEntry position() {
        CopyLocation.Part part = place.in();
        return new SeqEntry(Integer.toUnsignedLong(place.object().hashCode()), part == null ? 0 : part.offset());
    }

    static String key(SeqEntry position) {
        return HexFormat.of().toHexDigits(position.seq()) + " " + HexFormat.of().toHexDigits(position.ino());
    }

    /** Returns a line that sorts by {@link #position}. */
    String line() {
        StringBuilder line = new StringBuilder(key(position()) + " " + words(place) + " " + size + " "
                + state.unixSeconds() + " " + state.number() + " " + state.seq() + " " + state.id());
        twins.forEach(twin -> line.append(' ').append(twin.store).append(' ').append(words(twin.place)));
        return line.toString();
    }

    private static String words(CopyLocation place) {
        return place.name() + " " + (place.in() == null ? "-" : place.in());
    }

    static EarlierCopy parse(String line) {
        String[] words = line.split(" ", -1);
        CatalogState state = new CatalogState(
                Long.parseLong(words[STATE_WORD]),
                Integer.parseInt(words[STATE_WORD + 1]),
                Long.parseLong(words[STATE_WORD + 2]),
                Long.parseLong(words[STATE_WORD + 3]));
        List<Twin> twins = new ArrayList<>();
        for (int at = TWINS_WORD; at < words.length; at += 1 + PLACE_WORDS) {
            twins.add(new Twin(Long.parseLong(words[at]), place(words, at + 1)));
        }
        return new EarlierCopy(place(words, KEY_WORDS - PLACE_WORDS), Long.parseLong(words[KEY_WORDS]), state, twins);
    }

    private static CopyLocation place(String[] words, int at) {
        return new CopyLocation(
                Objects.requireNonNull(ObjectName.parse(words[at])), CopyLocation.Part.parse(words[at + 1]));
    }

    /** Joins what two states say of the same copy. */
    EarlierCopy with(EarlierCopy other) {
        return new EarlierCopy(
                place,
                size,
                state.compareTo(other.state) >= 0 ? state : other.state,
                Stream.concat(twins.stream(), other.twins.stream()).distinct().toList());
    }

    /** Returns about how many bytes it takes to read it. */
    long bytes() {
        CopyLocation.Part part = place.in();
        return part == null ? size : part.bytes();
    }
}
