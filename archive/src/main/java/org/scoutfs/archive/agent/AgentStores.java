package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.pool.StoreOpener;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.pool.Traffic;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * Finds and opens the stores of an agent. The settings of the volume list the stores. The agent's {@code --store}
 * options only change these settings: the volume learns each named store, and omits the stores that it has learned
 * earlier and that are no longer named.
 */
public final class AgentStores {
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

    private final List<String> named;
    private final StoreOpener.Places places;

    private volatile long openNanos = SERVICE_OPEN_NANOS;

    /**
     * Whether the {@code --store} options were already applied to the settings: places updated, and unnamed stores
     * omitted.
     */
    private boolean applied;

    /**
     * The ids of the stores that the options name. {@code seen} holds the settings that the current session found in
     * the volume.
     */
    private Set<Long> namedIds = Set.of();

    private volatile ArchiveSettings seen = ArchiveSettings.NONE;

    /**
     * Creates the finder.
     *
     * @param named the places given with {@code --store}, in a form that other hosts can open; often empty
     */
    public AgentStores(List<String> named, StoreOpener.Places places) {
        this.named = List.copyOf(named);
        this.places = places;
    }

    /** Opens the stores of a session. Some or all may be missing. */
    StoreSet open(Volume volume, AgentOptions options, Devices.Factory devices, Host host, AgentLog log)
            throws FsException, IOException {
        ArchiveSettings before = ArchiveSettings.read(volume);
        // A newly added store gets more time, because the first store of its kind has to load its client library.
        boolean added = !seen.ids(KnownStore.State::isUsable).containsAll(before.ids(KnownStore.State::isUsable));
        long timeoutNanos = options.isService() ? Math.max(openNanos, added ? SERVICE_OPEN_NANOS : 0) : OPEN_NANOS;
        openNanos = REOPEN_NANOS;
        StoreOpener opener = new StoreOpener(checked(devices), host, timeoutNanos).openNamed(named, before);
        for (ArchiveStore store : opener.opened()) {
            Ownership.requireReader(volume, options.path(), store);
        }
        for (KnownStore ended : opener.dropEnded(before)) {
            log.info("the store " + ended.shown() + " is " + ended.state().word()
                    + ", and is not used: remove its --store from the options of this agent");
        }
        Map<Long, String> given = opener.places();
        opener.missing().forEach(store -> given.put(store.id(), store.place()));
        boolean known = given.remove(0L) == null;
        boolean omits = !applied && known && !given.isEmpty() && !options.stageOnly();
        long now = host.clock().wallTime().seconds();
        boolean earlier = before.equals(ArchiveSettings.NONE) && wereUsed(opener.opened());
        ArchiveSettings.Change learn = present -> learn(
                earlier && present.equals(before) ? present.with(ArchiveSettings.MinCopies.EARLIER) : present,
                given,
                omits,
                now);
        ArchiveSettings settings;
        try {
            settings = options.dryRun() ? learn.apply(before) : ArchiveSettings.change(volume, host.clock(), learn);
            seen = settings;
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            log.problem(
                    "cannot save the list of stores in the volume, so commands need --store: " + Failures.reason(e));
            settings = learn.apply(before);
            seen = before;
        }
        reportOmitted(before, settings, log);
        applied |= known;
        namedIds = Set.copyOf(given.keySet());
        return opener.openKnown(settings).toSet(settings);
    }

    /** Whether an agent has archived into a store. If the volume has no settings, it was one that kept none. */
    private static boolean wereUsed(List<ArchiveStore> stores) throws IOException {
        for (ArchiveStore store : stores) {
            if (store.position().seq() != 0) {
                return true;
            }
        }
        return false;
    }

    private StoreOpener.Places checked(Devices.Factory devices) {
        return place -> {
            ArchiveStore store = places.open(place);
            try {
                devices.check(store);
                return store;
            } catch (IOException e) {
                store.close();
                throw e;
            }
        };
    }

    /**
     * Returns the settings with the given stores added. The place of a known store changes only when the agent starts:
     * hosts may name one store by different paths, and their agents would otherwise keep overwriting each other's.
     */
    private ArchiveSettings learn(ArchiveSettings present, Map<Long, String> given, boolean omits, long now) {
        ArchiveSettings next = present;
        for (Map.Entry<Long, String> store : given.entrySet()) {
            KnownStore known = present.store(store.getKey());
            next = next.learn(store.getKey(), applied && known != null ? known.place() : store.getValue(), now);
        }
        return omits ? next.omitAllBut(given.keySet(), now) : next;
    }

    private static void reportOmitted(ArchiveSettings before, ArchiveSettings now, AgentLog log) {
        for (KnownStore store : now.stores()) {
            if (store.state() == KnownStore.State.OMITTED && !store.equals(before.store(store.id()))) {
                log.info("this agent was started without the store " + store.shown() + ", so its copies no longer"
                        + " count; 'scoutfs status' names the files whose only copy is in that store");
            }
        }
    }

    /**
     * Whether the latest settings differ enough from the session's to need a new session. Only a change of the list of
     * stores does.
     */
    boolean needNewSession(ArchiveSettings latest) {
        return !sessionRelevantPart(latest).equals(sessionRelevantPart(seen));
    }

    private List<KnownStore> sessionRelevantPart(ArchiveSettings settings) {
        return settings.stores().stream()
                .map(store -> namedIds.contains(store.id()) ? store.withPlace("") : store)
                .map(store -> store.withTraffic(Traffic.UNLIMITED))
                .toList();
    }

    /**
     * Starts a thread that renews the session as soon as a missing store can be opened. The thread may hang, so the
     * session does not wait for it.
     */
    void awaitMissing(StoreSet.Missing store, Devices.Factory devices, Host host, SessionThreads threads) {
        host.threads().platform("archive-missing", () -> {
            try {
                threads.pause(FIRST_MISSING_MS);
                while (!threads.isEnding() && !canOpen(store, devices)) {
                    threads.pause(MISSING_MS);
                }
                long start = host.clock().nanoTime();
                if (!threads.isEnding()) {
                    // Measure how long the store takes to open, so that the next session waits long enough. The wait is
                    // limited, because programs wait for that session and the store may hang again.
                    boolean _ = canOpen(store, devices);
                    openNanos = Math.clamp(2 * (host.clock().nanoTime() - start), SERVICE_OPEN_NANOS, 3 * OPEN_NANOS);
                    threads.renew();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private boolean canOpen(StoreSet.Missing store, Devices.Factory devices) {
        try (ArchiveStore _ = store.open(checked(devices), seen)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
