package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes a few small requests for each item of a list, for several items at once. The caller takes the results in the
 * order of the list. Requests whose results are not taken may still run after {@link #close}, so a caller whose
 * requests write has to take all. Not thread-safe.
 */
public final class OrderedRequests<I, T> implements AutoCloseable {
    private final ListAhead<I, T> steps;
    private final Ahead<T> ahead;

    public OrderedRequests(StoreLink link, List<I> items, ListAhead.Step<I, T> request) {
        this.steps = new ListAhead<>(List.copyOf(items), _ -> 64 << 10, request);
        this.ahead = new Ahead<>(link, steps);
    }

    /**
     * Returns the results for all items, or throws the first failure, after which no more items are begun. No request
     * runs after it has returned, unless the thread was interrupted.
     */
    public static <I, T> List<T> all(StoreLink link, List<I> items, ListAhead.Step<I, T> request) throws IOException {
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

    /** Returns the result for the item with this index, or throws its failure. Indexes must ascend. */
    public T get(int index) throws IOException {
        T early = ahead.take(index);
        return early == null ? steps.step().run(steps.items().get(index)) : early;
    }

    @Override
    public void close() {
        ahead.close();
    }
}
