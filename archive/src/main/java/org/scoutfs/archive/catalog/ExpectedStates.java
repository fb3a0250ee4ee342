package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.error.Counted;

/**
 * Knows which states a catalog should have, so that a lost state is not taken for a pruned one. Thread-safe.
 *
 * <p>States have consecutive numbers. The process that publishes a state notes its number afterwards, and prune notes
 * the numbers that stay before it removes any. Both notes are outside of the catalog's folder, so that they outlast its
 * loss. A note that is lost or damaged expects nothing until it is written again.
 */
public final class ExpectedStates {
    public static final String FOLDER = "expected/";

    private static final String LATEST = FOLDER + "latest";
    private static final String KEPT = FOLDER + "kept";

    private final ObjectStorage storage;

    /** What {@link #keepOnly} has last written. */
    private volatile @Nullable Kept written;

    /** The states that stay, among those with numbers up to {@code through}. */
    private record Kept(int through, BitSet numbers) {}

    public ExpectedStates(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Returns the numbers of the states that should be there, and are not. Agents and prune may run meanwhile. */
    public BitSet missing() throws IOException {
        // The end is read before the listing, because agents add states. The kept ones are read after it, because prune
        // removes states.
        Kept before = kept();
        int last = Math.max(latest(), before == null ? -1 : before.through);
        BitSet present = present();
        Kept kept = kept();
        BitSet expected = new BitSet();
        if (kept != null) {
            expected.or(kept.numbers);
            expected.set(Math.min(kept.through, last) + 1, last + 1);
        } else if (last >= present.length()) {
            expected.set(last);
        }
        expected.andNot(present);
        return expected.get(0, last + 1);
    }

    /** Returns whether the latest state is among the {@linkplain #missing missing} ones. */
    public boolean lacksLatest() throws IOException {
        BitSet missing = missing();
        return !missing.isEmpty() && missing.length() > present().length();
    }

    /** Returns whether there is neither a state nor a note. */
    public boolean isBlank() throws IOException {
        return latest() < 0 && kept() == null && present().isEmpty();
    }

    private BitSet present() throws IOException {
        return numbers(new StoredStates(storage).listAll());
    }

    static BitSet numbers(Collection<CatalogState> states) {
        BitSet numbers = new BitSet();
        states.forEach(state -> numbers.set(state.number()));
        return numbers;
    }

    /** Expects the states that are there now, if the catalog has no note of them. */
    public void begin() throws IOException {
        if (kept() != null) {
            return;
        }
        // A prune that runs now may remove listed states, so the listing is repeated until it has not changed.
        BitSet noted = null;
        for (BitSet present = present(); !present.equals(noted); present = present()) {
            write(present.length() - 1, present);
            noted = present;
        }
    }

    /**
     * Returns the number for a new state, at least {@code wanted}. It is never that of a lost latest state, which would
     * hide the loss.
     */
    int nextNumber(int wanted) throws IOException {
        int latest = latest();
        return latest >= wanted && present().length() <= latest ? latest + 1 : wanted;
    }

    /** Expects a state and all that were published since the last prune. */
    public void published(int number) throws IOException {
        storage.put(LATEST, new Fields().with("number", number).encode());
    }

    /**
     * Expects only these among the states with numbers up to {@code through}. Call it before the others are removed.
     */
    void keepOnly(int through, BitSet numbers) throws IOException {
        Kept before = kept();
        Kept next = new Kept(Math.max(through, before == null ? -1 : before.through), numbers);
        try {
            if (!next.equals(before)) {
                written = next;
                write(next.through, numbers);
            }
        } catch (IOException e) {
            // A full store takes no note, and needs prune most. The old note would report the pruned states as lost.
            storage.delete(List.of(KEPT));
        }
    }

    /**
     * Removes the note of a prune that has lost its lock, if that names states which are gone. Its write may have hung,
     * and then replaced the note of a later prune.
     */
    void withdrawLateNote() throws IOException {
        if (written != null && written.equals(kept()) && !missing().isEmpty()) {
            storage.withdraw(KEPT);
        }
    }

    /** Expects nothing, for a caller that replaces or removes the whole catalog. */
    public void clear() throws IOException {
        storage.delete(List.of(LATEST, KEPT));
    }

    private void write(int through, BitSet numbers) throws IOException {
        List<String> runs = new ArrayList<>();
        for (int first = numbers.nextSetBit(0); first >= 0; first = numbers.nextSetBit(numbers.nextClearBit(first))) {
            runs.add(first + " " + (numbers.nextClearBit(first) - 1));
        }
        storage.put(
                KEPT,
                new Fields().with("through", through).withList("run", runs).encode());
    }

    /** Returns the number of the state that was published last; -1 if it is not known. */
    int latest() throws IOException {
        Fields note = read(LATEST);
        return note == null ? -1 : (int) note.number("number");
    }

    private @Nullable Kept kept() throws IOException {
        Fields note = read(KEPT);
        if (note == null) {
            return null;
        }
        BitSet numbers = new BitSet();
        for (String run : note.list("run")) {
            String[] ends = run.split(" ", -1);
            numbers.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
        }
        return new Kept((int) note.number("through"), numbers);
    }

    private @Nullable Fields read(String name) throws IOException {
        try {
            return Fields.decode(storage.get(name));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns a sentence that names missing states. */
    public String describe(BitSet missing) throws IOException {
        String after = new StoredStates(storage)
                .list().reversed().stream()
                        .filter(state -> state.number() < missing.nextSetBit(0))
                        .map(state -> ", after that of " + Instant.ofEpochSecond(state.unixSeconds()))
                        .findFirst()
                        .orElse(", beginning with the oldest");
        return Counted.of(missing.cardinality(), "state") + " of the catalog in " + storage.location()
                + (missing.cardinality() == 1 ? " is" : " are") + " missing" + after
                + " (the first has -%08x- in its name, in catalog/states or catalog/ended)"
                        .formatted(missing.nextSetBit(0));
    }
}
