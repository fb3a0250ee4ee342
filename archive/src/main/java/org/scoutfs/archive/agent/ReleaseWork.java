package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.release.AgedFiles;
import org.scoutfs.archive.release.OnlineFiles;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.release.ReleaseRequests;
import org.scoutfs.archive.release.ReleaseWalk;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.review.ReviewPosition;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.space.Pressure;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Releases what users ask for, by age, and for space. Candidates come from indexes, which a {@link ReviewWork} keeps; a
 * volume of format version 1 is walked. One thread.
 */
final class ReleaseWork {
    private static final long SCAN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A kind of work gets so long before the others have their turns. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Between two releases for space while stage requests ask for room. */
    private static final long DEMAND_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Requests that wait for their files to be archived take at most a tenth of the time. */
    private static final int PAUSE_FACTOR = 10;

    private final Volume volume;
    private final Releaser releaser;
    private final AgentOptions options;
    private final ReleasePolicy policy;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final Pressure pressure;
    private final AgedFiles aged;
    private final ReleaseWalk walk;

    /** Null on a volume without indexes. */
    private final @Nullable Indexed indexed;

    private long nextAgeNanos;
    private long nextSpaceNanos;
    private long lastSpaceNanos;
    private long nextLogNanos;

    /** Whether the last release for space has stayed behind its goal. */
    private boolean fellShort;

    /** Whether the last turn has made room for programs that wait. */
    private boolean madeRoom;

    private long nextReviewNanos;
    private long nextRequestsNanos;
    private long nextReportsNanos;

    private record Indexed(RuleBook book, ReviewWork review, OnlineFiles online, ReleaseRequests requests) {}

    ReleaseWork(ArchiveContext context, Releaser releaser, AgentOptions options) throws FsException {
        this.volume = context.volume();
        this.releaser = releaser;
        this.options = options;
        this.policy = options.policy(context.stores().settings());
        this.clock = context.clock();
        this.log = context.log();
        this.stop = context.stop();
        this.pressure = context.pressure();
        this.aged = new AgedFiles(releaser, clock, policy.afterSeconds(), AgedFiles.ROOM);
        this.walk = releaser.walk();
        RuleBook book = releaser.statuses().book();
        this.indexed = book == null
                ? null
                : new Indexed(
                        book,
                        new ReviewWork(context, book, options),
                        new OnlineFiles(releaser, book, policy, clock),
                        new ReleaseRequests(releaser, book));
        long now = clock.nanoTime();
        this.nextAgeNanos = now;
        this.nextSpaceNanos = now;
        this.lastSpaceNanos = now;
        this.nextLogNanos = now;
        this.nextReviewNanos = now;
        this.nextRequestsNanos = now;
        this.nextReportsNanos = now;
    }

