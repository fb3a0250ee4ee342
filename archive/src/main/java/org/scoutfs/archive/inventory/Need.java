package org.scoutfs.archive.inventory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;

/**
 * One copy that a store needs.
 *
 * @param record says which contents are needed and, if the need is resolved, where the store has them
 * @param resolved false if no list leads from the record to a copy. The record may then be that of a retired store
 * @param byFile whether a file of the volume needs the copy
 * @param state the latest state that needs it; null if none does
 * @param required whether the lack of the copy is damage. The states of another store may name one that was pruned, as
 *     from a full store
 * @param twins the records of other copies of the same contents, in any store
 */
public record Need(
        ArchiveRecord record,
        boolean resolved,
        boolean byFile,
        @Nullable CatalogState state,
        boolean required,
        List<ArchiveRecord> twins) {
    public CopyLocation location() {
        return record.location();
    }

    public long ino() {
        return record.object().ino();
    }

    public long size() {
        return record.size();
    }

    /** Returns about how many bytes the copy takes in the store. */
    public long bytes() {
        CopyLocation.Part part = location().in();
        return part == null ? size() : part.bytes();
    }

    /** Returns this need with those of some records added to its twins that have the same contents. */
    public Need withTwinsAmong(List<ArchiveRecord> others) {
        List<ArchiveRecord> all = new ArrayList<>(twins);
        for (ArchiveRecord other : others) {
            if (record.isTwin(other) && !isAt(other) && !all.contains(other)) {
                all.add(other);
            }
        }
        return new Need(record, resolved, byFile, state, required, List.copyOf(all));
    }

    /** Returns this need without sums and twins, which take most of the room in an inventory. */
    public Need brief() {
        return new Need(record.withSums("", ""), resolved, byFile, state, required, List.of());
    }

    boolean isAt(ArchiveRecord other) {
        return other.store() == record.store() && other.location().equals(location());
    }

    Need movedTo(CopyLocation.Part part) {
        return new Need(record.at(new CopyLocation(record.object(), part)), true, byFile, state, required, twins);
    }

    Need unresolved() {
        return new Need(record, false, byFile, state, required, twins);
    }

    Need mergedWith(Need other) {
        CatalogState later =
                state == null || (other.state != null && other.state.compareTo(state) > 0) ? other.state : state;
        return new Need(
                        record,
                        resolved && other.resolved,
                        byFile || other.byFile,
                        later,
                        required || other.required,
                        twins)
                .withTwinsAmong(other.twins);
    }
}
