package org.scoutfs.tape.cartridge;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a member of a tar file, unique among all cartridges. Its text form is
 * {@code BARCODE/LABELLING-FILE@OFFSET}.
 *
 * @param offset see {@link Member#offset}
 */
public record Address(String barcode, long labelling, int fileNumber, long offset) implements Comparable<Address> {
    private static final Pattern TEXT = Pattern.compile("(.+)/([0-9a-f]{16})-(\\d{1,9})@(\\d{1,18})");

    private static final Comparator<Address> ORDER = Comparator.comparing(Address::barcode)
            .thenComparingLong(Address::labelling)
            .thenComparingInt(Address::fileNumber)
            .thenComparingLong(Address::offset);

    public static Address of(Label label, TarLocation tarFile, long offset) {
        return new Address(label.barcode(), tarFile.labelling(), tarFile.fileNumber(), offset);
    }

    /** Parses the text form. Returns null if the text is not an address. */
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

    /** Returns the name of the tar file: the text form without the offset. */
    public String tarFileName() {
        return barcode + "/" + Line.ofId(labelling) + "-" + fileNumber;
    }

    /** Compares addresses. On one cartridge, they sort in the order in which the members were written. */
    @Override
    public int compareTo(Address other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return tarFileName() + "@" + offset;
    }
}
