package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.upkeep.Promise.Duty;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.error.FsException;

/**
 * What is wanted of one store, joined with what it holds. It reads the table and a listing, and no contents. A store on
 * tape has no listing, so each of its records counts as held. Not thread-safe.
 */
final class Join implements AutoCloseable {
    /** The most memory for the indexes of the packs that are requested together. */
    private static final long TOGETHER_BYTES = 8 << 20;

    private static final int MAX_KNOWN_OBJECTS = 1024;

    /** The table keeps changing while another process repairs or retires. */
    private static final int MAX_ATTEMPTS = 3;

    final ArchiveStore store;
    final Wants wants;

    /** The wanted copies that the store has. */
    final Rows held;

    /** The copies that it must have, and lacks. */
    final Rows missing;

    final Listing objects = new Listing(Wants.MEMORY_BYTES);

    private final Promise promise;

    /** Lines {@code KEY NAME ORDER LOCATION} for the rows of the table, of which the last for a name counts. */
    private final SortedLines table = new SortedLines(Wants.MEMORY_BYTES);

    /** The segments of the table, each with whether it is sound. */
    private Map<String, Boolean> segments = Map.of();

    private long tableRows;
    private boolean isWhole;
    private boolean isListed;
    private final Map<String, Optional<ObjectStorage.Info>> known = new HashMap<>();
    private final Map<String, Optional<ObjectStorage.Info>> asked = new HashMap<>();

    /** Receives an object with contents. */
    @FunctionalInterface
    interface Visitor {
        /**
         * @param rows the wanted copies in it
         * @param others its other copies; null if it may have some, and its index cannot be read
         */
        void object(ObjectStorage.Info object, List<Row> rows, @Nullable List<CopyLocation> others)
                throws FsException, IOException;
    }

    private Join(ArchiveStore store, Wants wants, Promise promise) {
        this.store = store;
        this.wants = wants;
        this.promise = promise;
        this.held = new Rows(wants);
        this.missing = new Rows(wants);
    }

    /**
     * Joins the wants with a listing. They must be complete, since only older copies are sure to be listed.
     *
     * @param lists false to list nothing and read only the rows that are needed, so that only reading shows what is
     *     missing. That is cheaper for a few files
     */
    static Join of(ArchiveStore store, Wants wants, Promise promise, boolean lists) throws FsException, IOException {
        for (int attempt = 1; ; attempt++) {
            Join join = new Join(store, wants, promise);
            try {
                join.fill(lists);
                // A prune may have moved copies, and deleted their pack, between the table and the listing.
                if (!lists
                        || join.missing.count() == 0
                        || attempt == MAX_ATTEMPTS
                        || store.table().segments().equals(join.segments.keySet())) {
                    return join;
                }
            } catch (FsException | IOException | RuntimeException e) {
                join.close();
                throw e;
            }
            join.close();
        }
    }

    private void fill(boolean lists) throws FsException, IOException {
        isWhole = lists;
        if (isWhole) {
            segments = store.table()
                    .forEach(row ->
                            table.add(key(row.name()) + HexFormat.of().toHexDigits(tableRows++) + " " + row.at()));
        } else {
            boolean _ = store.table().refresh();
        }
        if (isWhole && !store.layout().needsDrives()) {
            list(ObjectStorage.CONTENTS);
            isListed = true;
        }
        wants.forEach(this::addRows);
    }

    private void addRows(List<Want> version) throws IOException {
        Set<Map.Entry<ObjectName, CopyLocation>> added = new HashSet<>();
        // Of the records that lead to one copy, that of this store gets the row: it gets the mark if that is damaged.
        for (Want want : version.stream()
                .sorted(Comparator.comparing(Want::kind)
                        .thenComparing(one -> one.record().store() != store.id()))
                .toList()) {
            Duty duty = promise.of(want);
            CopyLocation at = duty == Duty.NONE ? null : locate(want);
            at = at == null && isListed && isOwed(want, version) ? askFor(want) : at;
            CopyLocation hint = want.record().location();
            if (at != null && added.add(Map.entry(hint.name(), at))) {
                held.add(new Row(want, at));
            } else if (at == null && isOwed(want, version) && added.add(Map.entry(hint.name(), hint))) {
                String what = want.record().store() == store.id()
                        ? "object " + Storages.where(store.location(), hint.object())
                        : "its inherited copy in " + store.location();
                missing.add(new Row(want, hint, what + " is missing or was cut short"));
            }
        }
    }

