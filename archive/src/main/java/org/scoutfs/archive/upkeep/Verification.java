package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.KeepPast;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.CatalogRepair.Depth;
import org.scoutfs.archive.upkeep.Promise.Duty;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * One run of verification and repair in some stores. It looks for missing states and copies in the listings, and then
 * reads copies in the order of their addresses. A run with a budget goes on from the cursor of its round, which it
 * saves as it goes, so it may be killed at any time. Two runs at once only repeat work. Not thread-safe.
 */
public final class Verification {
    /** The past takes a read of the whole catalog, so only each seventh daily run searches it. */
    private static final long PAST_SECONDS = TimeUnit.HOURS.toSeconds(6 * 24 + 12);

    /** Even a copy with no bytes to read has a cost, so that every run ends. */
    private static final long MIN_COPY_BYTES = 4096;

    /** The cost of the requests that compare a cold object outside a pack. */
    private static final long COLD_BYTES = 256 << 10;

    /** A cursor begins with one of these. A round reads the copies of the present files first. */
    private static final String PRESENT = "present ";

    private static final String EARLIER = "earlier ";

    private final ArchiveContext context;
    private final Volume volume;
    private final long now;

    /**
     * What a run does in one store.
     *
     * @param restoreCold if false, cold copies are only compared by length and checksum
     * @param budget null to read all copies at once
     */
    public record Options(
            boolean repair, boolean restoreCold, @Nullable Budget budget) {}

    /**
     * @param everySeconds the least time between the starts of two rounds
     * @param maxAgeSeconds see {@link VerifyState.Pace}
     */
    public record Budget(long bytes, long everySeconds, long maxAgeSeconds) {
        /** Returns the budget of the settings. A bucket has to be read within an age only if its budget was chosen. */
        public static Budget of(ArchiveSettings settings, ArchiveStore store) {
            Setting bytes = store.hasRemoteContents() ? Setting.BUCKET_BUDGET : Setting.VERIFY_BUDGET;
            boolean hasLimit =
                    bytes == Setting.VERIFY_BUDGET || settings.values().containsKey(bytes);
            return new Budget(
                    settings.value(bytes),
                    settings.value(Setting.VERIFY_EVERY),
                    hasLimit ? settings.value(Setting.VERIFY_MAX_AGE) : 0);
        }
    }

    /** Receives the result for each store. */
    public interface Results {
        void verified(ArchiveStore store, Findings findings, boolean isRoundComplete);

        void failed(ArchiveStore store, IOException why) throws IOException;
    }

    public Verification(ArchiveContext context) {
        this.context = context;
        this.volume = context.volume();
        this.now = context.nowSeconds();
    }

    /**
     * Verifies stores. If one fails, the others are still verified.
     *
     * @param named the files to verify; null for all files, the catalog and the past
     */
    public void run(Map<ArchiveStore, Options> stores, @Nullable InodeSet named, Results results)
            throws FsException, IOException, InterruptedException {
        LongPredicate inos = named == null ? _ -> true : named::contains;
        List<StoreRun> runs = new ArrayList<>();
        try (Wants wants = Wants.of(context, inos)) {
            for (Map.Entry<ArchiveStore, Options> store : stores.entrySet()) {
                try {
                    runs.add(new StoreRun(store.getKey(), store.getValue(), wants, named));
                } catch (IOException e) {
                    results.failed(store.getKey(), e);
                }
            }
            boolean readsPast = runs.stream().anyMatch(StoreRun::needsPast);
            List<ArchiveStore> sources =
                    named == null || readsPast ? context.stores().answering(StoreSet.TIMEOUT_NANOS) : List.of();
            Past past = new Past(
                    sources.isEmpty() ? null : volume, sources, context.stores().host(), now);
            long cutOff = now - KeepPast.longest(ArchiveSettings.read(volume), sources);
            readFiles(wants, named, runs);
            if (readsPast) {
                past.read(Prune.ofAllStores(ArchiveSettings.read(volume), cutOff), wants);
            }
            // Cold copies are awaited only in the second step, so that the restores of all stores run side by side.
            each(runs, results, run -> run.begin(past, cutOff, readsPast));
            each(
                    runs,
                    results,
                    run -> results.verified(
                            run.store,
                            run.findings,
                            run.finish(inos, readsPast && past.lost(cutOff).isEmpty())));
        } catch (CancellationException e) {
            throw new InterruptedIOException(e.getMessage());
        } finally {
            for (StoreRun run : runs) {
                run.close();
            }
        }
    }

