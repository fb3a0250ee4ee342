package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Copies states into one store's catalog, each after its segments. Each segment is read back, so damage does not
 * spread. The same copying fills a new store, lets one catch up, and repairs a damaged one. Not thread-safe.
 */
public final class CatalogCopier {
    private static final int BUFFER_BYTES = 4 << 20;
    private static final int FEW = 100;

    private final Catalog to;
    private final ObjectStorage storage;

    /** The segments of the state that was copied last. The next one shares most of them. */
    private List<Segment> known = List.of();

    private long replaced;

    public CatalogCopier(Catalog to) {
        this.to = to;
        this.storage = to.storage();
    }

    /**
     * Copies the states of other stores that this one lacks, the newest first, and then their notes.
     *
     * @param ofVolume the volume's copy of the numbers that this store has dropped
     * @param problems receives a message for each state of which no store has a sound copy
     */
    public void catchUp(List<Catalog> from, String ofVolume, Consumer<String> problems) throws IOException {
        known = List.of();
        NavigableSet<CatalogState> lacking = new TreeSet<>();
        for (Catalog other : from) {
            lacking.addAll(other.allStates());
        }
        List<CatalogState> own = to.allStates();
        lacking.addAll(own);
        lacking.retainAll(Set.copyOf(CatalogState.current(lacking)));
        own.forEach(lacking::remove);
        // Prune notes a state before it deletes it, so notes that are read after the listings explain each gap.
        ExpectedStates expected =
                new ExpectedStates().addOfVolume(ofVolume, own).add(storage);
        for (Catalog other : from) {
            expected.add(other.storage());
        }
        List<CatalogState> copied = new ArrayList<>();
        for (CatalogState state : lacking.descendingSet()) {
            try {
                if (!expected.isDropped(state)) {
                    copy(state, from, null);
                    if (copied.isEmpty() && (own.isEmpty() || state.compareTo(own.getLast()) > 0)) {
                        ExpectedStates.published(storage, state);
                    }
                    copied.add(state);
                }
            } catch (ObjectException e) {
                for (Catalog other : from) {
                    if (other.has(state)) {
                        problems.accept(String.valueOf(e.getMessage()));
                        break;
                    }
                }
            }
        }
        expected.save(storage);
        takeBackDropped(copied);
    }

    /** Deletes the states that a prune of this store has dropped meanwhile, since that prune deletes their contents. */
    private void takeBackDropped(List<CatalogState> copied) throws IOException {
        if (!copied.isEmpty()) {
            ExpectedStates now = new ExpectedStates().add(storage);
            List<String> dropped = copied.stream()
                    .filter(now::isDropped)
                    .map(CatalogState::name)
                    .toList();
            if (!dropped.isEmpty()) {
                storage.delete(dropped);
            }
        }
    }

    /** Copies a state that is later than all that the store has. */
    public void copyLatest(CatalogState state, List<Catalog> from) throws IOException {
        copy(state, from, null);
        ExpectedStates.published(storage, state);
    }

    /**
     * Copies the few states that follow the latest one of this store, without listing all.
     *
     * @return false if they are too many, this store has lost its own one, or the other store does not show them all
     */
    public boolean copyBetween(CatalogState own, CatalogState latest, Catalog from) throws IOException {
        int count = latest.number() - own.number();
        if (!own.history().equals(latest.history()) || count > FEW || !to.has(own)) {
            return false;
        }
        List<CatalogState> states = count == 1
                ? List.of(latest)
                : StoredStates.list(from.storage(), own.name()).stream()
                        .filter(state -> state.follows(own) && !state.follows(latest))
                        .toList();
        if (states.size() < count) {
            return false;
        }
        for (CatalogState state : states) {
            copy(state, List.of(from), null);
        }
        ExpectedStates.published(storage, latest);
        takeBackDropped(states.subList(0, Math.max(0, states.size() - 1)));
        return true;
    }

    /**
     * Reads some states of this store completely, and replaces what is missing or damaged.
     *
     * @return the states that stay damaged
     */
    public List<CatalogState> repair(List<CatalogState> states, List<Catalog> from) throws IOException {
        CatalogCheck check = new CatalogCheck(to);
        List<CatalogState> damaged = new ArrayList<>();
        for (CatalogState state : states) {
            try {
                // A state that prune has just deleted is not brought back.
                if (check.failure(state) != null && to.has(state)) {
                    // This store may have the sound text of a state whose segment comes from another.
                    copy(state, Stream.concat(from.stream(), Stream.of(to)).toList(), check);
                    replaced++;
                }
            } catch (ObjectException e) {
                damaged.add(state);
            }
        }
        return damaged;
    }

    /** Returns how many states {@link #repair} has made readable again. */
    public long replaced() {
        return replaced;
    }

    /** @param check finds the segments to replace; if null, a segment with the right length stays */
    private void copy(CatalogState state, List<Catalog> from, @Nullable CatalogCheck check) throws IOException {
        List<Segment> segments = fromAny(from, other -> other.storedStates().segments(state));
        for (Segment segment : segments) {
            if (check == null ? known.contains(segment) : check.failure(segment) == null) {
                continue;
            }
            copy(segment, from, check != null);
            if (check != null) {
                check.forget(segment);
            }
        }
        storage.put(state.name(), StateText.encode(state, segments));
        known = segments;
    }

    /** @param always whether a segment with the right length is replaced too */
    void copy(Segment segment, List<Catalog> from, boolean always) throws IOException {
        ObjectStorage.Info there = storage.info(segment.name());
        if (always || there == null || there.bytes() != segment.bytes()) {
            Segment _ = fromAny(
                    from.stream().filter(other -> !other.equals(to)).toList(),
                    other -> copy(segment, other, there != null));
        }
    }

    /** The source is verified first if it would replace an object, whose other blocks may be the last sound ones. */
    private Segment copy(Segment segment, Catalog from, boolean replaces) throws IOException {
        ObjectException damage = replaces ? new CatalogCheck(from).failure(segment) : null;
        if (damage != null) {
            throw damage;
        }
        copy(SegmentBytes.stored(from.storage(), segment.name()), segment.bytes(), storage, segment.name());
        damage = new CatalogCheck(to).failure(segment);
        if (damage != null) {
            storage.delete(List.of(segment.name()));
            throw Objects.requireNonNullElse(new CatalogCheck(from).failure(segment), damage);
        }
        return segment;
    }

    /** Writes the bytes of a segment into a storage. */
    public static void copy(SegmentBytes from, long bytes, ObjectStorage to, String name) throws IOException {
        try (ObjectStorage.Upload upload = to.create(name, bytes)) {
            for (long at = 0; at < bytes; at += BUFFER_BYTES) {
                ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, bytes - at));
                from.read(at, buffer);
                upload.write(buffer.flip());
            }
            upload.finish();
        }
    }

    @FunctionalInterface
    private interface Use<T> {
        T with(Catalog catalog) throws IOException;
    }

    private static <T> T fromAny(List<Catalog> catalogs, Use<T> use) throws IOException {
        ObjectException failure = new DamagedObjectException("no other store has the catalog");
        for (Catalog catalog : catalogs) {
            try {
                return use.with(catalog);
            } catch (ObjectException e) {
                failure = e;
            }
        }
        throw failure;
    }
}
