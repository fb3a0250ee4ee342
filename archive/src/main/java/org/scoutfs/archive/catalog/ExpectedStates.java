package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.error.Counted;

/**
 * Knows which states the catalog should have, so that a lost state is not taken for a pruned one. Not thread-safe.
 *
 * <p>The states of a history have consecutive numbers. One note has the number of the state that the store got last.
 * The other has for each history a number that it has reached, and the numbers that prune has dropped. Both only grow,
 * so the notes of several stores are combined by {@link #add}. They are outside of the catalog's folder, so that they
 * outlast its loss. Of a history that the second note lacks, only the last state is expected. The volume keeps the
 * dropped numbers of each store too, in case that loses or refuses its note.
 */
public final class ExpectedStates {
    public static final String STATES = "expected/states";

    /**
     * The lifecycle rules of buckets let the many versions of this note expire by the prefix {@code expected/latest}.
     */
    private static final String LAST = "expected/latest-state";

    public static final List<String> NOTES = List.of(STATES, LAST);

    /** These limits keep the text for the volume within one attribute. */
    private static final int VOLUME_HISTORIES = 20;

    private static final int VOLUME_RUNS = 100;

    /** The highest number that is known of each history. */
    private final SortedMap<HistoryId, Integer> reached = new TreeMap<>();

    private final SortedMap<HistoryId, BitSet> dropped = new TreeMap<>();

    /** The histories of which all states are expected, except the dropped ones. */
    private final NavigableSet<HistoryId> whole = new TreeSet<>();

    /** Adds what the notes of a store say. A note that is lost or damaged says nothing. */
    public ExpectedStates add(ObjectStorage storage) throws IOException {
        Fields last = Fields.read(storage, LAST);
        if (last != null) {
            expect(HistoryId.parse(last.text("history")), (int) last.number("number"));
        }
        Fields note = Fields.read(storage, STATES);
        for (String line : note == null ? List.<String>of() : note.list("history")) {
            String[] words = line.split(" ", -1);
            expect(HistoryId.parse(words[0]), Integer.parseInt(words[1]));
            drop(HistoryId.parse(words[0]), runs(words));
        }
        return this;
    }

