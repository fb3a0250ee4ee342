package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/** Collects the changes that become a new state of a catalog. Not thread-safe. */
public final class CatalogUpdate implements AutoCloseable {
    private static final long MEMORY_BYTES = 32 << 20;

    private final Catalog catalog;
    private final HistoryId history;
    private final @Nullable CatalogState base;
    private final long memoryBytes;
    private RecordSorter records;

    /** The segments that have the records which were added before those in memory, newest first. */
    private final List<Segment> written = new ArrayList<>();

    CatalogUpdate(Catalog catalog, HistoryId history, @Nullable CatalogState base) {
        this(catalog, history, base, MEMORY_BYTES);
    }

    CatalogUpdate(Catalog catalog, HistoryId history, @Nullable CatalogState base, long memoryBytes) {
        this.history = history;
        this.catalog = catalog;
        this.base = base;
        this.memoryBytes = memoryBytes;
        this.records = new RecordSorter(memoryBytes);
    }

    /** Begins with the segments that an earlier update has written. */
    void continueFrom(List<Segment> newestFirst) {
        written.clear();
        written.addAll(newestFirst);
    }

    /** Writes the records that were added so far into the store. Returns all segments of this update, newest first. */
    List<Segment> writeSegment() throws FsException, IOException {
        Segment segment = catalog.storedSegments()
                .write(visitor -> RecordCursor.forEach(records.sorted(), visitor), records.unpacked());
        if (segment != null) {
            written.addFirst(segment);
        }
        records.close();
        records = new RecordSorter(memoryBytes);
        return List.copyOf(written);
    }

    /** Returns the added records that are not written yet. None may be added while the cursor is in use. */
    RecordCursor sorted() throws IOException {
        return records.sorted();
    }

    /**
     * Adds a record, in any order. It replaces any record with the same key that was added earlier or is in the base
     * state.
     */
    public void add(CatalogRecord record) throws IOException {
        records.add(record);
    }

    /**
     * Publishes the base state plus the added records as a new state, which is durable on return. It may be called
     * again after a failure.
     *
     * @param seq the last of the volume's changes that the state includes
     * @param unixSeconds the moment that the state describes
     */
    public CatalogState publish(long seq, long unixSeconds) throws FsException, IOException {
        return publish(base, seq, unixSeconds);
    }

    /**
     * Publishes the added records as a new state, on top of {@code on} instead of the base state. Both must have the
     * same records.
     */
    CatalogState publish(@Nullable CatalogState on, long seq, long unixSeconds) throws FsException, IOException {
        List<Segment> all = new ArrayList<>(writeSegment());
        all.addAll(on == null ? List.of() : catalog.storedStates().segments(on));
        return catalog.storedStates().publish(history, on, all, seq, unixSeconds);
    }

    /** Frees the added records. Those that were not published are lost. */
    @Override
    public void close() throws IOException {
        records.close();
    }
}
