package org.scoutfs.archive.past;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.ioctl.Asker;

/**
 * Caches the states that askers have used last. They are closed after a short time, since an open object keeps a tape
 * from being unmounted. Thread-safe.
 */
final class OpenStates {
    /** The maximum number of cached states. Each holds catalog blocks and one part of an object in memory. */
    private static final int MAX_OPEN = 4;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HostClock clock;
    private final Map<Key, Idle> idle = new LinkedHashMap<>();

    /** The key of a cached state. It includes everything that access rights depend on. */
    record Key(Asker asker, CatalogState state) {}

    private record Idle(OpenState state, HostTimer timer) {}

    OpenStates(HostClock clock) {
        this.clock = clock;
    }

    /**
     * Removes a state from the cache and returns it, or null if there is none. The caller owns it until {@link #put}.
     */
    synchronized @Nullable OpenState take(Key key) {
        Idle found = idle.remove(key);
        if (found == null) {
            return null;
        }
        found.timer.cancel();
        return found.state;
    }

    /** Caches a state, and closes the one that was cached for the same user. */
    synchronized void put(Key key, OpenState state) {
        List.copyOf(idle.keySet()).stream()
                .filter(other -> other.asker.uid() == key.asker.uid())
                .forEach(this::close);
        if (idle.size() == MAX_OPEN) {
            close(idle.keySet().iterator().next());
        }
        idle.put(key, new Idle(state, clock.schedule("archive-history", IDLE_NANOS, () -> close(key))));
    }

    private void close(Key key) {
        OpenState state = take(key);
        if (state != null) {
            state.close();
        }
    }
}
