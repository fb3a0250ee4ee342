package org.scoutfs.archive.transfer;

import java.io.IOException;
import java.util.List;

/**
 * Makes one small request for each item of a list, several at once, for a caller that takes the results in the order of
 * the list. The requests must change nothing, because some may still run after {@link #close}. Not thread-safe.
 */
public final class OrderedRequests<I, T> implements AutoCloseable {
    private final ListAhead<I, T> steps;
    private final Ahead<T> ahead;

    public OrderedRequests(StoreLink link, List<I> items, ListAhead.Step<I, T> request) {
        this.steps = new ListAhead<>(items, _ -> 64 << 10, request);
        this.ahead = new Ahead<>(link, steps);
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
