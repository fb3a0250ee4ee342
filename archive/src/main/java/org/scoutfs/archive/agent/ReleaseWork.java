package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.ReviewPosition;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.space.HeldUp;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.space.OnlineFiles;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.space.ReleaseRequests;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Releases files on the request of users, by age, and to free space. The candidates come from indexes that a
 * {@link ReviewWork} maintains. Not thread-safe.
 */
final class ReleaseWork {
    private static final long SCAN_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long one kind of release may run before the other kinds get their turn. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The minimum time between two releases for space while stage requests need room. */
    private static final long DEMAND_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * After a round of release requests that released nothing, the pause is this multiple of the round's duration. So
     * requests that wait for their files to be archived take at most a tenth of the time.
     */
    private static final int PAUSE_FACTOR = 10;

    private final Volume volume;
    private final StoreSet stores;
    private final Releaser releaser;
    private final AgentOptions options;
    private final ArchiveSettings settings;
    private final ReleasePolicy policy;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final Pressure pressure;
    private final RuleBook book;
    private final ReviewWork review;
    private final OnlineFiles online;
    private final ReleaseRequests requests;

    private long nextAgeNanos;
    private long nextSpaceNanos;
    private long lastSpaceNanos;
    private long nextLogNanos;

    /** Whether the last release for space freed less than its goal. */
    private boolean fellShort;

    /** Whether the last call of {@link #release} freed space for waiting programs. */
    private boolean madeRoom;

    private long nextReviewNanos;
    private long nextRequestsNanos;
    private long nextReportsNanos;

    /** What this agent has last written into the mark {@link HeldUp}. */
    private String published = "";

    ReleaseWork(ArchiveContext context, Releaser releaser, AgentOptions options) throws FsException {
        this.volume = context.volume();
        this.stores = context.stores();
        this.releaser = releaser;
        this.options = options;
        this.settings = context.stores().settings();
        this.policy = ReleasePolicy.of(settings);
        this.clock = context.clock();
        this.log = context.log();
        this.stop = context.stop();
        this.pressure = context.pressure();
        this.book = releaser.statuses().book();
        this.review = new ReviewWork(context, book, options);
        this.online = new OnlineFiles(releaser, book, policy, clock);
        this.requests = new ReleaseRequests(releaser, book);
        long now = clock.nanoTime();
        this.nextAgeNanos = now;
        this.nextSpaceNanos = now;
        this.lastSpaceNanos = now;
        this.nextLogNanos = now;
        this.nextReviewNanos = now;
        this.nextRequestsNanos = now;
        this.nextReportsNanos = now;
    }

    /** Whether this work was created with the values of these settings. */
    boolean follows(ArchiveSettings latest) {
        return settings.values().equals(latest.values());
    }

