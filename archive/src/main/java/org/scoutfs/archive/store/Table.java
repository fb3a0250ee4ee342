package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.BlockCache;
import org.scoutfs.archive.catalog.MergeRule;
import org.scoutfs.archive.catalog.MergedCursor;
import org.scoutfs.archive.catalog.RecordCursor;
import org.scoutfs.archive.catalog.RecordKeys;
import org.scoutfs.archive.catalog.RecordSorter;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.catalog.SegmentBytes;
import org.scoutfs.archive.catalog.SegmentCursor;
import org.scoutfs.archive.catalog.SegmentReader;
import org.scoutfs.archive.catalog.SegmentWriter;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.host.HostClock;

/**
 * The table of a store: it has the address of each copy that is not where its record says, by the name of the contents.
 * It consists of immutable segments {@code table/NUMBER-ID}, and the row in the highest one counts. Any process may add
 * rows or merge segments. A damaged segment counts as empty, since upkeep finds its copies again. Thread-safe.
 */
public final class Table {
    public static final String FOLDER = "table/";

    /** The address of contents that a full store has given up on purpose, although a state names them. */
    public static final CopyLocation.Part GIVEN_UP = new CopyLocation.Part("given-up", 0, ObjectTable.FOOTER_BYTES);

    private static final Pattern NAME = Pattern.compile(FOLDER + "(\\p{XDigit}{8})-(\\p{XDigit}{16})");
    private static final MergeRule RULE = new MergeRule(4);

    /** An attempt to add rows fails only if another process has added some, which a busy one does again and again. */
    private static final int MAX_ATTEMPTS = 100;

    /** The highest number that a clock gives a segment. One that is far ahead leaves room for the next ones. */
    private static final int MAX_TIME = Integer.MAX_VALUE - (1 << 28);

    private static final int CACHED_BLOCKS = 16;
    private static final int READ_AHEAD_BYTES = 1 << 20;
    private static final long MEMORY_BYTES = 16 << 20;

    /** A restore may ask for millions of names that the table lacks. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<ObjectStorage> storage;
    private final LongSupplier ids;
    private final ReentrantLock lock = new ReentrantLock();
    private final BlockCache cache = new BlockCache(CACHED_BLOCKS);

    /** The segments that lookups use, newest first. It is used under the lock. */
    private Map<Listed, SegmentReader> open = Map.of();

    /** When {@link #find} last listed the segments. */
    private volatile @Nullable Long listedNanos;

    /**
     * One row.
     *
     * @param at the copy. Its own name has another digest if it leaves out the holes of the file in another way
     */
    public record Row(ObjectName name, CopyLocation at) {
        private CatalogRecord encode() {
            return key(name, (name + " " + at).getBytes(US_ASCII));
        }

        private static Row decode(CatalogRecord record) {
            String[] words = new String(record.value(), US_ASCII).split(" ", 2);
            return new Row(Objects.requireNonNull(ObjectName.parse(words[0])), CopyLocation.parse(words[1]));
        }
    }

    /** Collects rows in bounded memory. Of several rows for one name, the last counts. Not thread-safe. */
    public static final class Rows implements AutoCloseable {
        private RecordSorter sorted = new RecordSorter(MEMORY_BYTES);

        public void add(ObjectName name, CopyLocation at) throws IOException {
            sorted.add(new Row(name, at).encode());
        }

        public boolean isEmpty() {
            return sorted.unpacked() == 0;
        }

        /** Writes the rows as a segment. There must be at least one. */
        public Segment write(SegmentWriter.Sink sink, long id) throws IOException {
            return Table.write(sorted.sorted(), sink, id);
        }

        /** Forgets the rows. More may be added afterwards. */
        @Override
        public void close() throws IOException {
            sorted.close();
            sorted = new RecordSorter(MEMORY_BYTES);
        }
    }

    /** Receives rows. */
    @FunctionalInterface
    public interface Visitor {
        void row(Row row) throws IOException;
    }

    /** An operation on copies that are all expected in the same storage object. */
    @FunctionalInterface
    interface Attempt {
        /**
         * Returns false if the copies are not there.
         *
         * @param together the locations to try, each with the location that its record has
         */
        boolean succeeds(Map<CopyLocation, CopyLocation> together) throws IOException;
    }

    private record Listed(int number, Segment segment) {
        String name() {
            return Table.name(number, segment.id());
        }
    }

    /** @param ids returns an id for a segment that no other one has */
    Table(Supplier<ObjectStorage> storage, LongSupplier ids) {
        this.storage = storage;
        this.ids = ids;
    }

    /** Returns the name of a segment's object. */
    public static String name(int number, long id) {
        return FOLDER + HexFormat.of().toHexDigits(number) + "-"
                + HexFormat.of().toHexDigits(id);
    }

