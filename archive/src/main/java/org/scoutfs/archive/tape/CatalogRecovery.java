package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;

/**
 * Restores the newest readable states of the catalog from the cartridges into a warm place that no agent has used yet.
 */
final class CatalogRecovery {
    /**
     * The number of copies of the catalog that are read in one round. Each costs a seek. A restore searches the same
     * number of states for earlier files.
     */
    private static final int MAX_COPIES = 1000;

    private final ObjectStorage storage;
    private final TapeData data;
    private final Library library;
    private final PieceSaver saver;
    private final Catalog catalog;
    private final Rebuild.Watch watch;

    CatalogRecovery(WarmPlace place, Library library, HostClock clock, Rebuild.Watch watch) {
        this.storage = place.storage;
        this.data = place.data;
        this.library = library;
        this.saver = new PieceSaver(
                data,
                storage,
                label -> new CartridgeTurns(data, library, label, clock, watch::isStopped).evenIfDisabled(true));
        this.catalog = new Catalog(storage);
        this.watch = watch;
    }

    /**
     * Restores the states.
     *
     * @return the newest copy, even if segments of its state are missing; null if there is none
     */
    @Nullable
    CatalogCopy run() throws FsException, IOException {
        List<CatalogCopy> copies = List.of();
        for (String below = "~"; below != null; ) {
            String oldest = fetchCopies(below);
            copies = lineOfCopies();
            Collection<StateObjects> states = states(copies);
            fetchSegments(states);
            below = install(states) ? null : oldest;
        }
        return copies.isEmpty() ? null : copies.getFirst();
    }

    /**
     * Reads the small files (all but the segments) of the newest copies of the catalog whose directories sort before
     * {@code below}.
     *
     * @return the directory of the oldest of these copies; null if there is none
     */
    private @Nullable String fetchCopies(String below) throws IOException {
        TreeMap<String, Map<Address, String>> newest = new TreeMap<>();
        forEachPresent((origin, name) -> {
            String directory = CopyFile.directoryOf(name);
            if (directory != null && directory.compareTo(below) < 0) {
                newest.computeIfAbsent(directory, _ -> new HashMap<>()).put(origin, CatalogCopy.FOLDER + name);
                if (newest.size() > MAX_COPIES) {
                    newest.pollFirstEntry();
                }
            }
        });
        TreeMap<Address, String> objects = new TreeMap<>();
        newest.values().forEach(objects::putAll);
        fetch(objects);
        return newest.isEmpty() ? null : newest.firstKey();
    }

    /** Returns the newest copy that was read, followed by the older copies whose states led to it. */
    private List<CatalogCopy> lineOfCopies() throws IOException {
        List<CatalogCopy> line = new ArrayList<>();
        for (String directory : CatalogCopy.directories(storage)) {
            CatalogCopy copy = CatalogCopy.read(storage, directory, data.storeId());
            if (copy != null && (line.isEmpty() || line.getLast().state().follows(copy.state()))) {
                line.add(copy);
            }
        }
        return line;
    }

    /** Returns one state for each state number, taken from the newest copy that has it. */
    private Collection<StateObjects> states(List<CatalogCopy> copies) throws IOException {
        Map<CatalogState, StateObjects> states =
                new TreeMap<>(Comparator.comparing(CatalogState::history).thenComparingInt(CatalogState::number));
        for (CatalogCopy copy : copies) {
            copy.states(storage).forEach(objects -> states.putIfAbsent(objects.state(), objects));
        }
        return states.values();
    }

    private void fetchSegments(Collection<StateObjects> states) throws IOException {
        Map<String, String> named = new HashMap<>();
        for (StateObjects state : states) {
            state.segments().keySet().forEach(segment -> named.put(CopyFile.ofSegment(segment), segment));
        }
        SortedMap<Address, String> objects = new TreeMap<>();
        forEachPresent((origin, name) -> {
            String segment = named.get(name);
            if (segment != null) {
                objects.put(origin, segment);
            }
        });
        fetch(objects);
    }

    /**
     * Makes the complete ones among these states the store's only states, and verifies them.
     *
     * @return whether the store has a state now
     */
    private boolean install(Collection<StateObjects> states) throws FsException, IOException {
        Set<CatalogState> others = new HashSet<>(catalog.states());
        Set<String> present = new HashSet<>();
        for (StateObjects objects : states) {
            if (hasSegments(objects, present) && !others.remove(objects.state())) {
                objects.write(storage);
            }
        }
        StateObjects.delete(storage, List.copyOf(others));
        // The cartridges have only some of the states, so none is expected.
        storage.delete(ExpectedStates.NOTES);
        watch.progress("catalog: checking");
        StateObjects.delete(storage, catalog.verify(watch::line));
        return catalog.latest() != null;
    }

    private boolean hasSegments(StateObjects state, Set<String> present) throws IOException {
        for (String segment : state.segments().keySet()) {
            if (!present.contains(segment) && storage.info(segment) == null) {
                return false;
            }
            present.add(segment);
        }
        return true;
    }

    /** Visits the origin and the name of each file of the catalog on the cartridges that are in the library. */
    private void forEachPresent(BiConsumer<Address, String> visitor) throws IOException {
        Set<String> present = library.barcodes();
        for (CartridgeRecord record : data.cartridges().all()) {
            for (int number = 1;
                    present.contains(record.barcode())
                            && number <= record.last().fileNumber();
                    number++) {
                watch.throwIfStopped();
                data.knownMembers(record.label(), number).stream()
                        .filter(piece -> !piece.isOfFile() && piece.member().piece() == 0)
                        .forEach(piece -> visitor.accept(
                                piece.origin(), piece.member().file().path().latin1()));
            }
        }
    }

    /**
     * Copies files from tape to the named objects, in the order of writing. Skips existing objects, and damaged files.
     */
    private void fetch(SortedMap<Address, String> objects) throws IOException {
        try (saver) {
            int done = 0;
            for (Map.Entry<Address, String> object : objects.entrySet()) {
                watch.throwIfStopped();
                watch.progress("catalog: %,d of %,d files".formatted(done++, objects.size()));
                List<TapePiece> pieces =
                        storage.info(object.getValue()) == null ? data.pieces(object.getKey()) : List.of();
                try {
                    if (!pieces.isEmpty()) {
                        saver.save(pieces, object.getValue());
                    }
                } catch (DamagedObjectException | AbsentException e) {
                    watch.line("a file of the catalog cannot be read from "
                            + pieces.getFirst().address().barcode() + ": " + Reason.of(e));
                }
            }
        }
    }
}
