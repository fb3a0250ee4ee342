package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;

/** Merges several cursors into one. If several have the same key, it returns only the record of the newest cursor. */
public final class MergedCursor implements RecordCursor {
    private final List<Input> all = new ArrayList<>();
    private final PriorityQueue<Input> waiting;
    private @Nullable CatalogRecord record;

    /** One of the merged cursors, with its current record. It is in the queue until it reaches its end. */
    private static final class Input implements Comparable<Input> {
        private final RecordCursor cursor;
        private final int age;
        private @Nullable CatalogRecord record;

        Input(RecordCursor cursor, int age) {
            this.cursor = cursor;
            this.age = age;
            this.record = cursor.get();
        }

        @Override
        @SuppressWarnings("NullAway") // each input in the queue has a record
        public int compareTo(Input other) {
            int byKey = RecordKeys.compare(record, other.record);
            return byKey != 0 ? byKey : Integer.compare(age, other.age);
        }
    }

    /**
     * Creates a cursor at the first of the merged records.
     *
     * @param newestFirst the cursors to merge, each at its first record
     */
    public MergedCursor(List<? extends RecordCursor> newestFirst) throws IOException {
        for (RecordCursor cursor : newestFirst) {
            all.add(new Input(cursor, all.size()));
        }
        waiting = new PriorityQueue<>(Math.max(1, all.size()));
        enqueueAll();
        next();
    }

    private void enqueueAll() {
        waiting.clear();
        all.forEach(this::enqueue);
    }

    private void enqueue(Input input) {
        input.record = input.cursor.get();
        if (input.record != null) {
            waiting.add(input);
        }
    }

    @Override
    public @Nullable CatalogRecord get() {
        return record;
    }

    /** Moves to the next record. The input cursors are always already past this cursor's current record. */
    @Override
    public void next() throws IOException {
        Input newest = waiting.peek();
        record = newest == null ? null : newest.record;
        for (Input same = newest; same != null && isAtRecord(same); same = waiting.peek()) {
            waiting.poll();
            same.cursor.next();
            enqueue(same);
        }
    }

    private boolean isAtRecord(Input input) {
        return record != null && input.record != null && RecordKeys.compare(input.record, record) == 0;
    }

    @Override
    public void seek(CatalogRecord key) throws IOException {
        if (record == null || RecordKeys.compare(record, key) >= 0) {
            return;
        }
        for (Input input : all) {
            if (input.record != null && RecordKeys.compare(input.record, key) < 0) {
                input.cursor.seek(key);
            }
        }
        enqueueAll();
        next();
    }
}
