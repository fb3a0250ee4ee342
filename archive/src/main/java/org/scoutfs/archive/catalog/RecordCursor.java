package org.scoutfs.archive.catalog;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;

/** Iterates over catalog records in key order. Not thread-safe. */
public interface RecordCursor {
    /** Returns the current record, or null after the last one. */
    @Nullable
    CatalogRecord get();

    /** Moves to the next record. Must not be called when the cursor is already past the last one. */
    void next() throws IOException;

    /** Moves forward to the first record at or after a key. Does not move if the cursor is already there or further. */
    void seek(CatalogRecord key) throws IOException;

    /** Passes the remaining records of a cursor to a visitor. */
    static void forEach(RecordCursor cursor, CatalogSource.Visitor visitor) throws FsException, IOException {
        for (CatalogRecord record = cursor.get(); record != null; record = cursor.get()) {
            visitor.record(record);
            cursor.next();
        }
    }
}
