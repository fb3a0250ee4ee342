package org.scoutfs.archive.catalog;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;

/**
 * A source of records that leaves out those of inodes that no longer exist. It computes the set of existing inodes only
 * once. Not thread-safe.
 */
final class ReachableSource implements CatalogSource {
    private final Reachable.Records records;
    private @Nullable Reachable reachable;

    ReachableSource(Reachable.Records records) {
        this.records = records;
    }

    @Override
    public void forEach(Visitor visitor) throws FsException, IOException {
        if (reachable == null) {
            reachable = new Reachable(records);
        }
        Reachable.Filter filter = reachable.filter();
        RecordCursor cursor = records.from(0);
        for (CatalogRecord record = cursor.get(); record != null; record = cursor.get()) {
            if (filter.test(record)) {
                visitor.record(record);
            }
            cursor.next();
        }
    }
}
