package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.tape.cartridge.Label;

/**
 * What the warm place knows of a copy of the catalog on tape.
 *
 * @param stamp when it was written, but later than that of the copy before
 * @param seq of its state, as {@code stateSeconds}
 * @param segments names of those of its segments that are on the same cartridge
 */
record CopyNote(long stamp, long seq, long stateSeconds, String barcode, long labelling, Set<String> segments) {
    static final String LATEST = "tape/catalog";

    /** Of the last copy that was begun. Only its stamp counts. */
    static final String BEGUN = "tape/catalog-begun";

    /** It names no cartridge. */
    static CopyNote ofStamp(long stamp) {
        return new CopyNote(stamp, 0, 0, "", 0, Set.of());
    }

    /** Of the last copy on a cartridge. */
    static String nameOf(Label label) {
        return "tape/catalogs/" + label.barcode();
    }

    /** Null if it is missing or damaged: then more is written than needed. */
    static @Nullable CopyNote read(ObjectStorage storage, String name) throws IOException {
        try {
            Fields fields = Fields.decode(storage.get(name));
            return new CopyNote(
                    fields.number("stamp"),
                    fields.number("seq"),
                    fields.number("state_time"),
                    fields.text("barcode"),
                    HexFormat.fromHexDigitsToLong(fields.text("labelling")),
                    new TreeSet<>(List.of(fields.text("segments").split(",", -1))));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return null;
        }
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
                        .encode());
    }

    boolean isOn(Label label) {
        return barcode.equals(label.barcode()) && labelling == label.labelling();
    }
}