    /** Asks the store for a copy that its listing lacks, since a listing may be late. Returns null if it is missing. */
    private @Nullable CopyLocation askFor(Want want) throws IOException {
        CopyLocation row = row(want.record().object());
        CopyLocation at = row == null && want.record().store() == store.id()
                ? want.record().location()
                : row;
        if (at == null || Table.GIVEN_UP.equals(at.in()) || listed(at.object()) != null) {
            return null;
        }
        if (!asked.containsKey(at.object())) {
            if (asked.size() == MAX_KNOWN_OBJECTS) {
                asked.clear();
            }
            asked.put(at.object(), Optional.ofNullable(store.storage().info(at.object())));
        }
        return Objects.requireNonNull(asked.get(at.object()))
                        .filter(object -> fits(at, object))
                        .isPresent()
                ? at
                : null;
    }

    private static boolean fits(CopyLocation at, ObjectStorage.Info object) {
        return !object.hasLength() || at.fits(object.bytes());
    }

    /** Lists some folders, unless all of the store was listed. */
    void list(Collection<String> folders) throws IOException {
        if (!isListed) {
            for (String folder : folders) {
                objects.add(store.storage(), folder);
            }
            known.clear();
            // A directory that is not mounted looks empty.
            store.check(Need.READ);
        }
    }

    /** Returns the names of the damaged segments of the table. */
    List<String> damagedSegments() {
        return segments.keySet().stream()
                .filter(name -> !segments.getOrDefault(name, true))
                .toList();
    }

    boolean isListed() {
        return isListed;
    }

    /** Returns whether it is damage if the store lacks a copy. */
    boolean isOwed(Want want, List<Want> version) throws IOException {
        if (promise.of(want) != Duty.HAVE) {
            return false;
        }
        CopyLocation row = row(want.record().object());
        boolean isGivenUp = row != null && Table.GIVEN_UP.equals(row.in()) && !want.isPresent();
        return !isGivenUp && !isCovered(want, version);
    }

    /** Returns whether the inode with a record of another store has a record of this store too, which a reader uses. */
    private boolean isCovered(Want want, List<Want> version) throws IOException {
        for (Want own : want.record().store() == store.id() ? List.<Want>of() : version) {
            if (own.record().store() == store.id()
                    && Objects.equals(own.state(), want.state())
                    && own.isTwin(want)
                    && (promise.of(own) == Duty.HAVE || locate(own) != null)) {
                return true;
            }
        }
        return false;
    }

    private static String key(ObjectName name) {
        return Wants.key(name.ino(), name.version()) + name.digest() + " ";
    }

    private @Nullable CopyLocation row(ObjectName name) throws IOException {
        if (!isWhole) {
            return store.table().lookUp(name);
        }
        List<String> rows = tableRows == 0 ? List.of() : table.startingWith(key(name));
        return rows.isEmpty() ? null : CopyLocation.parse(rows.getLast().split(" ", 3)[2]);
    }

    /** Returns where the table has some contents, if the store has that object. */
    @Nullable
    CopyLocation inTable(ObjectName name) throws IOException {
        CopyLocation row = row(name);
        CopyLocation moved = row == null || row.name().equals(name) ? null : row(row.name());
        return moved != null && isThere(moved) ? moved : row != null && isThere(row) ? row : null;
    }

    /**
     * Returns where the store has a wanted copy; null if it lacks it. A row is newer than a record, and comes first.
     */
    @Nullable
    CopyLocation locate(Want want) throws IOException {
        CopyLocation row = inTable(want.record().object());
        CopyLocation hint = want.record().location();
        return row != null ? row : want.record().store() == store.id() && isThere(hint) ? hint : null;
    }

    private boolean isThere(CopyLocation at) throws IOException {
        ObjectStorage.Info object = isListed ? listed(at.object()) : null;
        return isListed ? object != null && fits(at, object) : !Table.GIVEN_UP.equals(at.in());
    }

    /** Returns an object as the listing has it; null if it lacks it. */
    ObjectStorage.@Nullable Info listed(String name) throws IOException {
        if (!known.containsKey(name)) {
            if (known.size() == MAX_KNOWN_OBJECTS) {
                known.clear();
            }
            known.put(name, Optional.ofNullable(objects.find(name)));
        }
        return Objects.requireNonNull(known.get(name)).orElse(null);
    }

    /** Returns the wants of a copy's version that this store has any duty for. */
    List<Want> wantsOf(ObjectName name) throws IOException {
        List<Want> some = new ArrayList<>();
        for (Want want : wants.of(name.ino(), name.version())) {
            if (promise.of(want) != Duty.NONE) {
                some.add(want);
            }
        }
        return some;
    }

