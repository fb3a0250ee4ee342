package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.segment.SortedLines;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.PruneState;

/**
 * The list of what a prune has found spare in a store: the object {@code upkeep/condemned}. Its first line has the
 * volume's history, and each other a name and the Unix time since which it is spare. Each prune writes the list anew,
 * so what was needed in between begins again. A list that is lost only delays the deletions. Not thread-safe.
 */
final class Condemned implements AutoCloseable {
    /** How long something stays condemned before it is deleted. */
    static final long WAIT_SECONDS = TimeUnit.DAYS.toSeconds(3);

    private static final String NAME = "upkeep/condemned";
    private static final int BUFFER_BYTES = 1 << 20;

    private final ObjectStorage storage;
    private final String header;
    private final long now;
    private final SortedLines before = new SortedLines(Wants.MEMORY_BYTES);
    private final SortedLines after = new SortedLines(Wants.MEMORY_BYTES);
    private long bytes;
    private boolean existed;
    private PruneState.Condemned amounts = PruneState.Condemned.NOTHING;

    Condemned(ObjectStorage storage, HistoryId history, long now) {
        this.storage = storage;
        this.header = "scoutfs-condemned 1 " + history;
        this.now = now;
    }

    /** Reads the list of the last prune. One from before the volume went back or was restored does not count. */
    void read() throws IOException {
        ObjectStorage.Info list = storage.info(NAME);
        existed = list != null;
        String rest = "";
        try {
            for (long at = 0; list != null && at < list.bytes(); at += BUFFER_BYTES) {
                ByteBuffer part = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, list.bytes() - at));
                storage.read(NAME, at, part);
                List<String> lines = List.of((rest + new String(part.array(), US_ASCII)).split("\n", -1));
                if (at == 0 && !lines.getFirst().equals(header)) {
                    return;
                }
                for (String line : lines.subList(0, lines.size() - 1)) {
                    before.add(line);
                }
                rest = lines.getLast();
            }
        } catch (ObjectException | EOFException | NoSuchFileException e) {
            // What the rest of the list had is condemned again.
        }
    }

    private long since(String name) throws IOException {
        return before.startingWith(name + " ").stream()
                .map(line -> line.substring(name.length() + 1))
                .filter(seconds -> seconds.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .reduce(now, Math::min);
    }

    /** Returns whether something has been spare for long enough. */
    boolean isDue(String name) throws IOException {
        return now - since(name) >= WAIT_SECONDS;
    }

    /** Puts something on the new list. */
    void add(String name, long states, long copies, long freedBytes) throws IOException {
        long since = since(name);
        after.add(name + " " + since);
        bytes += name.length() + 20;
        amounts = amounts.plus(new PruneState.Condemned(states, copies, freedBytes, since + WAIT_SECONDS));
    }

    PruneState.Condemned amounts() {
        return amounts;
    }

    void write() throws IOException {
        if (bytes == 0) {
            storage.delete(existed ? List.of(NAME) : List.of());
            return;
        }
        try (ObjectStorage.Upload upload = storage.create(NAME, header.length() + 1 + bytes)) {
            StringBuilder text = new StringBuilder(header).append('\n');
            SortedLines.Cursor lines = after.cursor();
            for (String line = lines.next(); line != null; line = lines.next()) {
                text.append(line).append('\n');
                if (text.length() >= BUFFER_BYTES || lines.peek() == null) {
                    upload.write(US_ASCII.encode(text.toString()));
                    text.setLength(0);
                }
            }
            upload.finish();
        }
    }

    @Override
    public void close() throws IOException {
        try (before) {
            after.close();
        }
    }
}
