package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.io.Serial;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The segments that were used last, open: states have most of them in common. One thread. */
final class SegmentReaders {
    /** Each has up to 64 KiB in memory. */
    private static final int OPEN = 512;

    /** What all segments that are read as one read ahead together. */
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

    /** The records of several segments as one, from those of an inode on. */
    RecordCursor merged(List<Segment> newestFirst, long fromIno) throws IOException {
        int ahead = Math.min(MAX_READ_AHEAD_BYTES, READ_AHEAD_BYTES / Math.max(1, newestFirst.size()));
        List<RecordCursor> cursors = new ArrayList<>();
        for (Segment segment : newestFirst) {
            cursors.add(new SegmentCursor(open(segment), ahead, RecordKeys.first(fromIno)));
        }
        return new MergedCursor(cursors);
    }
}
