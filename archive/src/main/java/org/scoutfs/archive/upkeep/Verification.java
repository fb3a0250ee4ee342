package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreSet;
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
 * One run of verification and repair in some stores. It looks for missing states and copies in the listings, reads
 * copies as far as the {@link ReadRound} allows, and gives the missing and damaged ones to {@link Fill}. Two runs at
 * once only repeat work. Not thread-safe.
 */
public final class Verification {
    private final ArchiveContext context;
    private final Volume volume;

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
     * @param maxAgeSeconds see {@link VerifyState.Pace}; negative for a single run, which leaves the pace as it is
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
    }

    /**
     * Verifies stores. If one fails, the others are still verified.
     *
     * @param named the files to verify; null for all files, the catalog and the past
     */
    public void run(Map<ArchiveStore, Options> stores, @Nullable InodeSet named, Results results)
            throws FsException, IOException, InterruptedException {
        // The states in a store that is only lent to this volume, as for a drill, are those of another one.
        Map<Long, Map<ArchiveStore, Options>> byOwner = new LinkedHashMap<>();
        stores.forEach((store, options) -> byOwner.computeIfAbsent(store.fsid(), _ -> new LinkedHashMap<>())
                .put(store, options));
        for (Map<ArchiveStore, Options> ofOwner : byOwner.values()) {
            runOfOneOwner(ofOwner, named, results);
        }
    }

    private void runOfOneOwner(Map<ArchiveStore, Options> stores, @Nullable InodeSet named, Results results)
            throws FsException, IOException, InterruptedException {
        List<StoreRun> runs = new ArrayList<>();
        try (Wants wants = Wants.of(context, named == null ? _ -> true : named::contains)) {
            for (Map.Entry<ArchiveStore, Options> store : stores.entrySet()) {
                try {
                    runs.add(new StoreRun(store.getKey(), store.getValue(), wants, named));
                } catch (IOException e) {
                    results.failed(store.getKey(), e);
                }
            }
            if (runs.isEmpty()) {
                return;
            }
            boolean readsPast = runs.stream().anyMatch(StoreRun::needsPast);
            Past past = listPast(named == null || readsPast ? runs : List.of());
            ArchiveSettings settings = ArchiveSettings.read(volume);
            long keepPast = KeepPast.longest(settings, past.stores());
            long cutOff = Prune.ofAllStores(settings, context.nowSeconds() - keepPast);
            readFiles(wants, named, runs);
            if (readsPast) {
                past.read(cutOff, wants);
            }
            boolean knowsPast = readsPast && past.lost(cutOff).isEmpty();

            if (named == null) {
                each(runs, results, run -> run.verifyCatalog(past, cutOff, readsPast));
            }
            // Cold copies are awaited only in the last step, so that the restores of all stores run side by side.
            long ofStores = keepPast > settings.value(Setting.KEEP_PAST) ? keepPast : 0;
            each(runs, results, run -> run.verifyCopies(past, ofStores, readsPast));
            each(runs, results, run -> {
                run.finish(knowsPast);
                results.verified(run.store, run.findings, run.round.isComplete());
            });
        } catch (CancellationException e) {
            throw new InterruptedIOException(e.getMessage());
        } finally {
            for (StoreRun run : runs) {
                run.close();
            }
        }
    }

    /** Lists the states of the stores that are verified, and of their owner's other stores as far as these answer. */
    private Past listPast(List<StoreRun> runs) throws FsException, IOException {
        Set<ArchiveStore> sources = new LinkedHashSet<>();
        runs.forEach(run -> sources.add(run.store));
        long owner =
                runs.isEmpty() ? Ownership.NO_VOLUME : runs.getFirst().store.fsid();
        if (owner != Ownership.NO_VOLUME) {
            context.stores().answering(StoreSet.TIMEOUT_NANOS).stream()
                    .filter(other -> other.fsid() == owner)
                    .forEach(sources::add);
        }
        return new Past(
                owner == volume.fsid() ? volume : null,
                List.copyOf(sources),
                context.stores().host(),
                context.nowSeconds());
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

    /** The run in one store. */
    private final class StoreRun {
        private final ExpectedStates notes = new ExpectedStates();
        final ArchiveStore store;
        final Findings findings;
        final ReadRound round;
        private final Options options;
        private final Wants wants;
        private final @Nullable InodeSet named;

        /** A later purge may erase what the states want that this run has read. */
        private final long purgedSeconds;

        private @Nullable Join join;
        private @Nullable CopyScan scan;

        StoreRun(ArchiveStore store, Options options, Wants wants, @Nullable InodeSet named)
                throws FsException, IOException {
            this.purgedSeconds = KeepPast.purged(ArchiveSettings.read(volume), store.id());
            this.store = store;
            this.options = options;
            this.wants = wants;
            this.named = named;
            if (options.repair) {
                Prune.migrate(store);
            }
            this.findings = new Findings(context, store, wants, options.repair);
            this.round = new ReadRound(
                    context, store, findings, options.budget, named == null && Ownership.isOwner(volume, store));
        }

        /** A note ends only when the copies that earlier states need were read too. */
        boolean needsPast() {
            return named == null
                    ? round.needsPast() || !findings.noted().isEmpty()
                    : findings.noted().stream().anyMatch(named::contains);
        }

        /** Reading from a bucket may be billed, so less of its catalog is read between the beginnings of rounds. */
        void verifyCatalog(Past past, long cutOff, boolean hasPast) throws FsException, IOException {
            Depth depth;
            if (round.begins
                    || findings.noted().contains(DamageNotes.LOST_STATES)
                    || findings.noted().contains(DamageNotes.CATALOG)) {
                depth = Depth.ALL;
            } else if (store.storage().isRemote()) {
                depth = hasPast ? Depth.LATEST : Depth.NOTHING;
            } else {
                depth = hasPast ? Depth.ALL : Depth.LATEST;
            }
            findings.damagedStates(new CatalogRepair(context, store, past, cutOff).verify(depth, options.repair));
        }

        /** @param keepPast that of a store, if it is longer than the one of the volume; else 0 */
        void verifyCopies(Past past, long keepPast, boolean hasPast) throws FsException, IOException {
            // A run may take weeks, and prune may meanwhile remove the copies of the states that expire.
            findings.excuse(want -> promise(past, keepPast).of(want) == Duty.NONE
                    || isDroppedNow(want)
                    || KeepPast.purged(ArchiveSettings.read(volume), store.id()) != purgedSeconds);
            join = Join.of(store, wants, promise(past, keepPast), named == null);
            for (String segment : join.damagedSegments()) {
                if (options.repair) {
                    store.table().salvage(segment);
                }
                findings.damagedTable(Storages.where(store.location(), segment));
            }
            scan = new CopyScan(context, join, options, findings);
            join.missing.forEach(batch -> {
                for (Row row : batch) {
                    findings.damaged(row);
                }
            });
            round.read(join.held, scan, hasPast);
        }

        /**
         * Prune notes a state before it deletes any contents. Amid much damage, the notes are not read for each copy.
         */
        private boolean isDroppedNow(Want want) throws FsException, IOException {
            CatalogState state = Objects.requireNonNull(want.state());
            if (!notes.isDropped(state) && findings.damaged() < DamageNotes.MAX_NOTES) {
                notes.add(store.catalogStorage());
                String ofVolume = CatalogMark.dropped(volume, store);
                // The store is listed only if that can change the answer.
                if (!notes.isDropped(state)
                        && new ExpectedStates().addDropped(ofVolume).isDropped(state)) {
                    notes.addOfVolume(
                            ofVolume, store.catalog(context.stores().host()).allStates());
                }
            }
            return notes.isDropped(state);
        }

        /** Cartridges are verified as a whole, so only the present files are compared with their indexes. */
        private Promise promise(Past past, long keepPast) throws FsException {
            if (store.layout().needsDrives()) {
                return want -> want.isPresent() && want.record().store() == store.id() ? Duty.HAVE : Duty.NONE;
            }
            ArchiveSettings settings = ArchiveSettings.read(volume);
            long cutOff = context.nowSeconds() - Math.max(keepPast, settings.value(Setting.KEEP_PAST));
            return Promise.of(store.id(), settings, past, cutOff);
        }

        void finish(boolean knowsPast) throws FsException, IOException, InterruptedException {
            Objects.requireNonNull(scan).awaitCold();
            try (Fill fill = new Fill(context, Objects.requireNonNull(join), findings)) {
                fill.run(findings.damaged);
                tryToWrite(() -> findings.clearNotes(named == null ? _ -> true : named::contains, knowsPast));
            } finally {
                // The rounds go on even if the store takes no repaired copy.
                tryToWrite(round::save);
            }
        }

        /** A store that can only be read is verified all the same. */
        private void tryToWrite(StoreSet.Step write) {
            try {
                write.run();
            } catch (IOException e) {
                context.log()
                        .problem("cannot save the result of the verification in " + store.location() + ": "
                                + Reason.of(e));
            }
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
