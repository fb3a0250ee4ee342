package org.scoutfs.lock;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Key;

/**
 * A set of locks of bounded size, for guesses that have to outlive a {@link ClusterLock}. Locks that share a slot push
 * each other out. Safe for all threads.
 */
final class LockSet {
    private static final int BITS = 12;

    private final AtomicReferenceArray<@Nullable Key> slots = new AtomicReferenceArray<>(1 << BITS);

    boolean contains(Key lock) {
        return lock.equals(slots.get(slot(lock)));
    }

    void set(Key lock, boolean member) {
        if (member || contains(lock)) {
            slots.set(slot(lock), member ? lock : null);
        }
    }

    private static int slot(Key lock) {
        int hash = lock.hashCode() * 0x9e3779b9;
        return hash >>> (Integer.SIZE - BITS);
    }
}
