package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Lets {@link Ahead} process the items of a list in the background before they are needed. Each item is a step, and its
 * index is the step's number.
 *
 * @param bytes returns how many bytes an item transfers. An item with 0 bytes or more than 64 MiB is not run ahead.
 */
public record ListAhead<I, T>(List<I> items, ToLongFunction<I> bytes, Step<I, T> step) implements Ahead.Steps<T> {
    /** The size of the largest item that is run ahead. A larger file has enough parts to fill a link by itself. */
    private static final long MAX_BYTES = 64L << 20;

    /** The most memory that a step reserves. It holds at most two parts of a file, or a batch of small files. */
    private static final long MAX_MEMORY_BYTES = 16L << 20;

    /** Does the work for one item. */
    @FunctionalInterface
    public interface Step<I, T> {
        T run(I item) throws IOException;
    }

    private long moved(long index) {
        return bytes.applyAsLong(items.get((int) index));
    }

    /**
     * Returns the next item to run ahead. It never looks past a large item, which may take hours: a result must not be
     * that old when it is used.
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
        T result = step.run(items.get((int) index));
        slot.moved(moved(index));
        return result;
    }
}
