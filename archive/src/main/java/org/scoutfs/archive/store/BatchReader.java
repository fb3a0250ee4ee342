package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.OrderedRequests;

/**
 * Reads the contents of many files from their copies, and gives a {@link Read} for each: its contents or its failure.
 * Each item goes through a {@link CopyReader}, which chooses among the stores and verifies what it reads. This class
 * adds that {@link Neighbours} share a request, and that the next items are read ahead while the link has free slots.
 * Not thread-safe.
 *
 * <p>An item is read only from the copies that it names. So a batch may have several versions of an inode, and one that
 * names the copies of a single store asks no other.
 *
 * @param <K> the key by which the caller takes an item
 * @param <T> what the caller gets for an item
 */
public final class BatchReader<K, T> implements AutoCloseable {
    /**
     * The most bytes of small files among which neighbours are sought. It limits the contents that wait in memory for
     * their turn, and two requests can hold it.
     */
    private static final long WINDOW_BYTES = 14 << 20;

    private final StoreSet stores;
    private final CopyAccess access;
    private final Map<K, Item> items;
    private final BiFunction<K, Read, T> use;
    private final long maxAheadBytes;
    private final List<Neighbours.Group<K>> steps = new ArrayList<>();
    private final OrderedRequests<Neighbours.Group<K>, Map<K, Supplier<T>>> ahead;

    /** The number of the step that reads an item, for the items whose step was not taken yet. */
    private final Map<K, Integer> stepOf = new HashMap<>();

    /** The items that are left of the steps that were taken. */
    private final Map<K, Supplier<T>> results = new HashMap<>();

    /**
     * The contents of one file, as a reader is asked for them.
     *
     * @param copies the copies, in the order of their stores
     * @param bytes the approximate size of the contents. It only serves to plan the reading ahead.
     * @param absent why a store that may have another copy is not open; null if there is no such store
     * @param damage is called for each copy that turns out to be damaged, even if another one is sound. The call may
     *     come from another thread, and before the item is taken.
     */
    public record Item(
            List<Copy> copies,
            long bytes,
            @Nullable IOException absent,
            BiConsumer<Copy, DamagedObjectException> damage) {
        /** Creates the item of a caller that does not record damage. */
        public Item(List<Copy> copies, long bytes) {
            this(copies, bytes, null, (_, _) -> {});
        }
    }

    /**
     * Returns a reader whose caller gets each {@link Read}, and closes it. Files of one part are read ahead. A larger
     * file is opened in its turn.
     */
    public static <K> BatchReader<K, Read> of(StoreSet stores, CopyAccess access, SequencedMap<K, Item> items) {
        return new BatchReader<>(stores, access, items, ArchiveStore.PART_BYTES, (_, read) -> read);
    }

    /**
     * Returns a reader that gives each {@link Read} to a function, and closes it afterwards. The function may run on
     * other threads, for several items at once, so that files of a few parts are in flight together too.
     */
    public static <K, T> BatchReader<K, T> using(
            StoreSet stores, CopyAccess access, SequencedMap<K, Item> items, BiFunction<K, Read, T> use) {
        return new BatchReader<>(stores, access, items, Long.MAX_VALUE, (key, read) -> {
            try (read) {
                return use.apply(key, read);
            }
        });
    }

    private BatchReader(
            StoreSet stores,
            CopyAccess access,
            SequencedMap<K, Item> items,
            long maxAheadBytes,
            BiFunction<K, Read, T> use) {
        this.stores = stores;
        this.access = access;
        this.items = new HashMap<>(items);
        this.use = use;
        this.maxAheadBytes = maxAheadBytes;
        SequencedMap<K, Item> window = new LinkedHashMap<>();
        Set<ArchiveStore> named = new HashSet<>();
        long windowBytes = 0;
        for (Map.Entry<K, Item> item : items.entrySet()) {
            item.getValue().copies.forEach(copy -> named.add(copy.store()));
            window.put(item.getKey(), item.getValue());
            windowBytes += Neighbours.packedBytes(item.getValue());
            if (windowBytes >= WINDOW_BYTES) {
                addSteps(window);
                window.clear();
                windowBytes = 0;
            }
        }
        addSteps(window);
        this.ahead = new OrderedRequests<>(stores.slowestLink(named::contains), steps, this::bytesAhead, this::readAll);
    }