    /** The digest covers the data version, so its first 64 bits tell the versions of an inode apart. */
    private static CatalogRecord key(ObjectName name, byte[] value) {
        return new CatalogRecord(
                name.ino(), CatalogRecord.Kind.INODE, HexFormat.fromHexDigitsToLong(name.digest(), 0, 16), value);
    }

    /** Returns where the store has some contents, or null. A row that is some seconds old may not be seen yet. */
    public @Nullable CopyLocation find(ObjectName name, HostClock clock) throws IOException {
        CopyLocation known = lookUp(name);
        Long listed = listedNanos;
        if (known != null || listed != null && clock.nanoTime() - listed < FRESH_NANOS) {
            return known;
        }
        long now = clock.nanoTime();
        boolean any = refresh();
        listedNanos = now;
        return any ? lookUp(name) : null;
    }

    /**
     * Repeats an attempt that has failed where the table has its copies: first by the known rows, then by the latest.
     */
    void follow(Map<CopyLocation, CopyLocation> tried, Attempt attempt) throws IOException {
        Map<CopyLocation, CopyLocation> left = runAtRows(tried, attempt);
        if (!left.isEmpty() && refresh()) {
            runAtRows(left, attempt);
        }
    }

    /** Returns the copies that were not found, by the location that was tried last. */
    private Map<CopyLocation, CopyLocation> runAtRows(Map<CopyLocation, CopyLocation> tried, Attempt attempt)
            throws IOException {
        Map<CopyLocation, CopyLocation> lost = new LinkedHashMap<>();
        Map<String, Map<CopyLocation, CopyLocation>> moved = new LinkedHashMap<>();
        for (Map.Entry<CopyLocation, CopyLocation> one : tried.entrySet()) {
            CopyLocation row = lookUp(one.getValue().name());
            if (row == null || row.equals(one.getKey())) {
                lost.put(one.getKey(), one.getValue());
            } else {
                moved.computeIfAbsent(row.object(), _ -> new LinkedHashMap<>()).put(row, one.getValue());
            }
        }
        for (Map<CopyLocation, CopyLocation> together : moved.values()) {
            if (!attempt.succeeds(together)) {
                lost.putAll(together);
            }
        }
        return lost;
    }

