package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Wanted copies of one store, in the order of their addresses. Its memory use is bounded. Not thread-safe. */
final class Rows implements AutoCloseable {
    private static final int BATCH_COPIES = 4096;
    private static final long BATCH_BYTES = 256L << 20;

    private final Wants wants;
    private final SortedLines lines = new SortedLines(Wants.MEMORY_BYTES);
    private long count;
    private boolean hasPast;

    /**
     * A wanted copy.
     *
     * @param at where the store has it; for a missing one, where its record says
     * @param failure what is wrong with it; empty if nothing is known
     */
    record Row(Want want, CopyLocation at, String failure) {
        Row(Want want, CopyLocation at) {
            this(want, at, "");
        }

        ArchiveRecord record() {
            return want.record();
        }

        Row failed(IOException why) {
            return new Row(want, at, Reason.of(why));
        }

        /** Returns about how many bytes the copy takes in the store. */
        long bytes() {
            return at.in() == null ? record().size() : at.in().bytes();
        }

        /** Returns the text by which rows are sorted. The space sorts before all characters of names. */
        String key() {
            return at.object() + " "
                    + HexFormat.of().toHexDigits(at.in() == null ? 0 : at.in().offset());
        }
    }

    /** Receives rows. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to go on. */
        boolean batch(List<Row> rows) throws FsException, IOException;
    }

    /** Receives all rows. */
    @FunctionalInterface
    interface Batches {
        void batch(List<Row> rows) throws FsException, IOException;
    }

    Rows(Wants wants) {
        this.wants = wants;
    }

    void add(Row row) throws IOException {
        lines.add(String.join(
                "|",
                row.key(),
                wants.encode(row.want),
                row.at.equals(row.record().location()) ? "" : row.at.toString(),
                URLEncoder.encode(row.failure, UTF_8)));
        count++;
        hasPast |= !row.want.isPresent();
    }

    /** Returns whether any row is wanted only by the past. */
    boolean hasPast() {
        return hasPast;
    }

    long count() {
        return count;
    }

    private Row decode(String line) {
        String[] words = line.split("\\|", -1);
        Want want = wants.decode(words[1]);
        CopyLocation at = words[2].isEmpty() ? want.record().location() : CopyLocation.parse(words[2]);
        return new Row(want, at, URLDecoder.decode(words[3], UTF_8));
    }

    /** Returns a reader of the rows of each object. It has to be asked in the order of their names. */
    ByObject byObject() throws IOException {
        return new ByObject(lines.cursor());
    }

    final class ByObject {
        private final SortedLines.Cursor cursor;

        private ByObject(SortedLines.Cursor cursor) {
            this.cursor = cursor;
        }

        List<Row> in(String object) throws IOException {
            List<Row> rows = new ArrayList<>();
            while (cursor.seek(object + " ")) {
                rows.add(decode(Objects.requireNonNull(cursor.next())));
            }
            return rows;
        }
    }

    void forEach(Batches visitor) throws FsException, IOException {
        boolean _ = forEach("", _ -> true, batch -> {
            visitor.batch(batch);
            return true;
        });
    }

    /**
     * Visits some rows in batches.
     *
     * @param after the {@link Row#key} behind which to begin; empty for the first row
     * @return false if the visitor has stopped
     */
    boolean forEach(String after, Predicate<Row> which, Visitor visitor) throws FsException, IOException {
        SortedLines.Cursor cursor = lines.cursor();
        // This character sorts after the bar that follows a key.
        boolean _ = cursor.seek(after.isEmpty() ? "" : after + "~");
        List<Row> batch = new ArrayList<>();
        long bytes = 0;
        for (String line = cursor.next(); line != null; line = cursor.next()) {
            Row row = decode(line);
            if (!which.test(row)) {
                continue;
            }
            if (batch.size() >= BATCH_COPIES || bytes >= BATCH_BYTES && batch.size() >= 32) {
                if (!visitor.batch(batch)) {
                    return false;
                }
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(row);
            bytes += row.bytes();
        }
        return batch.isEmpty() || visitor.batch(batch);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