    /**
     * Brings the marks of files up to date, if a review is due.
     *
     * @return whether the review found files that now have to be copied into a store
     */
    boolean review() throws FsException {
        // A review of marks takes cluster locks from writing hosts, so it runs early only if programs wait for space
        // and no files to release are left.
        boolean needed = pressure.isUrgent() && fellShort;
        if (!options.once() && !review.isBehind() && !needed && !isDue(nextReviewNanos)) {
            return false;
        }
        nextReviewNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.intervalMs());
        return review.reviewChanges();
    }

    /**
     * Drops the unsaved progress of the review of files' marks, because another agent may be the one that releases and
     * reviews.
     */
    void standBy() {
        review.reset();
    }

    /**
     * Whether a review is needed: the policy releases by age or by watermarks, or the volume has rules, which may
     * release files or exclude them from a store.
     */
    boolean needsReview() throws FsException {
        return policy.byAge() || policy.hasWatermarks() || !book.rules().id().equals(Rules.NONE.id());
    }

    /** Whether files are being reviewed or checked, and so may soon be released. Thread-safe. */
    boolean isBusy() {
        return releaser.isChecking() || review.isBehind();
    }

    /** Whether work is left, so that {@link #release} should be called again at once. */
    boolean isBehind() {
        return madeRoom || isInRound();
    }

    private boolean isInRound() {
        return review.isBehind() || online.isInRound() || requests.isInRound();
    }

    /**
     * Releases files on request, by age and for space.
     *
     * @param all if true, releases every eligible file before it returns; if false, does only the work that is due now
     */
    void release(boolean all) throws FsException, IOException {
        long before = log.get(AgentCount.BYTES_RELEASED);
        madeRoom = false;
        boolean lacksRoom;
        try {
            if (!options.dryRun()) {
                serveRequests(all);
            }
            releaseAged(all);
            commit(before);
            before = log.get(AgentCount.BYTES_RELEASED);
            Volume.Space space = volume.space();
            long excess = policy.excess(space, pressure);
            boolean demanded = pressure.isUrgent() || pressure.isDemanded() && isDue(lastSpaceNanos + DEMAND_NANOS);
            if (excess > 0 && (all || demanded || isDue(nextSpaceNanos))) {
                excess -= releaseForSpace(space, excess);
            }
            pressure.noteShortfall(fellShort ? excess : 0, space.totalBytes());
            lacksRoom = fellShort && excess > 0;
        } finally {
            commit(before);
        }
        publishShortage(lacksRoom && releaser.shortage().isEmpty() ? shortageOfStores() : releaser.shortage());
        if (isDue(nextReportsNanos)) {
            nextReportsNanos = clock.nanoTime() + SCAN_NANOS;
            releaser.removeObsoleteReports();
        }
    }

    /** Returns why the stores are too few for any file without a rule, also before one was tried; else empty. */
    private String shortageOfStores() throws FsException {
        LastingCopies.Shortage shortage = new LastingCopies(stores, stores.wanted(volume)).shortage(Rule.DEFAULT);
        return shortage == null ? "" : shortage.text();
    }

    private void publishShortage(String shortage) throws FsException {
        if (!options.dryRun() && (!shortage.equals(published) || isDue(nextReportsNanos))) {
            HeldUp.write(volume, stores.settings(), shortage);
            published = shortage;
        }
    }

    /** Commits if files were released, because freed blocks are usable, and count as free, only after a commit. */
    private void commit(long releasedBefore) throws FsException {
        if (log.get(AgentCount.BYTES_RELEASED) != releasedBefore) {
            volume.sync();
        }
    }

    private boolean isDue(long nanos) {
        return clock.nanoTime() - nanos >= 0;
    }

    private boolean shouldContinue(long startNanos, boolean all) {
        return !stop.getAsBoolean() && (all || !isDue(startNanos + TURN_NANOS));
    }

    private void serveRequests(boolean all) throws FsException, IOException {
        long start = clock.nanoTime();
        long before = log.get(AgentCount.FILES_RELEASED);
        if (all || isDue(nextRequestsNanos)) {
            requests.poll();
        }
        if (requests.isInRound()) {
            while (requests.isInRound() && shouldContinue(start, all)) {
                requests.serve();
            }
            long now = clock.nanoTime();
            nextRequestsNanos = log.get(AgentCount.FILES_RELEASED) == before
                    ? now + Math.min(SCAN_NANOS, PAUSE_FACTOR * (now - start))
                    : now;
        }
    }

    private void releaseAged(boolean all) throws FsException, IOException {
        long start = clock.nanoTime();
        if (all || isDue(nextAgeNanos) && !online.isInRound()) {
            long shortest = Stream.concat(Stream.of(Rule.DEFAULT), book.rules().all().stream())
                    .mapToLong(rule -> rule.releaseAfter(policy.afterSeconds()))
                    .min()
                    .orElseThrow();
            nextAgeNanos = start + pauseNanos(shortest == Rule.NEVER ? 0 : shortest);
            if (shortest == Rule.NEVER) {
                return;
            }
            if (TimeUnit.SECONDS.toNanos(shortest) < SCAN_NANOS) {
                review.publish();
            }
            online.beginRound();
        }
        while (online.isInRound() && shouldContinue(start, all)) {
            online.releaseAged();
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
        if (options.dryRun()) {
            online.releaseUnreviewed(ReviewPosition.read(volume).next(), -1);
        }
    }

    /** Returns the pause until the next round of releases by age, for the given release age. */
    private long pauseNanos(long ageSeconds) {
        return Math.max(
                TimeUnit.MILLISECONDS.toNanos(options.intervalMs()),
                Math.min(SCAN_NANOS, TimeUnit.SECONDS.toNanos(ageSeconds)));
    }

    /** Releases files to free {@code excess} bytes. Returns the number of bytes freed. */
    private long releaseForSpace(Volume.Space space, long excess) throws FsException, IOException {
        review.publish();
        long keepSeconds =
                policy.keepYields() && pressure.isUrgent() && pressure.knowsUses() ? 0 : policy.keepSeconds();
        long freed = online.releaseForSpace(excess, keepSeconds);
        // Files in use, and then files that lack a copy, go only if no others give what is asked for.
        long needed = pressure.isDemanded()
                ? Math.min(excess, Math.max(ArchiveStore.PART_BYTES, pressure.demandedBytes()))
                : 0;
        if (freed < needed && (policy.keepYields() || policy.keepSeconds() == 0 || pressure.isUrgent())) {
            freed += releaser.releaseBehindReaders(excess - freed);
        }
        if (freed < needed) {
            freed += online.releaseLastResort(excess - freed, keepSeconds);
        }
        if (options.dryRun() && freed < excess) {
            freed += online.releaseUnreviewed(ReviewPosition.read(volume).next(), excess - freed);
        }
        // If too little was freed, pause longer: the other files may not be released yet, or are not reviewed.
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

    private void logRelease(Volume.Space space, long freed, long excess) throws FsException {
        String shortage = shortageOfStores();
        log.info("the data device was %d %% full%s; released %s, and the goal was %s%s%s"
                .formatted(
                        space.usedPercent(),
                        pressure.isDemanded() ? " and programs wanted more room" : "",
                        Amounts.bytes(freed),
                        Amounts.bytes(excess),
                        space.usedPercent() > policy.lowPercent()
                                ? " to get down to " + policy.lowPercent() + " %"
                                : "",
                        freed < excess
                                ? "; no other file may be released yet: "
                                        + (shortage.isEmpty()
                                                ? "a file stays until it is archived, for --keep after that, and while"
                                                        + " a pin or a rule holds it"
                                                : shortage)
                                : ""));
    }
}
