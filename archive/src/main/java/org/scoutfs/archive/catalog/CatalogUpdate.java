package org.scoutfs.archive.catalog;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/**
 * Changes that become a new state of a catalog. Nothing of it counts, and nothing is in the store, before it is
 * published. One thread.
 */
public final class CatalogUpdate implements AutoCloseable {
    private static final long MEMORY_BYTES = 64 << 20;

    private final Catalog catalog;
    private final @Nullable CatalogState base;
    private final RecordSorter records;

    CatalogUpdate(Catalog catalog, @Nullable CatalogState base) {
        this(catalog, base, MEMORY_BYTES);
    }

    CatalogUpdate(Catalog catalog, @Nullable CatalogState base, long memoryBytes) {
        this.catalog = catalog;
        this.base = base;
        this.records = new RecordSorter(memoryBytes);
    }

    /** In any order. A later record replaces an earlier one of the same key, and that of the state before. */
    public void add(CatalogRecord record) throws IOException {
        records.add(record);
    }

    /**
     * Makes the state before and all that was added a new state, durable on return. After a failure it may be called
     * again.
     *
     * @param seq up to which changes of the volume are in it
     * @param unixSeconds of which moment it is
     */
    public CatalogState publish(long seq, long unixSeconds) throws FsException, IOException {
        return publish(base, seq, unixSeconds);
    }

    /** As {@link #publish(long, long)}, on top of another state that has the same records as that before. */
    CatalogState publish(@Nullable CatalogState on, long seq, long unixSeconds) throws FsException, IOException {
        return catalog.publish(on, records, seq, unixSeconds);
    }

    /** Without {@link #publish} all that was added is forgotten. */
    @Override
    public void close() throws IOException {
        records.close();
    }
}
