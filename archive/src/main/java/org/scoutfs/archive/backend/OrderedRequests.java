package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests for each item of a list, for several items at once. The caller takes the results in the order of
 * the list. Requests whose results are not taken may still run after {@link #close}, so a caller whose requests write
 * has to take all. Not thread-safe.
 */
public final class OrderedRequests<I, T> implements AutoCloseable {
    /** The size of the largest item that is run ahead. A larger file has enough parts to fill a link by itself. */
    private static final long MAX_BYTES = 64L << 20;

    /** The most memory that a step reserves. It holds at most two parts of a file, or a batch of small files. */
    private static final long MAX_MEMORY_BYTES = 16L << 20;

    private final List<I> items;
    private final ToLongFunction<I> bytes;
    private final Step<I, T> request;
    private final Ahead<T> ahead;

    /** Does the work for one item. */
    @FunctionalInterface
    public interface Step<I, T> {
        T run(I item) throws IOException;
    }

    /** Prepares a few small requests for each item. */
    public OrderedRequests(StoreLink link, List<I> items, Step<I, T> request) {
        this(link, items, _ -> 64 << 10, request);
    }

    /**
     * @param bytes returns how many bytes an item transfers. An item with 0 bytes or more than 64 MiB waits for its
     *     turn.
     */
    public OrderedRequests(StoreLink link, List<I> items, ToLongFunction<I> bytes, Step<I, T> request) {
        this.items = List.copyOf(items);
        this.bytes = bytes;
        this.request = request;
        this.ahead = new Ahead<>(link, new Items());
    }

    private final class Items implements Ahead.Steps<T> {
        private long moved(long index) {
            return bytes.applyAsLong(items.get((int) index));
        }

        /**
         * Returns the next item to run ahead. It never looks past a large item, which may take hours: a result must not
         * be that old when it is used.
         */
        @Override
        public long next(long from) {
            long end = Math.min(items.size(), from + Depth.MAX);
            for (long index = Math.max(0, from - 1); index < end && moved(index) <= MAX_BYTES; index++) {
                if (index >= from && moved(index) > 0) {
                    return index;
                }
            }
            return -1;
        }

        @Override
        public long bytes(long index) {
            return Math.min(MAX_MEMORY_BYTES, 2 * moved(index));
        }

        @Override
        public T run(long index, StoreLink.Slot slot) throws IOException {
            T result = request.run(items.get((int) index));
            slot.moved(moved(index));
            return result;
        }
    }

    /**
     * Returns the results for all items, or throws the first failure, after which no more items are begun. No request
     * runs after it has returned, unless the thread was interrupted.
     */
    public static <I, T> List<T> all(StoreLink link, List<I> items, Step<I, T> request) throws IOException {
        AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
        List<T> results = new ArrayList<>();
        try (OrderedRequests<I, Optional<T>> requests = new OrderedRequests<>(link, items, item -> {
            try {
                return failure.get() == null ? Optional.of(request.run(item)) : Optional.empty();
            } catch (IOException e) {
                failure.compareAndSet(null, e);
                return Optional.empty();
            }
        })) {
            for (int i = 0; i < items.size(); i++) {
                requests.get(i).ifPresent(results::add);
            }
        }
        IOException first = failure.get();
        if (first != null) {
            throw first;
        }
        return results;
    }

    /** Returns the result for the item with this index, or throws its failure. */
    public T get(int index) throws IOException {
        T early = getIfBegun(index);
        return early == null ? request.run(items.get(index)) : early;
    }

    /** Returns a result like {@link #get}, but null if the item was not begun before its turn. */
    public @Nullable T getIfBegun(int index) throws IOException {
        return ahead.take(index);
    }

    /** Whether an item was begun, and its result was not taken yet. */
    public boolean isBegun(int index) {
        return ahead.has(index);
    }

    @Override
    public void close() {
        ahead.close();
    }
}
