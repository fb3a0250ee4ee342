package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.io.Serial;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the most recently used segments open, because states share most of their segments. Not thread-safe. */
final class SegmentReaders {
    /** The most segments that are kept open. Each takes up to 64 KiB of memory. */
    private static final int OPEN = 512;

    /** The total read-ahead of all segments that one merged cursor reads. */
    private static final int READ_AHEAD_BYTES = 64 << 20;

    private static final int MAX_READ_AHEAD_BYTES = 8 << 20;

    private final StoredSegments segments;
    private final BlockCache cache = new BlockCache();
    private final Map<Segment, SegmentReader> open = new LinkedHashMap<>(OPEN, 0.75f, true) {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Segment, SegmentReader> eldest) {
            return size() > OPEN;
        }
    };

    SegmentReaders(StoredSegments segments) {
        this.segments = segments;
    }

    SegmentReader open(Segment segment) throws IOException {
        SegmentReader reader = open.get(segment);
        if (reader == null) {
            reader = segments.open(segment, cache);
            open.put(segment, reader);
        }
        return reader;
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