    /** Returns a row of the segments that were last listed. It may be outdated. */
    public @Nullable CopyLocation lookUp(ObjectName name) throws IOException {
        lock.lock();
        try {
            for (SegmentReader segment : open.values()) {
                try {
                    CatalogRecord found = segment.get(key(name, new byte[0]));
                    if (found != null && Row.decode(found).name.equals(name)) {
                        return Row.decode(found).at;
                    }
                } catch (DamagedObjectException e) {
                    // After a merge, the next listing has the segment that has replaced this one.
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Lists the segments again, and returns whether there are any to look into. */
    public boolean refresh() throws IOException {
        lock.lock();
        try {
            for (List<Listed> listed = list(), before = null; !listed.equals(before); ) {
                Map<Listed, SegmentReader> next = new LinkedHashMap<>();
                for (Listed one : listed) {
                    try {
                        SegmentReader known = open.get(one);
                        next.put(one, known == null ? reader(one, cache) : known);
                    } catch (DamagedObjectException e) {
                        // Another listing shows whether the segment was merged just now.
                    }
                }
                open = next;
                before = listed;
                listed = next.size() == listed.size() ? listed : list();
            }
            return !open.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private List<Listed> list() throws IOException {
        List<Listed> all = new ArrayList<>();
        storage.get().forEach(FOLDER, object -> {
            Matcher name = NAME.matcher(object.name());
            return !name.matches()
                    || all.add(new Listed(
                            HexFormat.fromHexDigits(name.group(1)),
                            new Segment(HexFormat.fromHexDigitsToLong(name.group(2)), object.bytes(), 0, 0)));
        });
        return all.reversed();
    }

    private SegmentReader reader(Listed one, BlockCache blocks) throws IOException {
        return new SegmentReader(SegmentBytes.stored(storage.get(), one.name()), one.segment, blocks);
    }

    private RecordCursor cursor(Listed one) throws IOException {
        return new SegmentCursor(reader(one, new BlockCache(1)), READ_AHEAD_BYTES, RecordKeys.first(0));
    }

    /**
     * Visits the rows of all segments, the oldest first, so that a row replaces an earlier one of its name.
     *
     * @return the names of the segments that were read, each with whether it is sound
     */
    public Map<String, Boolean> forEach(Visitor visitor) throws IOException {
        Map<String, Boolean> read = new LinkedHashMap<>();
        for (List<Listed> listed = list(), before = List.of(); !listed.equals(before); ) {
            read.clear();
            for (Listed one : listed.reversed()) {
                read.put(one.name(), read(one, visitor));
            }
            before = listed;
            // A segment that has vanished was merged into a new one.
            listed = read.containsValue(false) ? list() : listed;
        }
        return read;
    }

    /** Returns whether the segment is sound. If not, lookups may not find even the rows that were visited. */
    private boolean read(Listed one, Visitor visitor) throws IOException {
        try {
            for (RecordCursor rows = cursor(one); rows.get() != null; rows.next()) {
                visitor.row(Row.decode(Objects.requireNonNull(rows.get())));
            }
            return true;
        } catch (DamagedObjectException e) {
            return false;
        }
    }

    /**
     * Adds rows durably, and empties them. Their copies must be durable already.
     *
     * @param nowSeconds the Unix time. It ranks the rows above those of a lost segment, in case that is put back
     */
    public void add(Rows rows, long nowSeconds) throws IOException {
        if (rows.isEmpty()) {
            return;
        }
        List<Listed> all = list();
        // A segment of another process may hold older rows that it has merged, so the new one must be above all others.
        for (int attempt = 1; ; attempt++) {
            int number =
                    Math.max(Math.clamp(nowSeconds / 2, 0, MAX_TIME), all.isEmpty() ? 0 : all.getFirst().number + 1);
            try {
                Listed own = save(number, rows.sorted.sorted(), rows.sorted.unpacked());
                all = list();
                if (attempt == MAX_ATTEMPTS
                        || all.stream()
                                .allMatch(
                                        one -> one.number < number || one.name().equals(own.name()))) {
                    break;
                }
            } catch (NoSuchFileException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                all = list();
            }
        }
        rows.close();
        List<Listed> due = all.subList(
                0, RULE.segmentsToMerge(all.stream().map(Listed::segment).toList()));
        try {
            merge(due);
        } catch (DamagedObjectException | NoSuchFileException e) {
            // Another process has merged these segments, or prune will replace the damaged one.
        }
    }

    private void merge(List<Listed> due) throws IOException {
        List<RecordCursor> cursors = new ArrayList<>();
        for (Listed one : due) {
            cursors.add(cursor(one));
        }
        if (!due.isEmpty()) {
            // A row takes at most 30 times as much without compression.
            long unpacked =
                    30 * due.stream().mapToLong(one -> one.segment.bytes()).sum();
            Listed _ = save(due.getFirst().number, new MergedCursor(cursors), unpacked);
            storage.get().delete(due.stream().map(Listed::name).toList());
        }
    }

    /** Replaces a damaged segment with one that has the rows before the damage. */
    public void salvage(String segment) throws IOException {
        try (Rows rows = new Rows()) {
            for (Listed one : list()) {
                boolean _ = one.name().equals(segment) && read(one, row -> rows.add(row.name, row.at));
            }
            replace(List.of(segment), rows);
        }
    }

    /** Returns the names of the segments that the table has now. */
    public Set<String> segments() throws IOException {
        return list().stream().map(Listed::name).collect(Collectors.toSet());
    }

    /** Replaces the segments that {@link #forEach} has returned with one that has these rows. Later rows stay. */
    public void replace(Collection<String> segments, Rows rows) throws IOException {
        int number = list().stream()
                .filter(one -> segments.contains(one.name()))
                .mapToInt(Listed::number)
                .max()
                .orElse(0);
        if (!rows.isEmpty()) {
            Listed _ = save(number, rows.sorted.sorted(), rows.sorted.unpacked());
        }
        storage.get().delete(segments);
    }

    /**
     * Writes a segment, and reads it back.
     *
     * @throws NoSuchFileException if another process has merged it before that
     */
    private Listed save(int number, RecordCursor rows, long unpacked) throws IOException {
        long id = ids.getAsLong();
        Listed saved;
        try (ObjectStorage.Upload upload = storage.get().create(name(number, id), SegmentWriter.maxBytes(unpacked))) {
            saved = new Listed(number, write(rows, upload::write, id));
            upload.finish();
        }
        try {
            storage.get().makeDurable(saved.name());
            RecordCursor back = cursor(saved);
            while (back.get() != null) {
                back.next();
            }
        } catch (IOException e) {
            throw storage.get().info(saved.name()) == null ? new NoSuchFileException(saved.name()) : e;
        }
        return saved;
    }

    private static Segment write(RecordCursor rows, SegmentWriter.Sink sink, long id) throws IOException {
        SegmentWriter writer = new SegmentWriter(sink, id, Deflater.BEST_SPEED);
        for (CatalogRecord row = rows.get(); row != null; row = rows.get()) {
            writer.add(row);
            rows.next();
        }
        return writer.finish();
    }
}
