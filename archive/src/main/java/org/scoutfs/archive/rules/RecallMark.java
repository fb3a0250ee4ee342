package org.scoutfs.archive.rules;

import java.util.HexFormat;
import java.util.List;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.Marks;

/**
 * The mark that says from which store a file was staged. Such a file was released before, so its blocks can be dropped
 * again on the strength of that copy alone. The value is the data version and the id of the store.
 */
public final class RecallMark {
    private static final String NAME = Marks.PLAIN + "recalled";

    private RecallMark() {}

    public static AttributeChange of(Copy source) {
        ObjectName name = source.location().name();
        return new AttributeChange(
                name.ino(), NAME, value(name.version(), source.store().id()));
    }

    /** Returns the change that removes the mark of a file, if it has one. */
    public static List<AttributeChange> removal(FileFacts file) {
        return file.attribute(NAME) == null ? List.of() : List.of(AttributeChange.remove(file.ino(), NAME));
    }

    /** Whether a file was staged from this copy. */
    public static boolean names(FileFacts file, ArchiveRecord copy) {
        return value(copy.version(), copy.store()).equals(file.attribute(NAME));
    }

    private static String value(long version, long store) {
        return Long.toUnsignedString(version) + " " + HexFormat.of().toHexDigits(store);
    }
}
