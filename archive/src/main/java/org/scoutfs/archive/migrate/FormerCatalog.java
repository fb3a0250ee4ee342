package org.scoutfs.archive.migrate;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.StoreHistory;

/**
 * The catalog that one store has written for itself.
 *
 * @param writer the id of that store
 * @param folder empty for a store's own catalog, and {@code retired/ID/} for one that it has inherited
 */
record FormerCatalog(ObjectStorage storage, long writer, String folder) {
    static final String RETIRED = "retired/";

    private static final Pattern STATE =
            Pattern.compile("catalog/(states|ended)/(\\d{12})-(\\p{XDigit}{8})-(\\p{XDigit}{16})-(\\p{XDigit}{16})");

    /** Returns a store's own catalog, and those that it has inherited, even if only their notes are left. */
    static List<FormerCatalog> in(ObjectStorage storage, long storeId) throws IOException {
        Set<String> ids = new TreeSet<>();
        for (String folder : List.of(RETIRED, "expected/" + RETIRED)) {
            storage.forEach(folder, object -> {
                ids.add(object.name().substring(folder.length()).split("/", 2)[0]);
                return true;
            });
        }
        List<FormerCatalog> all = new ArrayList<>(List.of(new FormerCatalog(storage, storeId, "")));
        ids.stream()
                .filter(id -> id.matches("\\p{XDigit}{16}"))
                .forEach(id ->
                        all.add(new FormerCatalog(storage, HexFormat.fromHexDigitsToLong(id), RETIRED + id + "/")));
        return all;
    }

    /** Parses the former name of a state. Returns null if it is not such a name. */
    static @Nullable CatalogState parse(String name, HistoryId history, long storedSeconds) {
        Matcher m = STATE.matcher(name);
        return m.matches()
                ? new CatalogState(
                        history,
                        Long.parseLong(m.group(2)),
                        HexFormat.fromHexDigits(m.group(3)),
                        HexFormat.fromHexDigitsToLong(m.group(4)),
                        HexFormat.fromHexDigitsToLong(m.group(5)),
                        m.group(1).equals("ended"),
                        Math.max(1, storedSeconds))
                : null;
    }

    /**
     * Returns the states in the histories to which they belong, each with the name of its object within the folder.
     *
     * @param expected gets the states that should be there. What it knows already keeps the histories as an earlier run
     *     has divided them
     */
    Map<CatalogState, String> states(ExpectedStates expected) throws IOException {
        NavigableMap<CatalogState, String> listed = new TreeMap<>();
        for (String kind : List.of("catalog/states/", "catalog/ended/")) {
            storage.forEach(folder + kind, object -> {
                String name = object.name().substring(folder.length());
                CatalogState state = parse(name, new HistoryId(0, writer), object.modifiedSeconds());
                return state == null || listed.put(state, name) == null;
            });
        }
        NavigableSet<Integer> begins = begins(listed.keySet());
        expected.reached().keySet().stream()
                .filter(history -> history.store() == writer)
                .forEach(history -> begins.add((int) history.number()));
        Map<CatalogState, String> states = new HashMap<>();
        listed.forEach((state, name) -> states.put(
                parse(name, new HistoryId(begins.floor(state.number()), writer), state.storedSeconds()), name));
        expect(listed.keySet(), begins, expected);
        return states;
    }

    private void expect(Set<CatalogState> listed, NavigableSet<Integer> begins, ExpectedStates expected)
            throws IOException {
        Fields kept = Fields.read(storage, "expected/" + folder + "kept");
        BitSet numbers = expectedNumbers(listed, kept);
        int pruned = kept == null ? 0 : (int) kept.number("through") + 1;
        for (int begin : begins) {
            HistoryId history = new HistoryId(begin, writer);
            int end = Math.min(numbers.length(), Objects.requireNonNullElse(begins.higher(begin), Integer.MAX_VALUE));
            if (begin < end) {
                // After an earlier run, a gap may be a former object that is no longer needed. Only the note then shows
                // that the earlier release has pruned a state.
                int through = expected.reached().containsKey(history) ? Math.clamp(pruned, begin, end) : end;
                BitSet dropped = new BitSet();
                dropped.set(begin, through);
                dropped.andNot(numbers);
                dropped.set(0, begin);
                expected.drop(history, dropped);
                expected.expect(history, end - 1);
            }
        }
    }

    /** A store may have no record of its histories, so a falling seq also begins one. */
    private NavigableSet<Integer> begins(Set<CatalogState> sorted) throws IOException {
        NavigableSet<Integer> begins = new TreeSet<>(List.of(0));
        try {
            begins.addAll(
                    StoreHistory.parse(storage.get(folder + StoreHistory.NAME)).begins());
        } catch (NoSuchFileException e) {
            // The seqs alone divide the states.
        }
        CatalogState before = null;
        for (CatalogState state : sorted) {
            if (before != null
                    && before.number() != state.number()
                    && Long.compareUnsigned(state.seq(), before.seq()) < 0
                    && begins.floor(state.number()) <= before.number()) {
                begins.add(state.number());
            }
            before = state;
        }
        return begins;
    }

    /** Returns the numbers of the states that are there, or should be. */
    private BitSet expectedNumbers(Set<CatalogState> listed, @Nullable Fields kept) throws IOException {
        BitSet numbers = new BitSet();
        listed.forEach(state -> numbers.set(state.number()));
        Fields latest = Fields.read(storage, "expected/" + folder + "latest");
        int last = latest == null ? -1 : (int) latest.number("number");
        if (kept == null) {
            if (last >= numbers.length()) {
                numbers.set(last);
            }
            return numbers;
        }
        for (String run : kept.list("run")) {
            String[] ends = run.split(" ", -1);
            numbers.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
        }
        numbers.set(Math.min((int) kept.number("through"), last) + 1, last + 1);
        return numbers;
    }
}
