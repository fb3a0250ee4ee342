package org.scoutfs.sim;

import org.jspecify.annotations.Nullable;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Mount;

/** One mount as the programs that lock see it: with all its daemons, until it is fenced or unmounted. */
final class LockHost {
    private enum State {
        MOUNTED,
        LEAVING,
        GONE
    }

    final Cluster.Node node;
    final long rid;

    private final Cluster cluster;
    private State state = State.MOUNTED;
    private boolean wasCut;
    private int fencesSeen;
    private boolean fenceRequested;

    LockHost(Cluster cluster, Cluster.Node node) {
        this.cluster = cluster;
        this.node = node;
        this.rid = node.get().rid();
    }

    /** Null between two daemons, and when the host is dead. */
    @Nullable
    Mount daemon() {
        return node.isMounted() && !node.isCut() && node.get().rid() == rid ? node.get() : null;
    }

    /** Whether its programs rely on their locks. A host that is dead, paused or cut off holds them until its fence. */
    boolean holds() {
        return !isGone() && state == State.MOUNTED;
    }

    /** Whether none of its locks may be in the way any more. */
    boolean isGone() {
        while (fencesSeen < cluster.fenced.size()) {
            fenceRequested |= cluster.fenced.get(fencesSeen++).contains(" " + Long.toHexString(rid) + " ");
        }
        wasCut |= node.isCut();
        // Only the cluster's own agent fences at once.
        if (fenceRequested && (cluster.fenceAgent == null || wasCut)) {
            state = State.GONE;
        }
        return state == State.GONE;
    }

    void beginUnmount() {
        if (state == State.MOUNTED) {
            state = State.LEAVING;
        }
    }

    void endUnmount() {
        state = State.GONE;
    }
}
