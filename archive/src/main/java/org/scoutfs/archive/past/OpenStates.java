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
 * The states that askers have used last. They are closed after a short time, since an open object keeps a tape from
 * being unmounted. All threads.
 */
final class OpenStates {
    /** Each has a cache of the catalog, and one part of an object. */
    private static final int MAX_OPEN = 4;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HostClock clock;
    private final Map<Key, Idle> idle = new LinkedHashMap<>();

    /** With all that rights depend on. */
    record Key(Asker asker, CatalogState state) {}

    private record Idle(OpenState state, HostTimer timer) {}

    OpenStates(HostClock clock) {
        this.clock = clock;
    }

    /** Null if there is none. It is the caller's until {@link #put}. */
    synchronized @Nullable OpenState take(Key key) {
        Idle found = idle.remove(key);
        if (found == null) {
            return null;
        }
        found.timer.cancel();
        return found.state;
    }

    /** Takes the place of that user's last one. */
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