    /** Adds the numbers in a text of {@link #droppedText}. It makes no state expected. */
    public ExpectedStates addDropped(String text) {
        text.lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> dropped.computeIfAbsent(HistoryId.parse(words[0]), _ -> new BitSet())
                        .or(runs(words)));
        return this;
    }

    /**
     * Adds the volume's copy of the numbers that prune has dropped in one store. They count only for the states that
     * this store lacks, since it may have been put back to a time before that prune.
     *
     * @param text as {@link #droppedText} has returned it
     * @param ofStore the states that this store has
     */
    public ExpectedStates addOfVolume(String text, Collection<CatalogState> ofStore) {
        ExpectedStates own = new ExpectedStates().addDropped(text);
        ofStore.forEach(state -> own.dropped(state.history()).clear(state.number()));
        own.dropped.forEach((history, numbers) ->
                dropped.computeIfAbsent(history, _ -> new BitSet()).or(numbers));
        return this;
    }

    private static BitSet runs(String[] words) {
        BitSet numbers = new BitSet();
        for (int i = 2; i + 1 < words.length; i += 2) {
            numbers.set(Integer.parseInt(words[i]), Integer.parseInt(words[i + 1]) + 1);
        }
        return numbers;
    }

    /** Says that a history has had a state with this number. */
    public void expect(HistoryId history, int number) {
        reached.merge(history, number, Math::max);
    }

    /** Expects all states of a history from now on, except those with these numbers. */
    public void drop(HistoryId history, BitSet numbers) {
        expect(history, numbers.length() - 1);
        whole.add(history);
        dropped.computeIfAbsent(history, _ -> new BitSet()).or(numbers);
    }

    /** Stops expecting a state. */
    public void drop(CatalogState state) {
        BitSet number = new BitSet();
        number.set(state.number());
        drop(state.history(), number);
    }

    /** Stops expecting the states that are neither listed nor among some missing ones. */
    public void dropOthers(Collection<CatalogState> listed, Map<HistoryId, BitSet> missing) {
        numbers(listed).forEach((history, present) -> {
            BitSet others = new BitSet();
            others.set(0, present.length());
            others.andNot(present);
            others.andNot(missing.getOrDefault(history, new BitSet()));
            drop(history, others);
            expect(history, present.length() - 1);
        });
        missing(reached(), listed).forEach((history, numbers) -> {
            if (!missing.containsKey(history) && !history.equals(reached.lastKey())) {
                drop(history, numbers);
            }
        });
    }

    public boolean isDropped(CatalogState state) {
        return dropped(state.history()).get(state.number());
    }

    /** Returns the numbers that are dropped from a history. The caller must not change them. */
    public BitSet dropped(HistoryId history) {
        return dropped.getOrDefault(history, new BitSet());
    }

    /** Returns the highest number that is known of each history. */
    public SortedMap<HistoryId, Integer> reached() {
        return new TreeMap<>(reached);
    }

    /**
     * Returns the numbers of the expected states that a listing lacks, for each history that has any. While agents and
     * prune run, the listing must be newer than {@link #reached}, and older than the numbers that were dropped.
     */
    public SortedMap<HistoryId, BitSet> missing(Map<HistoryId, Integer> through, Collection<CatalogState> listed) {
        Map<HistoryId, BitSet> present = numbers(listed);
        SortedMap<HistoryId, BitSet> missing = new TreeMap<>();
        through.forEach((history, last) -> {
            BitSet there = present.getOrDefault(history, new BitSet());
            BitSet lacking = new BitSet();
            if (whole.contains(history)) {
                lacking.set(0, last + 1);
            } else if (last >= there.length()) {
                lacking.set(last);
            }
            lacking.andNot(there);
            lacking.andNot(dropped(history));
            if (!lacking.isEmpty()) {
                missing.put(history, lacking);
            }
        });
        return missing;
    }

    private static Map<HistoryId, BitSet> numbers(Collection<CatalogState> states) {
        Map<HistoryId, BitSet> numbers = new HashMap<>();
        states.forEach(state ->
                numbers.computeIfAbsent(state.history(), _ -> new BitSet()).set(state.number()));
        return numbers;
    }

    /** Returns the text of the note {@link #STATES}. */
    public byte[] encode() {
        List<String> lines =
                whole.stream().map(history -> line(history, Integer.MAX_VALUE)).toList();
        return new Fields().withList("history", lines).encode();
    }

    /** Returns the oldest runs of dropped numbers in the latest histories. The first run has the expired states. */
    public String droppedText() {
        return dropped.reversed().keySet().stream()
                .filter(history -> !dropped(history).isEmpty())
                .limit(VOLUME_HISTORIES)
                .map(history -> line(history, VOLUME_RUNS) + "\n")
                .collect(Collectors.joining());
    }

    private String line(HistoryId history, int maxRuns) {
        BitSet numbers = dropped(history);
        StringBuilder line = new StringBuilder(history + " " + reached.getOrDefault(history, numbers.length() - 1));
        for (int first = numbers.nextSetBit(0), run = 0;
                first >= 0 && run < maxRuns;
                first = numbers.nextSetBit(numbers.nextClearBit(first)), run++) {
            line.append(' ').append(first).append(' ').append(numbers.nextClearBit(first) - 1);
        }
        return line.toString();
    }

    /** Adds what is known here to the note of a store, unless that has it all. */
    public void save(ObjectStorage storage) throws IOException {
        ExpectedStates stored = new ExpectedStates().add(storage);
        Map<HistoryId, BitSet> before = new TreeMap<>();
        stored.dropped.forEach((history, numbers) -> before.put(history, (BitSet) numbers.clone()));
        whole.forEach(history -> stored.drop(history, dropped(history)));
        reached.forEach(stored::expect);
        if (!stored.dropped.equals(before)) {
            storage.put(STATES, stored.encode());
        }
    }

    /** Notes in a store that it should have all states of a history up to one. Its next state gets a higher number. */
    public static void expectThrough(ObjectStorage storage, CatalogState state) throws IOException {
        ExpectedStates all = new ExpectedStates();
        all.drop(state.history(), new BitSet());
        all.expect(state.history(), state.number());
        all.save(storage);
        if (state.number() == 0 || last(storage, state.history()) < state.number()) {
            saveLast(storage, state);
        }
    }

    /**
     * Notes in a store that it has got a state. With the first state of a history, all its further ones are expected.
     */
    public static void published(ObjectStorage storage, CatalogState state) throws IOException {
        if (state.number() == 0) {
            expectThrough(storage, state);
        } else {
            saveLast(storage, state);
        }
    }

    private static void saveLast(ObjectStorage storage, CatalogState state) throws IOException {
        storage.put(
                LAST,
                new Fields()
                        .with("history", state.history())
                        .with("number", state.number())
                        .encode());
    }

    /** Returns the number of the state that a store got last, if it is of this history; else -1. */
    static int last(ObjectStorage storage, HistoryId history) throws IOException {
        Fields last = Fields.read(storage, LAST);
        return last != null && last.text("history").equals(history.toString()) ? (int) last.number("number") : -1;
    }

    /** Returns a sentence that names missing states. */
    public static String describe(SortedMap<HistoryId, BitSet> missing, String where) {
        int count = missing.values().stream().mapToInt(BitSet::cardinality).sum();
        return Counted.of(count, "state") + " of the catalog in " + where + (count == 1 ? " is" : " are")
                + " missing (the first has -%08x- in its name, in %s%s)"
                        .formatted(
                                missing.firstEntry().getValue().nextSetBit(0), CatalogState.FOLDER, missing.firstKey());
    }
}
