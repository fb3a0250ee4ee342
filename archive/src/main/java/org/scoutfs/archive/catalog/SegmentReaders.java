package org.scoutfs.archive.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Keeps the most recently used segments open, because states share most of their segments. Not thread-safe. */
final class SegmentReaders {
    /** The most segments that were opened ahead, and not used yet. */
    private static final int MAX_EARLY = 128;

    /** The total read-ahead of all segments that one merged cursor reads. */
    private static final int READ_AHEAD_BYTES = 32 << 20;

    private static final int MAX_READ_AHEAD_BYTES = 4 << 20;

    private final StoredSegments segments;
    private final BlockCache cache;

    /** The most segments that are kept open. Each takes up to 64 KiB of memory. */
    private final int maxOpen;

    private final SequencedMap<Segment, SegmentReader> open = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private final SequencedMap<Segment, SegmentReader> early = new LinkedHashMap<>();

    SegmentReaders(StoredSegments segments) {
        this(segments, BlockCache.BLOCKS);
    }

    SegmentReaders(StoredSegments segments, int blocks) {
        this.segments = segments;
        this.cache = new BlockCache(blocks);
        this.maxOpen = 2 * blocks;
    }

    SegmentReader open(Segment segment) throws IOException {
        SegmentReader reader = open.get(segment);
        if (reader == null) {
            reader = takeEarly(segment);
            reader = reader == null ? segments.open(segment, cache) : reader;
            open.put(segment, reader);
            if (open.size() > maxOpen) {
                open.pollFirstEntry();
            }
        }
        return reader;
    }

    /** Opens a segment that will be needed soon. Any thread may call it. */
    void openAhead(Segment segment) {
        try {
            putEarly(segment, segments.open(segment, cache));
        } catch (IOException e) {
            // The segment is opened again when it is needed, and that reports the failure.
        }
    }

    private synchronized void putEarly(Segment segment, SegmentReader reader) {
        early.put(segment, reader);
        if (early.size() > MAX_EARLY) {
            early.pollFirstEntry();
        }
    }

    private synchronized @Nullable SegmentReader takeEarly(Segment segment) {
        return early.remove(segment);
    }

    /** Returns a cursor over the merged records of several segments, starting at those of a given inode. */
    RecordCursor merged(List<Segment> newestFirst, long fromIno) throws IOException {
        int ahead = Math.min(MAX_READ_AHEAD_BYTES, READ_AHEAD_BYTES / Math.max(1, newestFirst.size()));
        List<RecordCursor> cursors = new ArrayList<>();
        for (Segment segment : newestFirst) {
            cursors.add(new SegmentCursor(open(segment), ahead, RecordKeys.first(fromIno)));
        }
        return new MergedCursor(cursors);
    }
}