    /**
     * Brings the marks up to date, if that is due.
     *
     * @return whether files became due for a store
     */
    boolean review() throws FsException {
        // A review takes locks from the hosts that write, so it is early only when the candidates are used up.
        boolean needed = pressure.isUrgent() && fellShort;
        if (indexed == null || !options.once() && !indexed.review.isBehind() && !needed && !isDue(nextReviewNanos)) {
            return false;
        }
        nextReviewNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.intervalMs());
        return indexed.review.turn();
    }

    /** This agent is not the one that releases, for now. */
    void standBy() {
        if (indexed != null) {
            indexed.review.forget();
        }
    }

    /** Whether the options or a rule release files by themselves, or a rule may keep files from a store. */
    boolean needsReview() throws FsException {
        return indexed != null
                && (policy.byAge()
                        || policy.hasWatermarks()
                        || !indexed.book.rules().id().equals(Rules.NONE.id()));
    }

    /** Whether it is reviewing or checking files, which may then be released. Any thread. */
    boolean isBusy() {
        return releaser.isChecking() || indexed != null && indexed.review.isBehind();
    }

    /** Whether the next turn is due at once. */
    boolean isBehind() {
        return madeRoom || isInRound();
    }

    private boolean isInRound() {
        return indexed != null
                && (indexed.review.isBehind() || indexed.online.isInRound() || indexed.requests.isInRound());
    }

    /** @param all whether everything that may go is released before this returns, and not only what is due by now */
    void release(boolean all) throws FsException, IOException {

        long before = log.get(AgentCount.BYTES_RELEASED);
        madeRoom = false;
        try {
            if (indexed == null) {
                walkAged(all);
            } else {
                if (!options.dryRun()) {
                    serveRequests(indexed.requests, all);
                }
                releaseAged(indexed, all);
            }
            commit(before);
            before = log.get(AgentCount.BYTES_RELEASED);
            Volume.Space space = volume.space();
            long excess = policy.excess(space, pressure);
            boolean demanded = pressure.isUrgent() || pressure.isDemanded() && isDue(lastSpaceNanos + DEMAND_NANOS);
            if (excess > 0 && (all || demanded || isDue(nextSpaceNanos))) {
                excess -= releaseForSpace(space, excess);
            }
            pressure.fallsShort(fellShort ? excess : 0, space.totalBytes());
        } finally {
            commit(before);
        }
        if (isDue(nextReportsNanos)) {
            nextReportsNanos = clock.nanoTime() + SCAN_NANOS;
            releaser.removeObsoleteReports();
        }
    }

    /** What was freed can be used, and counts as free, after a commit. */
    private void commit(long releasedBefore) throws FsException {
        if (log.get(AgentCount.BYTES_RELEASED) != releasedBefore) {
            volume.sync();
        }
    }

    private boolean isDue(long nanos) {
        return clock.nanoTime() - nanos >= 0;
    }

    private boolean goesOn(long startNanos, boolean all) {
        return !stop.getAsBoolean() && (all || !isDue(startNanos + TURN_NANOS));
    }

    private void serveRequests(ReleaseRequests requests, boolean all) throws FsException, IOException {
        long start = clock.nanoTime();
        long before = log.get(AgentCount.FILES_RELEASED);
        if (all || isDue(nextRequestsNanos)) {
            requests.poll();
        }
        if (requests.isInRound()) {
            while (requests.isInRound() && goesOn(start, all)) {
                requests.serve();
            }
            long now = clock.nanoTime();
            nextRequestsNanos = log.get(AgentCount.FILES_RELEASED) == before
                    ? now + Math.min(SCAN_NANOS, PAUSE_FACTOR * (now - start))
                    : now;
        }
    }

    private void releaseAged(Indexed index, boolean all) throws FsException, IOException {
        long start = clock.nanoTime();
        if (all || isDue(nextAgeNanos) && !index.online.isInRound()) {
            long shortest = Stream.concat(Stream.of(Rule.DEFAULT), index.book.rules().all().stream())
                    .mapToLong(rule -> rule.releaseAfter(policy.afterSeconds()))
                    .min()
                    .orElseThrow();
            nextAgeNanos = start + pauseNanos(shortest == Rule.NEVER ? 0 : shortest);
            if (shortest == Rule.NEVER) {
                return;
            }
            if (TimeUnit.SECONDS.toNanos(shortest) < SCAN_NANOS) {
                index.review.publish();
            }
            index.online.beginRound();
        }
        while (index.online.isInRound() && goesOn(start, all)) {
            index.online.releaseAged();
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
        if (options.dryRun()) {
            index.online.releaseUnreviewed(ReviewPosition.read(volume).next(), -1);
        }
    }

    /** Until the next round by an age. */
    private long pauseNanos(long ageSeconds) {
        return Math.max(
                TimeUnit.MILLISECONDS.toNanos(options.intervalMs()),
                Math.min(SCAN_NANOS, TimeUnit.SECONDS.toNanos(ageSeconds)));
    }

    private void walkAged(boolean all) throws FsException, IOException {
        if (!policy.byAge() || !all && !isDue(nextAgeNanos)) {
            return;
        }
        nextAgeNanos = clock.nanoTime() + pauseNanos(policy.afterSeconds());
        boolean done = aged.release();
        while (all && !done && !stop.getAsBoolean()) {
            done = aged.release();
        }
        if (!done) {
            nextAgeNanos = clock.nanoTime();
        }
    }

    /** Returns the bytes that it has freed. */
    private long releaseForSpace(Volume.Space space, long excess) throws FsException, IOException {
        long freed;
        if (indexed == null) {
            releaser.loadUses();
            freed = walk.releaseInOrder(policy.keepSeconds(), excess);
        } else {
            indexed.review.publish();
            freed = pressure.isDemanded() ? releaser.releaseBehindReaders() : 0;
            boolean yields = policy.keepYields() && pressure.isUrgent() && pressure.knowsUses();
            if (freed < excess) {
                freed += indexed.online.releaseForSpace(excess - freed, yields ? 0 : policy.keepSeconds());
            }
            if (options.dryRun() && freed < excess) {
                freed += indexed.online.releaseUnreviewed(
                        ReviewPosition.read(volume).next(), excess - freed);
            }
        }
        // what is left may not go yet, or is not reviewed
        nextSpaceNanos = clock.nanoTime() + (freed < excess && !isInRound() ? SCAN_NANOS : pauseNanos(0));
        lastSpaceNanos = clock.nanoTime();
        fellShort = freed < excess;
        madeRoom = freed > 0 && pressure.isUrgent();
        if (!pressure.isDemanded() || isDue(nextLogNanos)) {
            nextLogNanos = clock.nanoTime() + SCAN_NANOS;
            logRelease(space, freed, excess);
        }
        return freed;
    }

    private void logRelease(Volume.Space space, long freed, long excess) {
        log.info("the data device was %d %% full%s, released %d of %d bytes%s%s"
                .formatted(
                        space.usedPercent(),
                        pressure.isDemanded() ? " and programs wanted more room" : "",
                        freed,
                        excess,
                        space.usedPercent() > policy.lowPercent() ? " down to " + policy.lowPercent() + " %" : "",
                        freed < excess
                                ? "; the other files are not archived yet, pinned, kept by a rule, or within --keep"
                                : ""));
    }
}
