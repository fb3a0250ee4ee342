package org.scoutfs.fs;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/**
 * How many lookups of each inode the callers above have not given back (spec/filesystem/outside-the-kernel.md#duties).
 * Safe for all threads.
 */
public final class LookupCounts {
    private static final int STRIPES = 64;

    /** Each guards itself. */
    private final List<InodeLongs> stripes = new ArrayList<>(STRIPES);

    LookupCounts() {
        for (int i = 0; i < STRIPES; i++) {
            stripes.add(new InodeLongs());
        }
    }

    private InodeLongs stripe(long ino) {
        return stripeOfGroup(InodeLongs.group(ino));
    }

    private InodeLongs stripeOfGroup(long group) {
        return stripes.get(LongTable.hash(group) & STRIPES - 1);
    }

    /** Adds one lookup. */
    public void increment(long ino) {
        add(ino, 1);
    }

    public void add(long ino, long count) {
        InodeLongs counts = stripe(ino);
        synchronized (counts) {
            counts.put(ino, counts.get(ino) + count);
        }
    }

    /** Takes {@code count} lookups back, at most as many as there are; returns how many are left. */
    public long subtract(long ino, long count) {
        InodeLongs counts = stripe(ino);
        synchronized (counts) {
            long left = Math.max(0, counts.get(ino) - count);
            counts.put(ino, left);
            return left;
        }
    }

    public long get(long ino) {
        InodeLongs counts = stripe(ino);
        synchronized (counts) {
            return counts.get(ino);
        }
    }

    /**
     * Whether there are any, or else {@code other} holds at a moment at which there are none: a use that turns from a
     * lookup into something else, or back, which always has the new before it drops the old, is not missed.
     */
    boolean anyOr(long ino, LongPredicate other) {
        InodeLongs counts = stripe(ino);
        synchronized (counts) {
            return counts.get(ino) != 0 || other.test(ino);
        }
    }

    /** As {@link #anyOr}, for all inodes of a group at once. */
    boolean anyInGroupOr(long group, BooleanSupplier other) {
        InodeLongs counts = stripeOfGroup(group);
        synchronized (counts) {
            return counts.inodes(group).length > 0 || other.getAsBoolean();
        }
    }

    /** Forgets all. */
    public void clear() {
        for (InodeLongs counts : stripes) {
            synchronized (counts) {
                for (long group : counts.groups()) {
                    for (long ino : counts.inodes(group)) {
                        counts.put(ino, 0);
                    }
                }
            }
        }
    }

    /** Inodes with lookups. */
    public long size() {
        long sum = 0;
        for (InodeLongs counts : stripes) {
            synchronized (counts) {
                sum += counts.size();
            }
        }
        return sum;
    }
}
