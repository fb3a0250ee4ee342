package org.scoutfs.archive.inventory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;

/**
 * The needed copies of a store as a sorted stream. A {@link NeedReader} fills it. Its memory use is bounded. Not
 * thread-safe.
 */
public final class Inventory implements AutoCloseable {
    /** The usual memory of a sorted set. What does not fit goes to a temporary file. */
    public static final long MEMORY_BYTES = 24 << 20;

    /** The order of a listing of the store, and within a pack that of its index. */
    public static final Order BY_LOCATION = need -> {
        CopyLocation.Part part = need.location().in();
        return key(need.location().object(), part == null ? 0 : part.offset());
    };

    /** The order of inode numbers and data versions. */
    public static final Order BY_VERSION = need -> key(need.ino(), need.record().version());

    private final Order order;
    /** Lines {@code KEY|RECORD|FLAGS|STATE|TWIN...}. */
    private final SortedLines lines;
    /** The keys of the unresolved needs, by {@link #BY_VERSION}. */
    private final SortedLines unresolved;

    private final List<CatalogState> states = new ArrayList<>();
    private final Map<CatalogState, Integer> stateIndexes = new HashMap<>();
    private long added;
    private boolean hasUnresolved;

    /** Gives each need the text by which it is sorted. */
    @FunctionalInterface
    public interface Order {
        String key(Need need);
    }

    public Inventory(Order order) {
        this(order, MEMORY_BYTES);
    }

    public Inventory(Order order, long memoryBytes) {
        this.order = order;
        this.lines = new SortedLines(memoryBytes);
        this.unresolved = new SortedLines(memoryBytes);
    }

    /** Returns the sort key of a location. The space sorts before all characters of names. */
    public static String key(String object, long offset) {
        return object + " " + HexFormat.of().toHexDigits(offset) + " ";
    }

    /** Returns the sort key of two unsigned numbers. */
    public static String key(long first, long second) {
        return key(HexFormat.of().toHexDigits(first), second);
    }

    /** Adds a need. Cursors that are open do not see it. */
    public void add(Need need) throws IOException {
        lines.add(encode(need));
        added++;
        if (!need.resolved()) {
            unresolved.add(BY_VERSION.key(need));
            hasUnresolved = true;
        }
    }

    /** Returns how many needs were added, including repeated ones. */
    public long added() {
        return added;
    }

    public boolean hasUnresolved() {
        return hasUnresolved;
    }

    /**
     * Returns whether a data version is needed and its location unknown, so that any copy of it may be the only one.
     */
    public boolean isUnresolved(long ino, long version) throws IOException {
        return hasUnresolved && !unresolved.startingWith(key(ino, version)).isEmpty();
    }

    /** Returns the needs with one key. No cursor may be open. */
    public List<Need> find(String key) throws IOException {
        return lines.startingWith(key).stream().map(this::decode).toList();
    }

    public Cursor cursor() throws IOException {
        return new Cursor(lines.cursor());
    }

    private String encode(Need need) {
        CatalogState state = need.state();
        if (state != null && stateIndexes.putIfAbsent(state, states.size()) == null) {
            states.add(state);
        }
        StringBuilder line = new StringBuilder(order.key(need))
                .append('|')
                .append(need.record().text())
                .append('|');
        line.append(need.resolved() ? "" : "u").append(need.byFile() ? "f" : "").append(need.required() ? "r" : "");
        line.append('|').append(state == null ? "" : stateIndexes.get(state));
        need.twins().forEach(twin -> line.append('|').append(twin.text()));
        return line.toString();
    }

    private Need decode(String line) {
        String[] words = line.split("\\|", -1);
        return new Need(
                record(words[1]),
                !words[2].contains("u"),
                words[2].contains("f"),
                words[3].isEmpty() ? null : states.get(Integer.parseInt(words[3])),
                words[2].contains("r"),
                Stream.of(words).skip(4).map(Inventory::record).toList());
    }

    private static ArchiveRecord record(String text) {
        return Objects.requireNonNull(ArchiveRecord.parse(text), text);
    }

    /** Reads the needs in order. It only moves forward. */
    public final class Cursor {
        private final SortedLines.Cursor rest;

        private Cursor(SortedLines.Cursor rest) {
            this.rest = rest;
        }

        /** Skips the needs before a key, and returns whether the key of the next one begins with it. */
        public boolean seek(String key) throws IOException {
            return rest.seek(key);
        }

        /** Returns whether any part of an object is needed. The order must be {@link #BY_LOCATION}. */
        public boolean needsObject(String object) throws IOException {
            return seek(object + " ");
        }

        /** Returns whether a location is needed. The order must be {@link #BY_LOCATION}. */
        public boolean needsPart(CopyLocation.Part part) throws IOException {
            return seek(key(part.object(), part.offset()));
        }

        /** Skips the remaining copies in an object. The order must be {@link #BY_LOCATION}. */
        void skipRestOf(String object) throws IOException {
            // In a key, a blank follows the name.
            boolean _ = seek(object + (char) (' ' + 1));
        }

        /** Returns the next copy, with all who need it; null at the end. */
        public @Nullable Need next() throws IOException {
            String line = rest.next();
            if (line == null) {
                return null;
            }
            Need need = decode(line);
            String key = line.substring(0, line.indexOf('|') + 1);
            for (line = rest.peek(); line != null && line.startsWith(key); line = rest.peek()) {
                Need other = decode(line);
                if (!need.isAt(other.record())) {
                    break;
                }
                need = need.mergedWith(other);
                rest.next();
            }
            return need;
        }
    }

    @Override
    public void close() throws IOException {
        try (unresolved) {
            lines.close();
        }
    }
}
