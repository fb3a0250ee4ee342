package org.scoutfs.archive.backend;

import java.util.Set;

/**
 * An agent that takes a lock only to keep strangers out. The agents of its own volume have already agreed that it is
 * the one to work, so it need not wait until the lock of a dead one expires.
 *
 * @param number the agent's number, which is positive
 * @param peers the numbers of the agents whose lock is no obstacle
 */
public record LockOwner(int number, Set<Integer> peers) {
    /** A process that every other holder keeps out, and that keeps out all others. */
    public static final LockOwner ALONE = new LockOwner(0, Set.of());

    public LockOwner {
        peers = Set.copyOf(peers);
    }
}
