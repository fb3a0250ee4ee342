package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostThreads;

/** Writes, opens and removes the segments of a catalog in a storage. Thread-safe. */
final class StoredSegments {
    /** The deflate level for segments. For archived files, level 3 takes half as long again and saves nothing. */
    private static final int EFFORT = 1;

    private final ObjectStorage storage;
    private final LongSupplier ids;
    private final @Nullable HostThreads compressors;

    /**
     * Creates access to the segments in a storage.
     *
     * @param ids returns random ids for new segments
     * @param compressors null if the writing thread compresses
     */
    StoredSegments(ObjectStorage storage, LongSupplier ids, @Nullable HostThreads compressors) {
        this.compressors = compressors;
        this.storage = storage;
        this.ids = ids;
    }

    /**
     * Writes records as a segment, which is durable on return.
     *
     * @param unpacked an upper bound for their size without compression
     * @return null if there are no records
     */
    @Nullable
    Segment write(CatalogSource records, long unpacked) throws FsException, IOException {
        long id = ids.getAsLong();
        String name = new Segment(id, 0, 0, 0).name();
        try (ObjectStorage.Upload upload = storage.create(name, SegmentWriter.maxBytes(unpacked));
                Workers threads = compressors == null
                        ? null
                        : new Workers("archive-compress", SegmentWriter.MAX_PACKING, compressors::platform)) {
            Executor compressor = threads == null ? Runnable::run : threads;
            SegmentWriter writer = new SegmentWriter(upload::write, id, EFFORT, SegmentWriter.BLOCK_BYTES, compressor);
            records.forEach(writer::add);
            if (writer.isEmpty()) {
                return null;
            }
            Segment segment = writer.finish();
            upload.finish();

            return segment;
        }
    }

    /** Removes a segment that this process has written, and that no state names. */
    void withdraw(Segment segment) throws IOException {
        storage.withdraw(segment.name());
    }

    SegmentReader open(Segment segment, BlockCache cache) throws IOException {
        return new SegmentReader(SegmentBytes.stored(storage, segment.name()), segment, cache);
    }

    /** Returns a source with the newest record of each key in these segments. */
    CatalogSource all(List<Segment> newestFirst) {
        return visitor -> RecordCursor.forEach(new SegmentReaders(this).merged(newestFirst, 0), visitor);
    }

    /** Returns a source like {@link #all}, without the records of inodes that no longer exist. */
    CatalogSource existing(List<Segment> newestFirst) {
        SegmentReaders readers = new SegmentReaders(this);
        return new Reachable(ino -> readers.merged(newestFirst, ino));
    }
}
