package org.scoutfs.archive.transfer;

import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The {@link Ahead.Steps} of a list: each item is a step, and has its index as the number.
 *
 * @param bytes gives the bytes that an item moves. One with 0, or with more than 64 MiB, is left out
 */
public record ListAhead<I, T>(List<I> items, ToLongFunction<I> bytes, Step<I, T> step) implements Ahead.Steps<T> {
    /** A larger file has enough parts to fill a link by itself. */
    private static final long MAX_BYTES = 64L << 20;

    /** A step holds at most two parts of a file, or a batch of small files. */
    private static final long MAX_MEMORY_BYTES = 16L << 20;

    /** Does the work for one item. */
    @FunctionalInterface
    public interface Step<I, T> {
        T run(I item) throws IOException;
    }

    private long moved(long index) {
        return bytes.applyAsLong(items.get((int) index));
    }

    /** It does not pass a large item, which may take hours. What is done ahead must not be that old when it is used. */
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
