package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * A sorted set of {@link EarlierCopy earlier copies} with bounded memory use. It is first filled, and then read in
 * order. Not thread-safe.
 */
final class EarlierCopies implements AutoCloseable {
    private static final int STEP_COPIES = 4096;
    private static final long STEP_BYTES = 256L << 20;

    private final SortedLines lines = new SortedLines(LostMoves.MEMORY_BYTES);
    private SortedLines.@Nullable Cursor cursor;
    private @Nullable EarlierCopy ahead;
    private long added;

    void add(EarlierCopy copy) throws IOException {
        lines.add(copy.line());
        added++;
    }

    /** Returns the number of copies that were added, including duplicates. */
    long added() {
        return added;
    }

    /** Starts reading at a position. Without this call, reading starts at the first copy. */
    void skipTo(SeqEntry position) throws IOException {
        cursor = lines.cursor();
        boolean _ = cursor.seek(EarlierCopy.key(position));
        ahead = read();
    }

    private @Nullable EarlierCopy read() throws IOException {
        String line = Objects.requireNonNull(cursor).next();
        return line == null ? null : EarlierCopy.parse(line);
    }

    /**
     * Returns the next batch of copies, without duplicates; empty at the end. Copies that share a position are in the
     * same batch.
     */
    List<EarlierCopy> next() throws IOException {
        if (cursor == null) {
            skipTo(new SeqEntry(0, 0));
        }
        List<EarlierCopy> step = new ArrayList<>();
        long bytes = 0;
        for (EarlierCopy copy = ahead; copy != null; copy = ahead) {
            boolean samePosition = !step.isEmpty() && step.getLast().position().equals(copy.position());
            if (!samePosition && (step.size() >= STEP_COPIES || bytes >= STEP_BYTES)) {
                break;
            }
            if (samePosition && step.getLast().location().equals(copy.location())) {
                step.add(step.removeLast().mergedWith(copy));
            } else {
                step.add(copy);
                bytes += Math.min(copy.bytes(), STEP_BYTES);
            }
            ahead = read();
        }
        return step;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
