package org.scoutfs.archive.catalog;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;

/** A cursor over a sorted list of records in memory, in which each key occurs once. */
public final class ListCursor implements RecordCursor {
    private final List<CatalogRecord> records;
    private int at;

    public ListCursor(List<CatalogRecord> records) {
        this.records = records;
    }

    /** Returns the index of the first record at or after a key, or the size of the list if there is none. */
    static int find(List<CatalogRecord> records, CatalogRecord key) {
        int found = Collections.binarySearch(records, key, CatalogRecord.ORDER);
        return found >= 0 ? found : -found - 1;
    }

    @Override
    public @Nullable CatalogRecord get() {
        return at < records.size() ? records.get(at) : null;
    }

    @Override
    public void next() {
        at++;
    }

    @Override
    public void seek(CatalogRecord key) {
        at = Math.max(at, find(records, key));
    }
}
