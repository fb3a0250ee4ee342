package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.ByteRate;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Writes an agent's status into one store, and keeps other users out of that store. A lock lets one thread in at a
 * time.
 */
final class StoreReport {
    /** The interval at which an unchanged status is written again. */
    private static final long UNCHANGED_NANOS = TimeUnit.MINUTES.toNanos(4);

    private final Volume volume;
    private final String agent;
    private final ArchiveStore store;
    private final @Nullable StoreWork work;
    private final DutySource more;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final ByteRate archiving;
    private final ByteRate staging;
    private final ByteRate sending;
    private final ByteRate receiving;
    private final ReentrantLock lock = new ReentrantLock();
    private final RewriteLimit limit;
    /** The saved status without its time and rates, so that rates that only decay cause no write. */
    private @Nullable AgentStatus saved;

    private long savedMovedBytes;
    private long savedNanos;

    /** The last logged description of how other users can access the store. */
    private String exposure = "";

    /** Supplies the part of the status that is about the work for the store. */
    @FunctionalInterface
    interface DutySource {
        AgentStatus.Duties get() throws IOException;
    }

    /**
     * Creates the report.
     *
     * @param work null if this agent never archives into the store
     * @param more supplies the state of the store's catalog and tape drives
     */
    StoreReport(
            Volume volume,
            ArchiveStore store,
            @Nullable StoreWork work,
            DutySource more,
            AgentOptions options,
            HostClock clock,
            AgentLog log) {
        this.volume = volume;
        this.agent = volume.ident();
        this.store = store;
        this.work = work;
        this.more = more;
        this.options = options;
        this.clock = clock;
        this.log = log;
        this.limit = new RewriteLimit(store, clock);
        this.archiving = new ByteRate(clock, () -> log.archivedBytes(store.id()));
        this.staging = new ByteRate(clock, () -> log.get(AgentCount.BYTES_STAGED));
        this.sending = new ByteRate(clock, store.links().up()::movedBytes);
        this.receiving = new ByteRate(clock, store.links().down()::movedBytes);
    }

    /** Whether the agent has found out if it is the one that archives into the store. */
    boolean knowsRole() {
        return work == null || work.isHeld() || work.isOthers() || work.isFailing();
    }

    /** Writes the status if it has changed or is old, and the store's {@link RewriteLimit} allows it. */
    void saveIfAllowed() {
        save(false);
    }

    /** Writes the status if it has changed, for an agent that is about to end. */
    void save() {
        save(true);
    }

    private void save(boolean last) {
        lock.lock();
        try {
            boolean archives = work != null && work.isHeld();
            List<AgentTroubles.Trouble> troubles = log.troubles().list(id -> id == store.id());
            // Other processes act on the role and the troubles.
            boolean essential = saved == null
                    || saved.archives() != archives
                    || !saved.troubles().equals(troubles);
            if (!last && !limit.allows(essential)) {
                return;
            }
            AgentStatus status = new AgentStatus(
                    0,
                    new AgentStatus.Origin(volume.hostName(), volume.pid()),
                    archives,
                    options.once(),
                    AgentStatus.Rates.NONE,
                    coldObjects(),
                    more.get(),
                    log.counts(),
                    troubles,
                    log.troubles().coldFiles());
            long movedBytes =
                    store.links().up().movedBytes() + store.links().down().movedBytes();
            AgentStatus.Rates rates =
                    new AgentStatus.Rates(archiving.sample(), staging.sample(), sending.sample(), receiving.sample());
            if (!status.equals(saved)
                    || movedBytes != savedMovedBytes
                    || store.uses().isChanged()
                    || store.reads().isChanged()
                    || store.staged().times().isChanged()
                    || clock.nanoTime() - savedNanos >= UNCHANGED_NANOS) {
                store.statuses().save(agent, status.with(clock.wallTime().seconds(), rates));
                limit.countWrite();
                saved = status;
                savedMovedBytes = movedBytes;
                savedNanos = clock.nanoTime();
                store.reads().save(agent);
                store.staged().times().save(agent);
            }
        } catch (IOException e) {
            // No error if the agent only reads the store, because the store may be write-protected.
            if (work != null) {
                work.failed(e);
            }
        } finally {
            lock.unlock();
        }
    }

    private AgentStatus.Cold coldObjects() {
        AgentStatus.Cold all = AgentStatus.Cold.NONE;
        for (ColdObjectException object : store.storage().pendingRestores()) {
            all = all.plus(new AgentStatus.Cold(1, object.sinceSeconds(), object.aboutSeconds()));
        }
        return all;
    }

    /** Keeps other users out of the store, or logs why that fails, once for each reason. */
    void keepPrivate() {
        String failure = "chmod does not help";
        lock.lock();
        try {
            if (!store.exposure().isEmpty()) {
                try {
                    store.makePrivate();
                } catch (IOException e) {
                    store.check(Need.READ);
                    failure = Reason.of(e);
                }
            }
            String now = store.exposure();
            if (!now.isEmpty() && !now.equals(exposure)) {
                log.problem("cannot make the store private (" + failure + "), so " + ArchiveTrouble.exposed(now));
            }
            exposure = now;
        } catch (IOException e) {
            // The store does not answer. Its next use reports that.
        } finally {
            lock.unlock();
        }
    }
}
