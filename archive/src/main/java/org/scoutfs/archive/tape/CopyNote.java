package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.tape.cartridge.Label;

/**
 * What the warm place knows about a copy of the catalog on tape.
 *
 * @param stamp the Unix time of writing, raised if necessary to be later than the previous copy's
 * @param seq the sequence number of the copied state, whose time is {@code stateSeconds}
 * @param segments the names of the copy's segments that are on the same cartridge
 * @param settings the time of the volume's settings in the copy; -1 if the copy lists a cartridge that was retired
 *     since
 */
record CopyNote(
        long stamp, long seq, long stateSeconds, String barcode, long labelling, Set<String> segments, long settings) {
    static final String LATEST = "tape/catalog";

    /**
     * The name of the note about the last copy of the catalog that was begun. Only its stamp, the time by which copies
     * sort, is used.
     */
    static final String BEGUN = "tape/catalog-begun";

    /** Returns a note that has only a stamp, and names no cartridge. */
    static CopyNote ofStamp(long stamp) {
        return new CopyNote(stamp, 0, 0, "", 0, Set.of(), 0);
    }

    /** Returns the name of the note about the last copy on a cartridge. */
    static String nameOf(Label label) {
        return "tape/catalogs/" + label.barcode();
    }

    /**
     * Returns a note, or null if it is missing or damaged. The only consequence is that more is written to tape than
     * necessary.
     */
    static @Nullable CopyNote read(ObjectStorage storage, String name) throws IOException {
        Fields fields = Fields.read(storage, name);
        return fields == null
                ? null
                : new CopyNote(
                        fields.number("stamp"),
                        fields.number("seq"),
                        fields.number("state_time"),
                        fields.text("barcode"),
                        HexFormat.fromHexDigitsToLong(fields.text("labelling")),
                        new TreeSet<>(List.of(fields.text("segments").split(",", -1))),
                        fields.has("settings") ? fields.number("settings") : 0);
    }

    void write(ObjectStorage storage, String name) throws IOException {
        storage.put(
                name,
                new Fields()
                        .with("stamp", stamp)
                        .with("seq", seq)
                        .with("state_time", stateSeconds)
                        .with("barcode", barcode)
                        .with("labelling", HexFormat.of().toHexDigits(labelling))
                        .with("segments", String.join(",", segments))
                        .with("settings", settings)
                        .encode());
    }

    CopyNote outdated() {
        return new CopyNote(stamp, seq, stateSeconds, barcode, labelling, segments, -1);
    }

    boolean isOn(Label label) {
        return barcode.equals(label.barcode()) && labelling == label.labelling();
    }

    /** Whether the volume's settings have changed since, or a cartridge was retired. */
    boolean isOutdated() {
        return settings == -1;
    }

    /** Returns whether this is a copy of a state, or of one that a merge has produced for the same moment. */
    boolean isOf(CatalogState state) {
        return seq == state.seq() && stateSeconds == state.unixSeconds();
    }
}