    /** Adds the steps for some items, in the order in which the items first need them. */
    private void addSteps(SequencedMap<K, Item> window) {
        Map<K, Item> unloaded = new LinkedHashMap<>(window);
        // A medium is read in the order of the items, whatever their order in the packs of other stores.
        unloaded.values().removeIf(this::isOnLoadedMedium);
        Map<K, Neighbours.Group<K>> groups = new HashMap<>();
        Neighbours.group(stores, unloaded).forEach(group -> group.keys().forEach(key -> groups.put(key, group)));
        window.forEach((key, item) -> {
            if (!stepOf.containsKey(key)) {
                Neighbours.Group<K> group = groups.get(key);
                Integer number = steps.size();
                steps.add(group == null ? new Neighbours.Group<>(List.of(key), item.bytes) : group);
                steps.getLast().keys().forEach(member -> stepOf.put(member, number));
            }
        });
    }

    private boolean isOnLoadedMedium(Item item) {
        return item.copies.stream().anyMatch(copy -> access.hasLoaded(copy.store()));
    }

    /** Returns how many bytes a step transfers; 0 if it has to wait for its turn. */
    private long bytesAhead(Neighbours.Group<K> step) {
        Item first = item(step.keys().getFirst());
        boolean waits = step.keys().size() == 1 && step.bytes() > maxAheadBytes
                || isOnLoadedMedium(first)
                || first.copies.stream().allMatch(copy -> copy.store().layout().needsDrives());
        return waits ? 0 : step.bytes();
    }

    private Item item(K key) {
        return Objects.requireNonNull(items.get(key));
    }

    /** Returns the reads of a step. Each happens only when it is asked for, so that a caller can stop at any item. */
    private Map<K, Supplier<T>> prepare(Neighbours.Group<K> step) {
        Neighbours neighbours = step.keys().size() == 1
                ? null
                : new Neighbours(step.keys().stream().map(this::item).toList());
        Map<K, Supplier<T>> reads = new LinkedHashMap<>();
        step.keys().forEach(key -> reads.put(key, () -> use.apply(key, open(item(key), neighbours))));
        return reads;
    }

    private Map<K, Supplier<T>> readAll(Neighbours.Group<K> step) {
        Map<K, Supplier<T>> reads = prepare(step);
        reads.replaceAll((_, read) -> {
            T result = read.get();
            return () -> result;
        });
        return reads;
    }

    private Read open(Item item, @Nullable Neighbours neighbours) {
        try {
            return new CopyReader(stores, item.copies, item.absent, item.damage, access, neighbours);
        } catch (IOException e) {
            return new Read.Failed(e);
        }
    }

    /** Whether the batch has an item with this key that was not taken yet. */
    public boolean has(K key) {
        return stepOf.containsKey(key) || results.containsKey(key);
    }

    /**
     * Returns the result for an item, and starts reading the items that follow it. Each item can be taken once. Items
     * may be left out, but those that are taken out of their order may be read twice.
     *
     * @throws IOException only if the thread is interrupted
     */
    public T take(K key) throws IOException {
        Integer step = stepOf.get(key);
        if (step != null) {
            Map<K, Supplier<T>> early = ahead.getIfBegun(step);
            results.putAll(early == null ? prepare(steps.get(step)) : early);
            steps.get(step).keys().forEach(stepOf::remove);
        }
        return Objects.requireNonNull(results.remove(key), "the item is not in the batch, or was taken")
                .get();
    }

    /** Drops the items that were not taken, without waiting for them. */
    @Override
    public void close() {
        ahead.close();
    }
}
