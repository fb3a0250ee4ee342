package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.ByteRate;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.archive.store.StorePosition;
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
    private final Lines more;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final ByteRate archiving;
    private final ByteRate staging;
    private final ByteRate sending;
    private final ByteRate receiving;
    private final ReentrantLock lock = new ReentrantLock();
    private final RewriteLimit limit;
    private String saved = "";

    /** The part of the saved status that other processes act on: the role and the troubles. */
    private String savedEssentials = "";

    private long savedNanos;

    /** The last logged description of how other users can access the store. */
    private String exposure = "";

    /** Supplies lines for the status. */
    @FunctionalInterface
    interface Lines {
        String get() throws IOException;
    }

    /**
     * Creates the report.
     *
     * @param work null if this agent never archives into the store
     * @param more supplies the status lines about the store's catalog and tape drives
     */
    StoreReport(
            Volume volume,
            ArchiveStore store,
            @Nullable StoreWork work,
            Lines more,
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
            StorePosition own = work != null && archives ? work.history().position() : null;
            String troubles = log.troubles().lines(id -> id == store.id());
            String essentials = archives + troubles;
            if (!last && !limit.allows(!essentials.equals(savedEssentials))) {
                return;
            }
            String rest = coldObjectLines() + more.get() + log.countLines() + troubles;
            String essence = archives + (own == null ? "" : own.seq() + " " + own.unarchivedFiles()) + rest
                    + store.links().up().movedBytes() + " "
                    + store.links().down().movedBytes();
            // The transfer rates are not part of the comparison, so that rates that only decay cause no write of the
            // status.
            Rates rates = new Rates(archiving.sample(), staging.sample());
            String traffic = Rates.trafficLines(sending.sample(), receiving.sample());
            if (!essence.equals(saved)
                    || store.uses().isChanged()
                    || store.reads().isChanged()
                    || store.staged().times().isChanged()
                    || clock.nanoTime() - savedNanos >= UNCHANGED_NANOS) {
                store.statuses()
                        .save(
                                agent,
                                head(archives, own == null ? store.position() : own) + rates.lines() + traffic + rest);
                limit.countWrite();
                saved = essence;
                savedEssentials = essentials;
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

    private String head(boolean archives, StorePosition position) {
        return String.format(
                Locale.ROOT,
                """
                time %d
                host %s
                pid %d
                mount %s
                archives %s
                once %s
                position %s
                to_try_again %d
                """,
                clock.wallTime().seconds(),
                volume.hostName(),
                volume.pid(),
                options.path(),
                archives,
                options.once(),
                Long.toUnsignedString(position.seq()),
                position.unarchivedFiles());
    }

    /** Returns the status lines about objects that are being restored from cold storage; empty if there are none. */
    private String coldObjectLines() {
        long count = 0;
        long since = Long.MAX_VALUE;
        long about = 0;
        for (ColdObjectException object : store.storage().pendingRestores()) {
            count++;
            since = Math.min(since, object.sinceSeconds());
            about = Math.max(about, object.aboutSeconds());
        }
        return count == 0
                ? ""
                : String.format(Locale.ROOT, "cold_objects %d\ncold_since %d\ncold_until %d\n", count, since, about);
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
                    store.checkPresent();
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
