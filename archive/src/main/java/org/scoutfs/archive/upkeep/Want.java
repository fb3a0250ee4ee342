package org.scoutfs.archive.upkeep;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;

/**
 * A record that a file or a kept state has.
 *
 * @param state the latest state that has the inode in this form; null for a file of the volume
 */
public record Want(
        ArchiveRecord record, Kind kind, @Nullable CatalogState state) {
    /** What a record means to its inode, the most important first. */
    public enum Kind {
        /** It has the present contents of a file, or those of its offline blocks. */
        PRESENT,
        EARLIER,
        /** Its copy was read while the file changed, so only the digest shows which other copies are the same. */
        INTERIM,
        /** Another store has a later version. Only a restore from this record's store alone would use it. */
        OUTDONE
    }

    public long ino() {
        return record.object().ino();
    }

    public boolean isPresent() {
        return kind == Kind.PRESENT;
    }

    /** Returns whether another want of the same inode and data version is known to name the same contents. */
    public boolean isTwin(Want other) {
        return record.object().equals(other.record.object())
                || record.size() == other.record.size()
                        && (record.sha256().isEmpty() || other.record.sha256().isEmpty()
                                ? Objects.equals(state, other.state)
                                        && kind != Kind.INTERIM
                                        && other.kind != Kind.INTERIM
                                : record.sha256().equals(other.record.sha256()));
    }
}
