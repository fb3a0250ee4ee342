package org.scoutfs.archive.stage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.HostClock;

/**
 * Whether a command waits in vain for files that only an agent can load. A store's lock is free for a moment when an
 * agent restarts, or takes over from a command or from {@code run --once}; that is not to end hours of waiting. All
 * threads.
 */
public final class MissingAgents {
    private static final long HANDOVER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final HostClock clock;

    @GuardedBy("this")
    private final Set<Long> seenLocked = new HashSet<>();

    @GuardedBy("this")
    private final Map<Long, Long> freeSinceNanos = new HashMap<>();

    public MissingAgents(HostClock clock) {
        this.clock = clock;
    }

    /** Whether its lock is free, and has been at all calls so far or for a minute. */
    public boolean isMissing(ArchiveStore store) throws IOException {
        return isMissing(store.id(), store.isLocked());
    }

    private synchronized boolean isMissing(long store, boolean locked) {
        if (locked) {
            seenLocked.add(store);
            freeSinceNanos.remove(store);
            return false;
        }
        long now = clock.nanoTime();
        return !seenLocked.contains(store) || now - freeSinceNanos.computeIfAbsent(store, _ -> now) >= HANDOVER_NANOS;
    }
}
