package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.error.FsException;

/**
 * One run's share of a round, which reads all copies of a store once. The round reads the copies of the present files
 * first, and each half in the order of the addresses. A run with a budget goes on from the cursor of its round, and
 * saves that as it goes, so it may be killed at any time. Not thread-safe.
 */
final class ReadRound {
    /** The past takes a read of the whole catalog, so only each seventh daily run searches it. */
    private static final long PAST_SECONDS = TimeUnit.HOURS.toSeconds(6 * 24 + 12);

    /** Even a copy with no bytes to read has a cost, so that every run ends. */
    private static final long MIN_COPY_BYTES = 4096;

    /** The cost of the requests that compare a cold object outside a pack. */
    private static final long COLD_BYTES = 256 << 10;

    /** A cursor begins with the name of its half. */
    private static final String PRESENT = "present ";

    private static final String EARLIER = "earlier ";

    private final ArchiveStore store;
    private final Findings findings;
    private final Verification.@Nullable Budget budget;
    private final RewriteLimit limit;
    private final long now;
    private final boolean isSaved;
    private final VerifyState saved;

    /** Whether this run begins the round. */
    final boolean begins;

    /** The round without what this run has found; null if none is due. */
    private final VerifyState.@Nullable Round round;

    private String cursor;
    private boolean hasPast;
    private boolean isComplete;
    private long spentBytes;
    private long allBytes;

    /** @param isSaved whether the store gets a note of the run */
    ReadRound(
            ArchiveContext context,
            ArchiveStore store,
            Findings findings,
            Verification.@Nullable Budget budget,
            boolean isSaved)
            throws IOException {
        this.store = store;
        this.findings = findings;
        this.budget = budget;
        this.limit = new RewriteLimit(store, context.clock());
        this.now = context.nowSeconds();
        this.isSaved = isSaved;
        this.saved = Objects.requireNonNullElse(
                isSaved ? VerifyState.read(store.storage()) : null, VerifyState.begunAt(now));
        VerifyState.Round last = saved.complete();
        this.begins = budget == null
                || (saved.reading() == null
                        && (last == null || Math.abs(now - last.beganSeconds()) >= budget.everySeconds()));
        this.round = begins ? new VerifyState.Round(now) : saved.reading();
        this.cursor = begins ? PRESENT : saved.cursor();
    }

    /** Returns whether this run has to look for the copies that only earlier states need. */
    boolean needsPast() {
        boolean mayEnd = round != null && budget != null && saved.pace().allBytes() - round.bytes() <= budget.bytes();
        return begins
                || mayEnd
                || (round != null && cursor.startsWith(EARLIER))
                || Math.abs(now - saved.pastSeconds()) >= PAST_SECONDS;
    }

    /** Returns whether no copy is left for a later run. */
    boolean isComplete() {
        return isComplete || round == null;
    }

    /**
     * Reads the copies that had damage, and then those of the round until the budget is spent.
     *
     * @param withPast whether the rows include the copies that only earlier states need
     */
    void read(Rows held, CopyScan scan, boolean withPast) throws FsException, IOException {
        hasPast = withPast;
        InodeSet suspects = budget == null ? new InodeSet() : readSuspects(held, scan);
        if (round == null) {
            return;
        }
        // New copies wait for the next round. Else a store that grows faster than the budget would never end this one.
        long began = round.beganSeconds();
        Predicate<Row> due = row -> !suspects.contains(row.want().ino())
                && (row.record().archivedSeconds() <= began || row.record().archivedSeconds() > now);
        if (cursor.startsWith(PRESENT)
                && readHalf(held, scan, PRESENT, due.and(row -> row.want().isPresent()))) {
            cursor = EARLIER;
        }
        isComplete = cursor.startsWith(EARLIER)
                && (hasPast || budget == null)
                && (!held.hasPast()
                        || readHalf(
                                held, scan, EARLIER, due.and(row -> !row.want().isPresent())));
    }

    /** Returns the inodes whose copies were read. It also adds up what all copies would cost. */
    private InodeSet readSuspects(Rows held, CopyScan scan) throws FsException, IOException {
        InodeSet inos = findings.suspects();
        held.forEach(batch -> {
            for (Row row : batch) {
                allBytes += cost(row, scan);
            }
            scan.read(batch.stream()
                    .filter(row -> inos.contains(row.want().ino()))
                    .toList());
        });
        return inos;
    }

    /** Returns false if the budget has ended before the half. */
    private boolean readHalf(Rows held, CopyScan scan, String half, Predicate<Row> which)
            throws FsException, IOException {
        return held.forEach(cursor.substring(half.length()), which, batch -> {
            int count = 0;
            while (count < batch.size() && spend(cost(batch.get(count), scan))) {
                count++;
            }
            if (count > 0) {
                scan.read(batch.subList(0, count));
                cursor = half + batch.get(count - 1).key();
            }
            // Copies that wait for a restore are read at the end. Until then, the saved cursor stays before them.
            if (budget != null && !scan.isWaiting() && limit.allows(false)) {
                save(saved.run());
            }
            return count == batch.size();
        });
    }

    private long cost(Row row, CopyScan scan) throws IOException {
        if (!scan.isOnlyCompared(row)) {
            return Math.max(MIN_COPY_BYTES, row.bytes());
        }
        return row.at().isInPack() || store.layout().needsDrives() ? MIN_COPY_BYTES : COLD_BYTES;
    }

    /** The first copy is always read, because one that is larger than the budget would block the round. */
    private boolean spend(long bytes) {
        boolean fits =
                budget == null || bytes <= budget.bytes() - spentBytes || (spentBytes == 0 && budget.bytes() > 0);
        spentBytes += fits ? bytes : 0;
        return fits;
    }

    /** Notes that this run has ended. */
    void save() throws IOException {
        save(findings.counts());
    }

    private void save(VerifyState.@Nullable Round ended) throws IOException {
        if (!isSaved) {
            return;
        }
        VerifyState.Round reached = round == null ? null : round.after(findings.counts());
        // What has hit the copies of present files has probably hit others too, so the next run looks for those.
        long pastSeconds = hasPast ? now : findings.hasFoundDamage() ? 0 : saved.pastSeconds();
        VerifyState.Pace pace = saved.pace();
        long bytes = hasPast ? allBytes : Math.max(allBytes, pace.allBytes());
        new VerifyState(
                        saved.firstSeconds(),
                        ended,
                        pastSeconds,
                        isComplete ? null : reached,
                        cursor,
                        isComplete ? reached : saved.complete(),
                        budget == null || budget.maxAgeSeconds() < 0
                                ? new VerifyState.Pace(
                                        pace.budgetBytes(),
                                        pace.maxAgeSeconds(),
                                        budget == null ? pace.allBytes() : bytes)
                                : new VerifyState.Pace(budget.bytes(), budget.maxAgeSeconds(), bytes))
                .write(store.storage());
        limit.countWrite();
    }
}
