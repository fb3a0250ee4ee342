package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * Writes the thinned forms of states and reads them back, several at once, since each takes about ten requests. The
 * caller removes the whole forms. Not thread-safe.
 */
final class ThinningQueue {
    private static final int MAX_STATES = 256;

    /** A state with more bytes of inodes does not wait in memory for others. */
    private static final long MAX_BYTES = 32 << 10;

    private final StoreLink link;
    private final StoredSegments segments;
    private final StoredStates states;
    private final List<Entry> queue = new ArrayList<>();
    private final Set<CatalogState> written = new HashSet<>();
    private @Nullable IOException failure;

    private record Entry(CatalogState state, RecordCursor inodes, long bytes) {}

    ThinningQueue(StoreLink link, StoredSegments segments, StoredStates states) {
        this.link = link;
        this.segments = segments;
        this.states = states;
    }

    /** @param inodes the inodes that have to stay; the caller may close them on return */
    void add(CatalogState state, RecordSorter inodes) throws FsException, IOException {
        boolean waits = inodes.unpacked() <= MAX_BYTES;
        RecordCursor records = inodes.sorted();
        if (waits) {
            List<CatalogRecord> copy = new ArrayList<>();
            RecordCursor.forEach(records, copy::add);
            records = new ListCursor(copy);
        }
        queue.add(new Entry(state, records, inodes.unpacked()));
        if (!waits || queue.size() == MAX_STATES) {
            flush();
        }
    }

    /** Returns when all writes have ended. A state that cannot be written, as in a full store, stays whole. */
    void flush() {
        try (OrderedRequests<Entry, CatalogState> writes = new OrderedRequests<>(link, queue, this::write)) {
            for (int i = 0; i < queue.size(); i++) {
                try {
                    written.add(writes.get(i));
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        queue.clear();
    }

    private CatalogState write(Entry entry) throws IOException {
        try {
            Segment segment = segments.write(visitor -> RecordCursor.forEach(entry.inodes, visitor), entry.bytes);
            states.writeThinned(entry.state, Objects.requireNonNull(segment));
            CatalogState thinned = entry.state.asThinned();
            new EndedNames(segments, states).forEachInode(thinned, states.segments(thinned), (_, _, _) -> {});
            return entry.state;
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }

    /** Returns the states whose thinned forms were read back. */
    Set<CatalogState> written() {
        return written;
    }

    /** Returns why the last of the other states was not written; null if all were. */
    @Nullable
    IOException failure() {
        return failure;
    }
}
