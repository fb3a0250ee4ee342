package org.scoutfs.archive.past;

import java.util.List;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;

/**
 * A file or directory of an earlier state, as the agent sends it to its owner.
 *
 * @param step the file's entry in its directory
 * @param contents the contents of a small file if the agent has included them, else empty
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record ListedFile(
        Step step, long ino, CatalogInode inode, Condition condition, PathHistory.Stored stored, byte[] contents) {
    /** Stands for an owner or group that the asker is not allowed to assign. */
    public static final int ANY_ID = -1;

    /** The name and position of a directory entry. The position saves the agent a search by name. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Step(byte[] name, long position) {}

    /** Whether the file can be restored from this state. */
    public enum Condition {
        COMPLETE,
        NOT_ARCHIVED,
        /** The file's extended attributes do not fit into an answer, and are left out. */
        TOO_MANY_ATTRIBUTES
    }

    private static final int MAX_ATTRIBUTE_BYTES = 512 << 10;

    static ListedFile of(Entry entry, CatalogInode inode, AskerRights rights, boolean archived) {
        CatalogInode restorable = rights.restorable(entry.ino(), inode);
        boolean fits = restorable.encode().length <= MAX_ATTRIBUTE_BYTES;
        return new ListedFile(
                new Step(entry.name(), entry.pos()),
                entry.ino(),
                fits ? restorable : restorable.withXattrs(List.of()),
                !fits ? Condition.TOO_MANY_ATTRIBUTES : archived ? Condition.COMPLETE : Condition.NOT_ARCHIVED,
                ContentsChoice.stored(entry.ino(), inode),
                new byte[0]);
    }

    ListedFile withContents(byte[] bytes) {
        return new ListedFile(step, ino, inode, condition, stored, bytes);
    }
}
