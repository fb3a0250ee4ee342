package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Opens the stores that the settings of the volume list, for each session of an agent. */
final class AgentStores {
    /**
     * How long the agent waits for the other stores once one store is open. It keeps polling for stores that take
     * longer.
     */
    private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long an agent that runs as a service waits for the other stores once one is open. It is shorter than
     * {@link #OPEN_NANOS}, because programs may be waiting to read files.
     */
    private static final long SERVICE_OPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long the agent waits between two sessions for the other stores once one is open. It is short, because
     * programs wait for the next session.
     */
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The delay before the first retry of a missing store. It is short, because the store may only have been slow. */
    private static final long FIRST_MISSING_MS = 2000;

    private static final long MISSING_MS = 10_000;

    private final StoreOpener.Places places;
    private final Devices.Factory devices;
    private final Host host;

    private volatile long openNanos = SERVICE_OPEN_NANOS;

    /** The settings that the current session found in the volume. */
    private volatile ArchiveSettings seen = ArchiveSettings.NONE;

    AgentStores(StoreOpener.Places places, Devices.Factory devices, Host host) {
        this.places = places;
        this.devices = devices;
        this.host = host;
    }

    /** Opens the stores of a session. Some or all may be missing. */
    StoreSet open(Volume volume, AgentOptions options) throws FsException, IOException {
        ArchiveSettings settings = ArchiveSettings.read(volume);
        // A newly added store gets more time, because the first store of its kind has to load its client library.
        boolean added = !seen.ids(KnownStore.State::isUsable).containsAll(settings.ids(KnownStore.State::isUsable));
        long timeoutNanos = options.isService() ? Math.max(openNanos, added ? SERVICE_OPEN_NANOS : 0) : OPEN_NANOS;
        openNanos = REOPEN_NANOS;
        seen = settings;
        return new StoreOpener(this::openChecked, host, timeoutNanos)
                .openKnown(settings)
                .toSet(settings);
    }

    private ArchiveStore openChecked(String place) throws IOException {
        ArchiveStore store = places.open(place);
        try {
            devices.check(store);
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Whether the latest settings differ enough from the session's to need a new session. Only a change of the list of
     * stores does.
     */
    boolean needNewSession(ArchiveSettings latest) {
        return !sessionRelevantPart(latest).equals(sessionRelevantPart(seen));
    }

    private static List<KnownStore> sessionRelevantPart(ArchiveSettings settings) {
        return settings.stores().stream()
                .map(store -> store.withTraffic(Traffic.UNLIMITED))
                .toList();
    }

    /**
     * Renews the session as soon as a missing store can be opened. That may hang, so each has a thread that nobody
     * waits for.
     */
    void awaitMissing(StoreSet set, SessionThreads threads) {
        set.missing().forEach(store -> awaitMissing(store, threads));
    }

    private void awaitMissing(StoreSet.Missing store, SessionThreads threads) {
        host.threads().platform("archive-missing", () -> {
            try {
                threads.pause(FIRST_MISSING_MS);
                while (!threads.isEnding() && !canOpen(store)) {
                    threads.pause(MISSING_MS);
                }
                long start = host.clock().nanoTime();
                if (!threads.isEnding()) {
                    // Measure how long the store takes to open, so that the next session waits long enough. The wait is
                    // limited, because programs wait for that session and the store may hang again.
                    boolean _ = canOpen(store);
                    openNanos = Math.clamp(2 * (host.clock().nanoTime() - start), SERVICE_OPEN_NANOS, 3 * OPEN_NANOS);
                    threads.renew();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private boolean canOpen(StoreSet.Missing store) {
        try (ArchiveStore _ = store.open(this::openChecked, seen)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
