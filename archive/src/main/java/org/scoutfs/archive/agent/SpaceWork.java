package org.scoutfs.archive.agent;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.RenewedMark;
import org.scoutfs.host.HostClock;

/**
 * The chore that lets programs wait for space (docs/dev/archive-store.md#space). It reads the volume's space marks into
 * the {@link Pressure}. It also publishes how much space this agent's staging needs, and which files programs on this
 * host have read. Not thread-safe.
 */
final class SpaceWork {
    private static final long POLL_MS = 200;
    private static final long NO_OFFER_MS = 5000;

    /**
     * The time between two commits while programs wait for space. It is short, because the index of changes ends before
     * the oldest open transaction of any mount.
     */
    private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long READS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ArchiveContext context;
    private final HostClock clock;
    private final Pressure pressure;
    private final SessionThreads threads;
    private final long pollMs;
    private final SpaceMarks marks;
    private final RenewedMark demand;
    private final OfferKeeper offers;
    private long committedNanos;
    private long readsNanos;
    private long readsSeconds;

    SpaceWork(
            ArchiveContext context,
            SpaceMarks marks,
            OfferKeeper offers,
            AgentOptions options,
            SessionThreads threads) {
        this.context = context;
        this.clock = context.clock();
        this.pressure = context.pressure();
        this.threads = threads;
        this.pollMs = Math.max(POLL_MS, options.pollMs());
        this.marks = marks;
        this.demand = marks.demandOf(context.volume().ident());
        this.offers = offers;
        this.committedNanos = clock.nanoTime();
        this.readsNanos = clock.nanoTime();
    }

    Chore chore() {
        return threads.chore("cannot check whether programs wait for free space", this::poll)
                .alsoWhen(offers::isDue);
    }

    private long poll() throws FsException {
        SpaceMarks.View view = marks.read();
        boolean demanded = pressure.isDemanded();
        boolean urgent = pressure.isUrgent();
        pressure.update(view);
        if (demanded != pressure.isDemanded() || urgent != pressure.isUrgent()) {
            threads.wake();
        }
        boolean offered = offers.updateOffer(view.offer());
        demand.update(offered ? pressure.ownDemand().text() : "");
        if (pressure.isUrgent() && clock.nanoTime() - committedNanos >= COMMIT_NANOS) {
            context.volume().sync();
            committedNanos = clock.nanoTime();
        }
        if (offered && clock.nanoTime() - readsNanos >= READS_NANOS) {
            readsNanos = clock.nanoTime();
            shareReads();
        }
        return offered ? pollMs : Math.max(pollMs, NO_OFFER_MS);
    }

    /**
     * Notes in each store's read times which files programs on this mount have read. They are saved together with the
     * agent's status.
     */
    private void shareReads() throws FsException {
        long since = Math.min(readsSeconds, context.nowSeconds());
        readsSeconds = context.nowSeconds();
        context.volume().readTimes().entrySet().stream()
                .filter(read -> read.getValue() >= since)
                .sorted(Map.Entry.comparingByValue())
                .forEach(read ->
                        context.stores().all().forEach(store -> store.reads().add(read.getKey(), read.getValue())));
    }
}
