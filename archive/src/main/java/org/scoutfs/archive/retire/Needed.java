package org.scoutfs.archive.retire;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.bulk.FileFacts;

/**
 * Contents that the heir has to get.
 *
 * @param locations their locations in the retiring store; a repair leaves several
 * @param twins the records of the same contents that any store had at some time
 * @param kept whether any of these copies is {@linkplain Need#required required}
 */
record Needed(ArchiveRecord record, List<CopyLocation> locations, List<ArchiveRecord> twins, boolean kept) {
    /** Combines the needs that have the same contents. */
    static List<Needed> of(List<Need> needs) {
        Map<String, List<Need>> same = new LinkedHashMap<>();
        needs.forEach(need -> same.computeIfAbsent(Inheritance.key(need.record()), _ -> new ArrayList<>())
                .add(need));
        return same.values().stream()
                .map(all -> new Needed(
                        all.getFirst().record(),
                        all.stream().map(Need::location).distinct().toList(),
                        all.stream()
                                .flatMap(need -> need.twins().stream())
                                .distinct()
                                .toList(),
                        all.stream().anyMatch(Need::required)))
                .toList();
    }

    /** Returns the twins, and before them those that the file has now if it still has these contents. */
    List<ArchiveRecord> twins(@Nullable FileFacts file) {
        List<ArchiveRecord> present = file == null ? List.of() : ArchiveRecord.all(file);
        boolean same =
                present.stream().anyMatch(own -> own.store() == record.store() && locations.contains(own.location()));
        return Stream.concat(present.stream().filter(other -> same && record.isTwin(other)), twins.stream())
                .distinct()
                .toList();
    }
}