    /** Returns whether a copy to which no row leads may be the only one of a wanted version in this store. */
    boolean mayBeOnly(CopyLocation copy, List<Want> version) throws IOException {
        for (Want want : version) {
            // Another store's copy of a sparse file may have another digest.
            if (locate(want) == null
                    && !isCovered(want, version)
                    && (want.record().store() != store.id()
                            || copy.name().digest().isEmpty()
                            || copy.name().equals(want.record().object()))) {
                return true;
            }
        }
        return false;
    }

    /** Adds a row for such a copy if it is the only one, and has a wanted name. */
    void adopt(CopyLocation copy, List<Want> version, Table.Rows to) throws IOException {
        if (version.stream().anyMatch(want -> want.record().object().equals(copy.name()))
                && mayBeOnly(copy, version)
                && inTable(copy.name()) == null) {
            to.add(copy.name(), copy);
        }
    }

    /** Returns whether the store has a wanted copy, and keeps it. */
    boolean keeps(Want want) throws IOException {
        return promise.of(want) != Duty.NONE && locate(want) != null;
    }

    /** Returns whether the store has a wanted copy, or its lack is damage. */
    boolean holdsOrOwes(Want want, List<Want> version) throws IOException {
        return keeps(want) || isOwed(want, version);
    }

    /**
     * Visits the objects with contents in the order of their names. It reads an index only if the rows do not fill the
     * pack.
     */
    void forEachObject(Visitor visitor) throws FsException, IOException {
        forEachObject("", visitor);
    }

    /** Visits those objects whose names begin with a prefix. */
    void forEachObject(String prefix, Visitor visitor) throws FsException, IOException {
        Rows.ByObject rows = held.byObject();
        SequencedMap<ObjectStorage.Info, List<Row>> together = new LinkedHashMap<>();
        long[] bytes = {0};
        objects.forEach(object -> {
            if (object.name().startsWith(prefix) && ArchiveStore.holdsCopies(object.name())) {
                together.put(object, rows.in(object.name()));
                bytes[0] += Math.clamp(object.bytes(), 8 << 10, PackIndex.READ_BYTES)
                        + 512L * together.lastEntry().getValue().size();
            }
            if (bytes[0] >= TOGETHER_BYTES) {
                visit(together, visitor);
                bytes[0] = 0;
            }
        });
        visit(together, visitor);
    }

    private void visit(SequencedMap<ObjectStorage.Info, List<Row>> together, Visitor visitor)
            throws FsException, IOException {
        List<ObjectStorage.Info> open = together.keySet().stream()
                .filter(object -> !isFilledBy(object, Objects.requireNonNull(together.get(object))))
                .toList();
        try (OrderedRequests<ObjectStorage.Info, List<CopyLocation>> indexes =
                new OrderedRequests<>(store.storage().requestLink(), open, store::copiesIn)) {
            int next = 0;
            for (Map.Entry<ObjectStorage.Info, List<Row>> object : together.entrySet()) {
                List<CopyLocation> others = List.of();
                if (next < open.size() && open.get(next).equals(object.getKey())) {
                    Set<CopyLocation> wanted =
                            object.getValue().stream().map(Row::at).collect(Collectors.toSet());
                    try {
                        others = indexes.get(next++).stream()
                                .filter(copy -> !wanted.contains(copy))
                                .toList();
                    } catch (ObjectException e) {
                        others = null;
                    }
                }
                visitor.object(object.getKey(), object.getValue(), others);
            }
        }
        together.clear();
    }

    private static boolean isFilledBy(ObjectStorage.Info object, List<Row> rows) {
        return !rows.isEmpty()
                && (!rows.getFirst().at().isInPack()
                        || PackIndex.packBytes(
                                        rows.stream().map(Row::at).distinct().toList())
                                == object.bytes());
    }

    /** Replaces the table with its rows that still lead somewhere, if most do not or a segment is damaged. */
    void compactTable() throws IOException {
        long live = 0;
        table.sort();
        try (Table.Rows rows = new Table.Rows()) {
            SortedLines.Cursor cursor = table.cursor();
            for (String line = cursor.next(); line != null; line = cursor.next()) {
                String[] words = line.split(" ", 3);
                CopyLocation at = CopyLocation.parse(words[2]);
                ObjectName name = new ObjectName(at.name().ino(), at.name().version(), words[0].substring(32));
                if (!cursor.seek(words[0] + " ")
                        && (Table.GIVEN_UP.equals(at.in()) ? !wantsOf(name).isEmpty() : inTable(name) != null)) {
                    rows.add(name, at);
                    live++;
                }
            }
            if (missing.count() == 0
                    && (live < tableRows / 2 || live == 0 && tableRows > 0 || segments.containsValue(false))) {
                store.table().replace(segments.keySet(), rows);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (held;
                missing;
                objects) {
            table.close();
        }
    }
}
