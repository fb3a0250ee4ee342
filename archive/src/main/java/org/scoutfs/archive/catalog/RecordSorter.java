package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.TemporaryFile;

/**
 * Sorts records that are added in any order, and keeps the last one of each key. Records that do not fit into memory go
 * to temporary files as sorted runs. Not thread-safe.
 */
public final class RecordSorter implements AutoCloseable {
    /** An upper bound for the heap memory that a record takes in addition to its value. */
    private static final int OBJECT_BYTES = 96;

    /** The deflate level for temporary files, once they hold more than {@link #UNCOMPRESSED_RUNS} times the memory. */
    private static final int EFFORT = 1;

    private static final int UNCOMPRESSED_RUNS = 3;

    private static final int RUN_READ_BYTES = 1 << 20;
    private static final MergeRule RULE = new MergeRule(32);

    private final long memoryBytes;
    private List<CatalogRecord> recent = new ArrayList<>();
    private long recentBytes;
    private long unpacked;
    private final Deque<Run> runs = new ArrayDeque<>();

    /** A temporary file with sorted records. */
    private record Run(TemporaryFile file, Segment segment) {
        RecordCursor cursor() throws IOException {
            return new SegmentCursor(
                    new SegmentReader(SegmentBytes.temporary(file), segment, new BlockCache()),
                    RUN_READ_BYTES,
                    RecordKeys.first(0));
        }
    }

    public RecordSorter(long memoryBytes) {
        this.memoryBytes = memoryBytes;
    }

    public void add(CatalogRecord record) throws IOException {
        recent.add(record);
        recentBytes += record.value().length + OBJECT_BYTES;
        unpacked += SegmentWriter.size(record);
        if (recentBytes >= memoryBytes) {
            spill();
        }
    }

    /** Returns an upper bound for the uncompressed size of the added records. */
    public long unpacked() {
        return unpacked;
    }

    private void spill() throws IOException {
        runs.addFirst(write(new ListCursor(sortRecent())));
        recent = new ArrayList<>();
        recentBytes = 0;
        List<Run> all = new ArrayList<>(runs);
        int due = RULE.segmentsToMerge(all.stream().map(Run::segment).toList());
        if (due > 0) {
            List<Run> merged = all.subList(0, due);
            Run one = write(new MergedCursor(cursors(merged)));
            for (Run run : merged) {
                runs.removeFirst();
                run.file.close();
            }
            runs.addFirst(one);
        }
    }

    private List<CatalogRecord> sortRecent() {
        // The sort is stable, so the last record of each key stays last.
        recent.sort(RecordKeys::compare);
        List<CatalogRecord> last = new ArrayList<>(recent.size());
        for (CatalogRecord record : recent) {
            if (!last.isEmpty() && RecordKeys.compare(last.getLast(), record) == 0) {
                last.removeLast();
            }
            last.add(record);
        }
        return last;
    }

    private Run write(RecordCursor records) throws IOException {
        TemporaryFile file = new TemporaryFile();
        try {
            SegmentWriter writer =
                    new SegmentWriter(file::write, 0, unpacked / UNCOMPRESSED_RUNS > memoryBytes ? EFFORT : 0);
            for (CatalogRecord record = records.get(); record != null; record = records.get()) {
                writer.add(record);
                records.next();
            }
            return new Run(file, writer.finish());
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static List<RecordCursor> cursors(List<Run> runs) throws IOException {
        List<RecordCursor> cursors = new ArrayList<>();
        for (Run run : runs) {
            cursors.add(run.cursor());
        }
        return cursors;
    }

    /** Returns a cursor over all added records, in key order. It may be called repeatedly. */
    public RecordCursor sorted() throws IOException {
        recent = sortRecent();
        List<RecordCursor> cursors = new ArrayList<>(List.of(new ListCursor(recent)));
        cursors.addAll(cursors(new ArrayList<>(runs)));
        return new MergedCursor(cursors);
    }

    @Override
    public void close() throws IOException {
        for (Run run : runs) {
            run.file.close();
        }
        runs.clear();
        recent = List.of();
    }
}
