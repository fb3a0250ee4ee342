package org.scoutfs.tape.cartridge;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a member is, among all cartridges: {@code BARCODE/LABELLING-FILE@OFFSET} as text.
 *
 * @param offset as {@link Member#offset}
 */
public record Address(String barcode, long labelling, int fileNumber, long offset) implements Comparable<Address> {
    private static final Pattern TEXT = Pattern.compile("(.+)/([0-9a-f]{16})-(\\d{1,9})@(\\d{1,18})");

    private static final Comparator<Address> ORDER = Comparator.comparing(Address::barcode)
            .thenComparingLong(Address::labelling)
            .thenComparingInt(Address::fileNumber)
            .thenComparingLong(Address::offset);

    public static Address of(Label label, TarLocation archive, long offset) {
        return new Address(label.barcode(), archive.labelling(), archive.fileNumber(), offset);
    }

    /** Null if it is none. */
    public static @Nullable Address parse(String text) {
        Matcher m = TEXT.matcher(text);
        return m.matches()
                ? new Address(
                        m.group(1),
                        HexFormat.fromHexDigitsToLong(m.group(2)),
                        Integer.parseInt(m.group(3)),
                        Long.parseLong(m.group(4)))
                : null;
    }

    /** The same for all members of an archive. */
    public String archive() {
        return barcode + "/" + Line.ofId(labelling) + "-" + fileNumber;
    }

    /** On one cartridge, the order in which members were written. */
    @Override
    public int compareTo(Address other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return archive() + "@" + offset;
    }
}
