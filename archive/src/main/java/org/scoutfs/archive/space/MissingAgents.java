package org.scoutfs.archive.space;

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
 * Detects that a command waits in vain for files on tape, because no agent runs that could load them. A store's lock is
 * free for a moment when an agent restarts, or takes over from a command or from {@code run --once}. Such a moment must
 * not end hours of waiting. Thread-safe.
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

    /**
     * Whether no agent works for the store: its lock is free, and was never seen held or has been free for a minute.
     */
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