    private void readFiles(Wants wants, @Nullable InodeSet named, List<StoreRun> runs) throws FsException, IOException {
        FileStatuses statuses = new FileStatuses(context);
        VolumeIndexes.Failed failed = (ino, why) -> {
            context.log().problem(volume.name(ino) + " cannot be verified: " + Failures.reason(why));
            runs.forEach(run -> run.findings.unreadable());
        };
        Wants.Files seen = files -> {
            for (StoreRun run : runs) {
                run.findings.examine(files, statuses);
            }
        };
        if (named == null) {
            wants.readFiles(volume, failed, seen);
        } else {
            wants.readFiles(volume, named, failed, seen);
        }
    }

    @FunctionalInterface
    private interface Step {
        void run(StoreRun run) throws FsException, IOException, InterruptedException;
    }

    private static void each(List<StoreRun> runs, Results results, Step step)
            throws FsException, IOException, InterruptedException {
        for (StoreRun run : List.copyOf(runs)) {
            try {
                step.run(run);
            } catch (IOException e) {
                runs.remove(run);
                run.close();
                results.failed(run.store, e);
            }
        }
    }

    static void requireRunning(ArchiveContext context) throws InterruptedIOException {
        if (context.isStopped()) {
            throw new InterruptedIOException("the process is ending");
        }
    }

    /** Sleeps, but not beyond a stop request. */
    static void pause(ArchiveContext context, long nanos) throws InterruptedException, InterruptedIOException {
        for (long left = nanos; left > 0; left -= TimeUnit.SECONDS.toNanos(1)) {
            requireRunning(context);
            context.clock().sleep(Math.min(left, TimeUnit.SECONDS.toNanos(1)));
        }
    }

    /** The run in one store. */
    private final class StoreRun {
        final ArchiveStore store;
        final Findings findings;
        private final Options options;
        private final Wants wants;
        private final @Nullable InodeSet named;
        private final RewriteLimit limit;
        private final VerifyState saved;
        private final boolean beginsRound;

        private @Nullable Join join;
        private @Nullable CopyScan scan;

        /** The round without what this run has found; null if none is due. */
        private final VerifyState.@Nullable Round round;

        private String cursor;
        private long pastSeconds;
        private long spentBytes;
        private long allBytes;
        private boolean complete;

        StoreRun(ArchiveStore store, Options options, Wants wants, @Nullable InodeSet named)
                throws FsException, IOException {
            this.store = store;
            this.options = options;
            this.wants = wants;
            this.named = named;
            if (options.repair) {
                Prune.migrate(store);
            }
            this.limit = new RewriteLimit(store, context.clock());
            this.saved = Objects.requireNonNullElse(
                    named == null ? VerifyState.read(store.storage()) : null, VerifyState.begunAt(now));
            VerifyState.Round last = saved.complete();
            this.beginsRound = options.budget == null
                    || saved.reading() == null
                            && (last == null || Math.abs(now - last.beganSeconds()) >= options.budget.everySeconds);
            this.round = beginsRound ? new VerifyState.Round(now) : saved.reading();
            this.cursor = beginsRound ? PRESENT : saved.cursor();
            this.pastSeconds = saved.pastSeconds();
            this.findings = new Findings(context, store, wants, options.repair);
        }

        boolean needsPast() {
            return named != null
                    ? findings.noted().stream().anyMatch(named::contains)
                    : beginsRound
                            || round != null && cursor.startsWith(EARLIER)
                            || !findings.noted().isEmpty()
                            || Math.abs(now - pastSeconds) >= PAST_SECONDS;
        }

        void begin(Past past, long cutOff, boolean hasPast) throws FsException, IOException {
            if (named == null) {
                boolean hadDamage = findings.noted().contains(DamageNotes.LOST_STATES)
                        || findings.noted().contains(DamageNotes.CATALOG);
                Depth depth = beginsRound || hadDamage
                        ? Depth.ALL
                        : hasPast || !store.storage().isRemote() ? Depth.LATEST : Depth.NOTHING;
                findings.damagedStates(new CatalogRepair(context, store, past, cutOff).run(depth, options.repair));
                pastSeconds = hasPast ? now : pastSeconds;
            }
            Promise promise = Promise.of(store.id(), ArchiveSettings.read(volume), past, cutOff);
            // Cartridges are verified as a whole, so only the present files are compared with their indexes.
            Join rows = Join.of(
                    store,
                    wants,
                    store.layout().needsDrives()
                            ? want -> want.isPresent() && want.record().store() == store.id() ? Duty.HAVE : Duty.NONE
                            : promise,
                    named == null);
            join = rows;
            CopyScan reader = new CopyScan(context, rows, options, findings);
            scan = reader;
            rows.missing.forEach("", _ -> true, missing -> {
                for (Row row : missing) {
                    findings.damaged(row);
                }
                return true;
            });
            Set<Long> early = options.budget == null ? Set.of() : readSuspects(rows, reader);
            complete = round != null
                    && read(rows, reader, PRESENT, early)
                    && (hasPast || named != null)
                    && read(rows, reader, EARLIER, early);
        }

