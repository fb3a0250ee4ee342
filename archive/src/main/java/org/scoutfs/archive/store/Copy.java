package org.scoutfs.archive.store;

import java.util.HexFormat;
import java.util.List;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.Marks;

/** One copy of a file's contents: the store that has it, and its location there. */
public record Copy(ArchiveStore store, CopyLocation location) {
    /**
     * The mark that says from which store a file was staged. Such a file was released before, so its blocks can be
     * dropped again on the strength of that copy alone. The value is the data version and the id of the store.
     */
    private static final String RECALL_MARK = Marks.PLAIN + "recalled";

    /** Returns the change that marks a file as staged from this copy. */
    public AttributeChange recallMark() {
        return new AttributeChange(
                location.name().ino(), RECALL_MARK, value(location.name().version(), store.id()));
    }

    /** Returns the change that removes the mark of a staged file, if it has one. */
    public static List<AttributeChange> removeRecallMark(FileFacts file) {
        return file.attribute(RECALL_MARK) == null
                ? List.of()
                : List.of(AttributeChange.remove(file.ino(), RECALL_MARK));
    }

    /** Whether a file was staged from the copy in a record. */
    public static boolean wasRecalled(FileFacts file, ArchiveRecord copy) {
        return value(copy.version(), copy.store()).equals(file.attribute(RECALL_MARK));
    }

    private static String value(long version, long store) {
        return Long.toUnsignedString(version) + " " + HexFormat.of().toHexDigits(store);
    }

    @Override
    public int hashCode() {
        return location.hashCode();
    }
}
