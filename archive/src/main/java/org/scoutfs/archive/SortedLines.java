package org.scoutfs.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.TemporaryFile;

/**
 * A set of ASCII lines that is read in sorted order. Lines that do not fit into memory go to a temporary file as sorted
 * runs. Not thread-safe.
 */
public final class SortedLines implements AutoCloseable {
    /** The heap memory that a line takes in addition to its characters. */
    private static final int LINE_BYTES = 56;

    private static final int MIN_BUFFER_BYTES = 4 << 10;
    private static final int MAX_BUFFER_BYTES = 1 << 20;
    private static final int SEARCH_BYTES = 512;

    private final long memoryBytes;
    private final List<String> recent = new ArrayList<>();
    private long recentBytes;
    private boolean searchable;

    private @Nullable TemporaryFile file;
    private long fileBytes;
    private final List<Long> runEnds = new ArrayList<>();

    /**
     * Creates an empty set.
     *
     * @param memoryBytes how much memory the lines may take before they go to a file
     */
    public SortedLines(long memoryBytes) {
        this.memoryBytes = memoryBytes;
    }

    /**
     * Adds a line.
     *
     * @param line must not contain a line feed
     */
    public void add(String line) throws IOException {
        recent.add(line);
        searchable = false;
        recentBytes += line.length() + LINE_BYTES;
        if (recentBytes >= memoryBytes) {
            spill();
        }
    }

    private void spill() throws IOException {
        TemporaryFile to = file == null ? new TemporaryFile() : file;
        file = to;
        recent.sort(null);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < recent.size(); i++) {
            text.append(recent.get(i)).append('\n');
            if (text.length() >= MAX_BUFFER_BYTES || i == recent.size() - 1) {
                to.write(ByteBuffer.wrap(text.toString().getBytes(US_ASCII)));
                fileBytes += text.length();
                text.setLength(0);
            }
        }
        runEnds.add(fileBytes);
        recent.clear();
        recentBytes = 0;
    }

    /** Returns a cursor at the first of the lines that were added so far. */
    public Cursor cursor() throws IOException {
        Iterator<String> inMemory = recent.stream().sorted().toList().iterator();
        List<Run> runs = new ArrayList<>(List.of(() -> inMemory.hasNext() ? inMemory.next() : null));
        int buffer = Math.clamp(memoryBytes / (runEnds.size() + 1), MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
        long start = 0;
        for (long end : runEnds) {
            runs.add(new FileRun(Objects.requireNonNull(file), start, end, buffer));
            start = end;
        }
        return new Cursor(runs);
    }

    /**
     * Returns the lines that begin with a prefix, in sorted order. Prefixes may come in any order. The first call after
     * an {@link #add} sorts all lines.
     */
    public List<String> startingWith(String prefix) throws IOException {
        sort();
        Run from = file == null ? inMemoryFrom(prefix) : inFileBefore(file, prefix);
        Cursor cursor = new Cursor(List.of(from));
        List<String> lines = new ArrayList<>();
        while (cursor.seek(prefix)) {
            lines.add(Objects.requireNonNull(cursor.next()));
        }
        return lines;
    }

    /** Sorts all lines now. Until the next {@link #add}, cursors and searches can then be used side by side. */
    public void sort() throws IOException {
        if (!searchable) {
            mergeRuns();
            searchable = true;
        }
    }

    /** Leaves all lines in one sorted run, in memory or in a file. */
    private void mergeRuns() throws IOException {
        recent.sort(null);
        if (file == null) {
            return;
        }
        Cursor all = cursor();
        try (TemporaryFile _ = file) {
            file = null;
            fileBytes = 0;
            recent.clear();
            recentBytes = 0;
            for (String line = all.next(); line != null; line = all.next()) {
                add(line);
            }
            spill();
        }
        runEnds.clear();
        runEnds.add(fileBytes);
    }

    private Run inMemoryFrom(String prefix) {
        int at = Collections.binarySearch(recent, prefix);
        Iterator<String> lines = recent.listIterator(at < 0 ? -at - 1 : at);
        return () -> lines.hasNext() ? lines.next() : null;
    }

    /** Returns a run that begins shortly before the first line with a prefix. */
    private Run inFileBefore(TemporaryFile in, String prefix) throws IOException {
        long low = 0;
        for (long high = fileBytes; high - low > SEARCH_BYTES; ) {
            long middle = (low + high) >>> 1;
            String line = afterOffset(in, middle).next();
            if (line != null && line.compareTo(prefix) < 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return afterOffset(in, low);
    }

    private Run afterOffset(TemporaryFile in, long offset) throws IOException {
        Run run = new FileRun(in, offset, fileBytes, SEARCH_BYTES);
        if (offset > 0) {
            // The offset may be in the middle of a line.
            run.next();
        }
        return run;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    @FunctionalInterface
    private interface Run {
        /** Returns the next line of this run, or null at its end. */
        @Nullable
        String next() throws IOException;
    }

    private static final class FileRun implements Run {
        private final TemporaryFile file;
        private final long end;
        private final ByteBuffer buffer;
        private long position;

        FileRun(TemporaryFile file, long start, long end, int bufferBytes) {
            this.file = file;
            this.position = start;
            this.end = end;
            this.buffer = ByteBuffer.allocate(bufferBytes).limit(0);
        }

        @Override
        public @Nullable String next() throws IOException {
            String line = "";
            while (buffer.hasRemaining() || fill()) {
                byte[] bytes = buffer.array();
                int from = buffer.position();
                int to = from;
                while (to < buffer.limit() && bytes[to] != '\n') {
                    to++;
                }
                line = line.concat(new String(bytes, from, to - from, US_ASCII));
                buffer.position(Math.min(to + 1, buffer.limit()));
                if (to < buffer.limit()) {
                    return line;
                }
            }
            return null;
        }

        private boolean fill() throws IOException {
            file.read(position, buffer.clear().limit((int) Math.min(buffer.capacity(), end - position)));
            position += buffer.flip().limit();
            return buffer.hasRemaining();
        }
    }

    /** Returns the lines in sorted order, without duplicates. It only moves forward. */
    public static final class Cursor {
        private record Head(String line, Run run) {}

        private final PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::line));
        private String sought = "";

        private Cursor(List<Run> runs) throws IOException {
            for (Run run : runs) {
                advance(run);
            }
        }

        private void advance(Run run) throws IOException {
            String line = run.next();
            if (line != null) {
                heads.add(new Head(line, run));
            }
        }

        /** Returns the line that {@link #next} will return. */
        public @Nullable String peek() {
            Head head = heads.peek();
            return head == null ? null : head.line;
        }

        /** Returns the next line, or null at the end. */
        public @Nullable String next() throws IOException {
            String line = peek();
            while (line != null && line.equals(peek())) {
                advance(heads.remove().run);
            }
            return line;
        }

        /** Skips the lines that sort before a prefix, and returns whether the next line begins with it. */
        public boolean seek(String prefix) throws IOException {
            if (prefix.compareTo(sought) < 0) {
                // The cursor cannot go back. Fail rather than wrongly report that no line has the prefix, which would
                // make the caller delete contents.
                throw new IllegalStateException("cannot seek backwards from '" + sought + "' to '" + prefix + "'");
            }
            sought = prefix;
            String line = peek();
            for (; line != null && line.compareTo(prefix) < 0; line = peek()) {
                next();
            }
            return line != null && line.startsWith(prefix);
        }
    }
}