        /** Reads the copies that had damage, beyond the budget, and adds up what all would cost. */
        private Set<Long> readSuspects(Join rows, CopyScan reader) throws FsException, IOException {
            Set<Long> inos = new HashSet<>();
            rows.held.forEach("", _ -> true, batch -> {
                for (Row row : batch) {
                    allBytes += cost(row, reader);
                }
                List<Row> suspects = batch.stream()
                        .filter(row -> findings.hadDamage(row.want().ino()))
                        .toList();
                suspects.forEach(row -> inos.add(row.want().ino()));
                reader.read(suspects);
                return true;
            });
            return inos;
        }

        private long cost(Row row, CopyScan reader) throws IOException {
            boolean ownRequest = !row.at().isInPack() && !store.layout().needsDrives();
            return reader.isOnlyCompared(row)
                    ? ownRequest ? COLD_BYTES : MIN_COPY_BYTES
                    : Math.max(MIN_COPY_BYTES, row.bytes());
        }

        /** Reads one half of a round from the cursor on. Returns false if the budget has ended before it. */
        private boolean read(Join rows, CopyScan reader, String half, Set<Long> skipped)
                throws FsException, IOException {
            if (half.equals(PRESENT) && cursor.startsWith(EARLIER)) {
                return true;
            }
            String after = cursor.startsWith(half) ? cursor.substring(half.length()) : "";
            boolean ended = rows.held.forEach(
                    after,
                    row -> row.want().isPresent() == half.equals(PRESENT)
                            && !skipped.contains(row.want().ino()),
                    batch -> {
                        int count = 0;
                        // The first copy is always read, because one that is larger than the budget would block the
                        // round.
                        for (; count < batch.size(); count++) {
                            long cost = cost(batch.get(count), reader);
                            if (options.budget != null
                                    && (spentBytes > 0 || options.budget.bytes == 0)
                                    && cost > options.budget.bytes - spentBytes) {
                                break;
                            }
                            spentBytes += cost;
                        }
                        reader.read(batch.subList(0, count));
                        cursor = count == 0
                                ? cursor
                                : half + batch.get(count - 1).key();
                        // Copies that wait for a restore are read at the end. Until then, the saved cursor stays before
                        // them.
                        if (options.budget != null && !reader.isWaiting() && limit.allows(false)) {
                            save();
                        }
                        return count == batch.size();
                    });
            cursor = ended ? EARLIER : cursor;
            return ended;
        }

        /** Returns whether the round is complete. */
        boolean finish(LongPredicate inos, boolean readPast) throws FsException, IOException, InterruptedException {
            Objects.requireNonNull(scan).awaitCold();
            try (Fill fill = new Fill(context, Objects.requireNonNull(join), findings)) {
                fill.run(findings.damaged);
            }
            try {
                findings.clearNotes(inos, readPast);
                if (named == null) {
                    save();
                }
            } catch (IOException e) {
                // A store that can only be read is verified all the same.
                context.log()
                        .problem("cannot save the result of the verification in " + store.location() + ": "
                                + Reason.of(e));
            }
            return complete || round == null;
        }

        private void save() throws IOException {
            if (!Ownership.isOwner(volume, store)) {
                return;
            }
            VerifyState.Round reached = round == null ? null : round.plus(findings.counts());
            Budget budget = options.budget;
            long bytes = pastSeconds == now
                    ? allBytes
                    : Math.max(allBytes, saved.pace().allBytes());
            new VerifyState(
                            saved.firstSeconds(),
                            findings.counts(),
                            pastSeconds,
                            complete ? null : reached,
                            cursor,
                            complete ? reached : saved.complete(),
                            budget == null
                                    ? saved.pace()
                                    : new VerifyState.Pace(budget.bytes, budget.maxAgeSeconds, bytes))
                    .write(store.storage());
            limit.countWrite();
        }

        void close() throws IOException {
            try (findings;
                    Join _ = join;
                    CopyScan _ = scan) {
                join = null;
                scan = null;
            }
        }
    }
}
