package org.scoutfs.lock;

import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.Host;

/**
 * Gives up locks that the server wants for other mounts, spec/cluster/lock-client.md#giving-up-a-lock. {@link #giveUp}
 * is the one place where the order of the steps stands; the first page of this package tells what each of them reaches.
 *
 * <p>Runs on a virtual thread of the lock's own: dropping the kernel's caches of one lock may have to wait for requests
 * that wait for another, and a commit needs the network.
 */
final class LockHandover {
    private final LockClient client;
    private final Host host;
    private final LockTurns turns;
    private final Counter works;
    private final Counter commits;
    private final Counter answers;

    LockHandover(LockClient client, Host host, Counters counters) {
        this.client = client;
        this.host = host;
        this.turns = new LockTurns(client, host.clock(), counters);
        this.works = counters.get("lock_invalidate_work");
        this.commits = counters.get("lock_invalidate_sync");
        this.answers = counters.get("lock_invalidate_response");
    }

    /** Works off what the server demands of a lock, in order, on a thread that ends with it. */
    void start(ClusterLock lock) {
        host.threads().virtual("lock-invalidate", () -> {
            works.increment();
            for (Invalidation next = lock.head(); next != null; next = lock.lowered() ? lock.head() : null) {
                giveUp(lock, next);
            }
            client.table().freeIfUnused(lock);
        });
    }

    private void giveUp(ClusterLock lock, Invalidation demand) {
        LockMode wanted = demand.newMode();
        if (wanted == LockMode.NULL && !client.isShutdown()) {
            client.invalidator().expire(lock);
        }
        turns.finish(lock);
        long begun = host.clock().nanoTime();
        lock.keepOut(wanted);
        LockInvalidator caches = client.isShutdown() ? LockInvalidator.NONE : client.invalidator();
        caches.revoke(lock, demand.oldMode(), wanted);
        LockMode before = lock.lower(wanted);
        if (before == LockMode.WRITE) {
            client.expectedWrites().hadForWriting(lock.key(), lock.isWritten());
        }
        caches.revoked(lock, wanted);
        // Also after the shutdown: an unmount makes its last commit only then (race R106).
        commitChanges(lock, before);
        if (before != LockMode.NULL && !client.isShutdown()) {
            caches.invalidate(lock, before, wanted);
        }
        turns.goes(lock);
        answer(demand);
        if (before == LockMode.WRITE && lock.isWritten()) {
            turns.gaveUp(host.clock().nanoTime() - begun);
        }
    }

    /** Nobody may see the lock granted before what was done under it is in the stable super block. */
    private void commitChanges(ClusterLock lock, LockMode before) {
        long dirty = lock.lastDirtyTransSeq();
        if (before.canWrite() && dirty != 0 && dirty == client.transactions().transSeq()) {
            commits.increment();
            client.transactions().commitAndWait(dirty);
        }
    }

    /** Also to a demand that finds nothing to give up. */
    void answer(Invalidation demand) {
        answers.increment();
        demand.answer().run();
    }
}
