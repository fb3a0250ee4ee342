package org.scoutfs.archive.past;

import java.util.List;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;

/**
 * A name in a state, as its owner gets it.
 *
 * @param step from its directory
 * @param contents of a small file if they came along, else empty
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EarlierFile(Step step, long ino, CatalogInode inode, Condition condition, byte[] contents) {
    /** An owner or group that the asker cannot give. */
    public static final int ANY_ID = -1;

    /** An entry of a directory; its position spares the agent a search. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Step(byte[] name, long position) {}

    /** Whether it can be restored from this state. */
    public enum Condition {
        COMPLETE,
        NOT_ARCHIVED,
        /** Its extended attributes do not fit into an answer, and are left out. */
        TOO_MANY_ATTRIBUTES
    }

    private static final int MAX_ATTRIBUTE_BYTES = 512 << 10;

    static EarlierFile of(Entry entry, CatalogInode restorable, boolean archived) {
        boolean fits = restorable.encode().length <= MAX_ATTRIBUTE_BYTES;
        return new EarlierFile(
                new Step(entry.name(), entry.pos()),
                entry.ino(),
                fits ? restorable : restorable.withXattrs(List.of()),
                !fits ? Condition.TOO_MANY_ATTRIBUTES : archived ? Condition.COMPLETE : Condition.NOT_ARCHIVED,
                new byte[0]);
    }

    EarlierFile withContents(byte[] bytes) {
        return new EarlierFile(step, ino, inode, condition, bytes);
    }
}
