package org.scoutfs.lock;

import java.util.Collection;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.wire.LockMode;

/** The lock objects of a {@link LockClient}: one for each range that is granted or wanted. Safe for all threads. */
final class LockTable {
    private final LockClient client;
    private final LockCounters count;
    private final IdleLocks idle;

    /** All that are not dead, by start key. */
    private final ConcurrentSkipListMap<Key, ClusterLock> locks = new ConcurrentSkipListMap<>();
    /** Those used last, found without a key object. */
    private final RecentLocks recent = new RecentLocks();

    LockTable(LockClient client, LockCounters count, Counters counters, int idleCount) {
        this.client = client;
        this.count = count;
        this.idle = new IdleLocks(counters, idleCount);
    }

    RecentLocks recent() {
        return recent;
    }

    IdleLocks idle() {
        return idle;
    }

    @Nullable
    ClusterLock find(Key start) {
        return locks.get(start);
    }

    Collection<ClusterLock> all() {
        return locks.values();
    }

    /** All locks from this key on, ascending. */
    Iterable<ClusterLock> from(Key start) {
        return locks.tailMap(start).values();
    }

    /** The lock of a range, a new one if there is none. */
    ClusterLock obtain(LockRange range) {
        while (true) {
            ClusterLock lock = locks.get(range.start());
            if (lock == null) {
                lock = new ClusterLock(client, range);
                if (locks.putIfAbsent(range.start(), lock) != null) {
                    continue;
                }
                count.alloc.increment();
                // One comes, at most one goes: giving back many at once would starve everything else (spec/cluster,
                // R78).
                ClusterLock old = idle.add(lock);
                if (old != null) {
                    client.giveBack(old);
                }
            }
            if (!lock.isDead()) {
                assert lock.range().equals(range) : "locks " + lock.range() + " and " + range + " have the same start";
                return lock;
            }
            locks.remove(range.start(), lock);
        }
    }

    /** Enters a lock that a predecessor of this mount was granted. */
    void inherit(LockRange range, LockMode mode, long writeSeq) {
        obtain(range).inherit(mode, writeSeq);
    }

    /** Forgets a lock that grants nothing and that nobody wants. */
    void freeIfUnused(ClusterLock lock) {
        if (lock.tryKill()) {
            assert LockInvariants.seqsFitMode(lock);
            count.free.increment();
            locks.remove(lock.key(), lock);
            recent.remove(lock);
            idle.remove(lock);
        }
    }

    /** Forgets all; whoever still waits for one is given the reason. */
    void destroy(FsException reason) {
        for (ClusterLock lock : locks.values()) {
            lock.destroy(reason);
            locks.remove(lock.key(), lock);
        }
        recent.clear();
        idle.clear();
    }
}
