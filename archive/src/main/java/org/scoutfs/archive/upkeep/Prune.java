package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.FormerVersions;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.Promise.Duty;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * One run of prune in some stores of a volume. It locks the stores, reads what the kept states and the files want,
 * refuses if any of that is unknown, and then has a {@link Sweep} go through each store. Not thread-safe, except for
 * {@link #removedSoFar}.
 */
public final class Prune {
    /** By default, prune leaves the objects alone that were written within this time. */
    public static final long MIN_AGE_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private final ArchiveContext context;
    private final Volume volume;
    private final Host host;
    private final AgentLog log;
    private final Options options;

    /** The stores of the volume that answer. */
    private final List<ArchiveStore> all = new ArrayList<>();

    /** The stores that have taken no lock, because they are full. */
    private final Set<ArchiveStore> unlocked = new HashSet<>();

    /** The stores to prune, with what each still takes. */
    private final Map<ArchiveStore, Room> rooms = new LinkedHashMap<>();

    private boolean mergesInBuckets = true;
    private long keepPast;

    /** The Unix time at which the prune began, by the earliest of the clocks of the host and the stores. */
    private long now;

    private volatile @Nullable Sweep running;

    /**
     * What a prune may do.
     *
     * @param minAgeSeconds objects that are younger stay as they are
     * @param minPastSeconds the past stays at least this long, whatever else is set
     * @param now whether what is spare is deleted at once
     * @param discardsPast whether the pruned stores give up the past that keep-past would keep
     * @param discardsLost whether missing and damaged states are given up, with the contents that only they need
     */
    public record Options(
            long minAgeSeconds,
            long minPastSeconds,
            boolean dryRun,
            boolean now,
            boolean discardsPast,
            boolean discardsLost) {
        /** What an agent does each week. */
        public static final Options USUAL = new Options(MIN_AGE_SECONDS, 0, false, false, false, false);

        Options asDryRun() {
            return new Options(minAgeSeconds, minPastSeconds, true, now, discardsPast, discardsLost);
        }
    }

    /**
     * What a prune did in one store or, in a dry run, would do.
     *
     * @param objects the number of copies that were removed; a pack without an index counts as one
     * @param bytes the size of those copies
     * @param states the number of states that were removed
     * @param kept the number of copies that stay
     * @param moved the number of copies that were moved into fuller packs
     * @param problems the number of things that were kept because they are damaged, or cannot be read or deleted
     */
    public record Result(
            long objects,
            long bytes,
            long states,
            long kept,
            long moved,
            long problems,
            PruneState.Condemned condemned) {
        static final Result REFUSED = new Result(0, 0, 0, 0, 0, 1, PruneState.Condemned.NOTHING);

        Result plus(
                long moreObjects, long moreBytes, long moreStates, long moreKept, long moreMoved, long moreProblems) {
            return new Result(
                    objects + moreObjects,
                    bytes + moreBytes,
                    states + moreStates,
                    kept + moreKept,
                    moved + moreMoved,
                    problems + moreProblems,
                    condemned);
        }

        Result with(PruneState.Condemned other) {
            return new Result(objects, bytes, states, kept, moved, problems, other);
        }

        /** Returns the result as one line of text. */
        public String summary(boolean dryRun) {
            return (dryRun ? "would remove " : "removed ") + objects + " objects, " + bytes + " bytes"
                    + (states == 0 ? "" : ", and " + Counted.of(states, "state")) + "; kept " + kept
                    + (moved == 0 ? "" : (dryRun ? "; would move " : "; moved ") + moved + " into fuller packs")
                    + (condemned.isEmpty()
                            ? ""
                            : (dryRun ? "; would condemn " : "; condemned ") + condemned.text() + ", for a prune after "
                                    + LocalTimes.text(condemned.dueSeconds()))
                    + (problems == 0 ? "" : "; " + Counted.of(problems, "problem"));
        }
    }

    /**
     * What the sweeps of all stores share.
     *
     * @param keptSeconds the Unix time after which the volume keeps its past
     * @param namedSeconds a later copy may be named by a state that a running agent has read, and not yet published
     */
    record Plan(
            Options options,
            ArchiveSettings settings,
            long now,
            long keptSeconds,
            long namedSeconds,
            Past past,
            HistoryId history,
            Witness witness) {
        /**
         * A store that is behind the others keeps the contents of its latest state, so that it can restore the volume.
         */
        long keptSeconds(ArchiveStore store) {
            long kept = Math.min(keptSeconds, now - options.minPastSeconds);
            return options.discardsPast ? kept : Math.min(kept, past.endOfLatest(store) - 1);
        }

        long cutOff(ArchiveStore store) {
            return Math.min(
                    Math.max(keptSeconds(store), KeepPast.horizon(settings, store.id())), now - options.minPastSeconds);
        }

        long statesCutOff() {
            return Math.min(ofAllStores(settings, keptSeconds), now - options.minPastSeconds);
        }
    }

    /** A step of a prune. */
    @FunctionalInterface
    interface Step {
        void run() throws FsException, IOException;
    }

    public Prune(ArchiveContext context, Options options) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.host = context.stores().host();
        this.log = context.log();
        this.options = options;
        for (ArchiveStore store : context.stores().all()) {
            if (Ownership.isOwner(volume, store) || Ownership.awaitsAdoption(volume, store)) {
                all.add(store);
            }
        }
    }

    /**
     * Returns the weekly prune. It leaves the small packs of a bucket as they are, since reading them may be billed.
     */
    static Prune ofAgent(ArchiveContext context) throws FsException {
        Prune prune = new Prune(context, Options.USUAL);
        prune.mergesInBuckets = false;
        return prune;
    }

    /** Returns the Unix time after which any store keeps the past, so that the states have to stay. */
    static long ofAllStores(ArchiveSettings settings, long cutOff) {
        return Math.max(
                cutOff,
                settings.stores().stream()
                        .filter(known -> known.state() != KnownStore.State.LOST)
                        .mapToLong(known -> KeepPast.horizon(settings, known.id()))
                        .min()
                        .orElse(0));
    }

    /** Migrates a store. While it has former objects, this adds what an earlier release may have written since. */
    static void migrate(ArchiveStore store) throws IOException {
        boolean hasFormer = hasFormerObjects(store);
        store.raiseVersion();
        if (hasFormer) {
            FormerVersions.load().migrate(store.storage(), store.id());
        }
    }

    /** Returns whether a store of the present version still has objects of an earlier one. */
    static boolean hasFormerObjects(ArchiveStore store) throws IOException {
        boolean[] hasFormer = {false};
        for (String folder :
                store.version() == ArchiveStore.VERSION ? FormerVersions.load().folders() : List.<String>of()) {
            store.storage().forEach(folder, _ -> {
                hasFormer[0] = true;
                return false;
            });
        }
        return hasFormer[0];
    }

    /**
     * Prunes stores, and prints everything except the {@linkplain Result#summary summaries}.
     *
     * @throws FsException EPERM if a store belongs to another volume, ESTALE if it follows another history of this
     *     volume, EBUSY if another prune is running, EIO if a store is away
     */
    public Map<ArchiveStore, Result> run(List<ArchiveStore> stores) throws FsException, IOException {
        try {
            return locked(stores, () -> {
                if (options.discardsPast && !options.dryRun && !makesRoom()) {
                    return refuse();
                }
                Map<ArchiveStore, Result> results = decideAndSweep();
                tidyJournal();
                return results;
            });
        } catch (FsException | IOException e) {
            if (!(e instanceof FsException refusal && refusal.errno() == Errno.EBUSY) && !context.isStopped()) {
                stores.forEach(store -> note(store, null, Reason.of(e)));
            }
            throw e;
        }
    }

    /** Deletes the expired days of the journal, merges the others, and gives them to the stores that lack them. */
    private void tidyJournal() throws FsException {
        if (options.dryRun || !unlocked.isEmpty() || rooms.size() < all.size()) {
            return;
        }
        String first = JournalDays.day(now - ArchiveSettings.read(volume).value(Setting.KEEP_JOURNAL));
        try {
            JournalDays journal = new JournalDays(all, 0, log::problem);
            for (String day : journal.days()) {
                Verification.requireRunning(context);
                if (day.compareTo(first) < 0) {
                    journal.delete(day);
                } else if (day.compareTo(JournalDays.day(now)) < 0
                        && journal.needsMerge(day)
                        && journal.read(day, _ -> {})) {
                    // A merge would hide that the events of an unreadable object are missing.
                    journal.rewrite(
                            day, HexFormat.of().toHexDigits(host.random().nextLong()), event -> event);
                } else {
                    for (ArchiveStore store : all) {
                        journal.complete(day, store);
                    }
                }
            }
        } catch (IOException e) {
            log.plain("the journal stays as it is until the next prune: " + Reason.of(e));
        }
    }

    /** What runs while the stores are locked. */
    @FunctionalInterface
    interface Locked<T> {
        T run() throws FsException, IOException;
    }

    /** Runs a job while no other prune or purge works on some stores. */
    <T> T locked(List<ArchiveStore> stores, Locked<T> job) throws FsException, IOException {
        List<ObjectStorage.Held> locks = new ArrayList<>();
        try {
            Ownership.requireOwner(volume, stores);
            requireAllStores();
            keepPast = KeepPast.forPrune(ArchiveSettings.read(volume), all);
            now = context.nowSeconds();
            for (ArchiveStore store : stores) {
                checkVolume(store);
                OptionalLong clock = store.clockSeconds();
                now = Math.min(now, clock.isPresent() ? clock.getAsLong() : latestSeconds(store));
                rooms.put(store, roomOf(store, clock.isPresent()));
                if (!options.dryRun) {
                    migrate(store);
                    Optional.ofNullable(lock(store)).ifPresentOrElse(locks::add, () -> unlocked.add(store));
                }
            }
            return job.run();
        } catch (CancellationException e) {
            throw new InterruptedIOException(e.getMessage());
        } finally {
            for (ObjectStorage.Held lock : locks) {
                lock.close();
            }
        }
    }

    /** Only the last resort for a full store does without the others. */
    private void requireAllStores() throws FsException {
        if (!context.stores().missing().isEmpty() && !options.discardsPast) {
            throw new FsException(
                    Errno.EIO,
                    "nothing is removed while a store is away, since it may have the latest states: "
                            + context.stores().whyAway(context.stores().all()),
                    new Advice("prune again when it is back, or given up with 'scoutfs archive store lose'"));
        }
    }

    /** Only a prune that gives up the past has to know for sure, and finds out by test writes. */
    private Room roomOf(ArchiveStore store, boolean takesEmptyObjects) throws IOException {
        if (options.dryRun) {
            return !takesEmptyObjects ? Room.NONE : store.isFull() ? Room.EMPTY_OBJECTS : Room.CONTENTS;
        }
        return options.discardsPast ? Room.probe(store) : Room.CONTENTS;
    }

    private Map<ArchiveStore, Result> decideAndSweep() throws FsException, IOException {
        boolean agentRuns = !Roster.read(volume).agents().isEmpty();
        Past past = new Past(volume, all, host, now);
        CatalogState latest = past.latest();
        Plan plan = new Plan(
                options,
                withHorizons(ArchiveSettings.read(volume)),
                now,
                now - keepPast,
                latest == null || options.discardsPast || !agentRuns ? Long.MAX_VALUE : past.before(latest),
                past,
                latest == null ? new HistoryId(0, 0) : latest.history(),
                new Witness(volume, all, host).after(latest));
        long cutOff = rooms.keySet().stream().mapToLong(plan::cutOff).min().orElse(0);
        log.plain("cut-off: objects written after " + LocalTimes.text(now - options.minAgeSeconds)
                + " stay, and so does the past since "
                + (cutOff > 0 ? LocalTimes.text(cutOff) : "the beginning of the volume"));
        try (Witness _ = plan.witness;
                Wants wants = Wants.of(context, _ -> true)) {
            past.read(Math.min(plan.statesCutOff(), cutOff), wants, plan.witness);
            String unknown = whyUnknown(plan, cutOff);
            if (!unknown.isEmpty()) {
                log.problem("nothing is removed: " + unknown);
                rooms.keySet().forEach(store -> note(store, null, unknown));
                return refuse();
            }
            // The gate keeps all copies of a file that cannot be read.
            List<Long> unreadable = new ArrayList<>();
            wants.readFiles(
                    volume,
                    (ino, why) -> {
                        log.problem("the copies of " + volume.name(ino) + " are kept: " + Failures.reason(why));
                        unreadable.add(ino);
                    },
                    _ -> {});
            if (options.discardsPast && !options.dryRun) {
                ArchiveSettings.change(volume, host.clock(), this::withHorizons);
                String given = "gave up its past up to " + LocalTimes.text(now - options.minPastSeconds);
                rooms.keySet().forEach(store -> context.journal().note(Event.Kind.POLICY, store.id(), 0, given));
            }
            if (options.discardsPast || options.discardsLost) {
                plan.witness.readDecisions();
            }
            Map<ArchiveStore, Result> results = new LinkedHashMap<>();
            for (ArchiveStore store : rooms.keySet()) {
                results.put(store, trySweep(store, plan, wants).plus(0, 0, 0, 0, 0, unreadable.size()));
            }
            return results;
        }
    }

    /** The failure of one store does not keep the others from being pruned. */
    private Result trySweep(ArchiveStore store, Plan plan, Wants wants) throws FsException, IOException {
        try {
            return sweep(store, plan, wants);
        } catch (IOException e) {
            if (rooms.size() == 1 || context.isStopped()) {
                throw e;
            }
            log.problem("cannot prune " + store.location() + ": " + Reason.of(e));
            note(store, null, Reason.of(e));
            Sweep failed = running;
            running = null;
            return failed == null ? Result.REFUSED : failed.result().plus(0, 0, 0, 0, 0, 1);
        }
    }

    /** Returns why it is unknown what the past needs; empty if it is known. */
    private String whyUnknown(Plan plan, long cutOff) throws FsException, IOException {
        Past past = plan.past;
        for (ArchiveStore store : rooms.keySet()) {
            if (KeepPast.hasFutureHorizon(plan.settings, store.id(), context.nowSeconds())) {
                return store.location() + " has given up its past up to a time in the future, so a clock is or was"
                        + " wrong. Set the clocks, and repeat --discard-past with a --min-age as long as keep-past";
            }
        }
        if (past.hasVanishedStates()) {
            return "states of the catalog have vanished while they were read. Check the stores, and prune again";
        }
        // Only a prune that keeps no past can give up the latest state, because a full store may take no new one.
        if (past.lacksLatest() && !(options.discardsLost && options.discardsPast)) {
            for (Catalog catalog : options.dryRun ? List.<Catalog>of() : past.catalogs()) {
                catalog.requestRebuild();
            }
            return "the latest state of the catalog is missing or damaged. Put it back from a copy of the store, or"
                    + " restart the agent, which writes a new one; then prune again";
        }
        if (past.latest() == null && !options.discardsLost) {
            return "the catalog has no state of this volume yet. Let an agent run, and prune again";
        }
        String lost = past.lost(cutOff);
        if (options.discardsLost && !lost.isEmpty()) {
            log.plain((options.dryRun ? "would give" : "giving")
                    + " up lost states, with the files that only they had: " + lost);
            past.discardLost();
            for (ArchiveStore store : options.dryRun ? List.<ArchiveStore>of() : all) {
                past.saveNote(store, plan.statesCutOff());
                store.damage().set(DamageNotes.LOST_STATES, "");
            }
            lost = past.lost(cutOff);
        }
        return lost.isEmpty() ? "" : lost + ". " + Past.LOST_ADVICE;
    }

    private Result sweep(ArchiveStore store, Plan plan, Wants wants) throws FsException, IOException {
        Room room = Objects.requireNonNull(rooms.get(store));
        // A store that takes no new state would keep the removed files of its latest one for ever.
        boolean givesUpLatest = options.discardsPast
                && options.minPastSeconds == 0
                && room == Room.EMPTY_OBJECTS
                && !store.layout().needsDrives();
        if (givesUpLatest && !options.dryRun) {
            ArchiveSettings.change(volume, host.clock(), present -> KeepPast.withLatestGivenUp(present, store.id()));
        }
        Promise usual = Promise.of(store.id(), plan.settings, plan.past, plan.keptSeconds(store));
        Promise promise = givesUpLatest ? want -> want.state() == null ? usual.of(want) : Duty.NONE : usual;

        boolean remote = store.storage().isRemote();
        PackShrinker.Scope scope = unlocked.contains(store) || remote && room != Room.CONTENTS
                ? PackShrinker.Scope.NO_PACKS
                : remote && !mergesInBuckets ? PackShrinker.Scope.MOSTLY_DEAD : PackShrinker.Scope.ALSO_SMALL;
        try (Join join = Join.of(store, wants, promise, true);
                Sweep sweep = new Sweep(context, join, plan, !givesUpLatest, scope, () -> checkBeforeDeleting(store))) {
            running = sweep;
            sweep.run();
            Result result = sweep.result();
            note(
                    store,
                    result.condemned,
                    result.problems == 0
                            ? ""
                            : Counted.of(result.problems, "problem") + " are in the log of the last prune");
            remark(store, result, givesUpLatest);
            running = null;
            return result;
        } catch (IOException e) {
            // What a prune misses after it has lost its lock, another one has removed.
            store.checkLocks();
            throw e;
        }
    }

    private void remark(ArchiveStore store, Result result, boolean gaveUpLatest) throws IOException {
        if (gaveUpLatest && result.objects > 0) {
            log.plain("the store is full, so prune does not wait for the next state of the catalog; a restore of the"
                    + " present state from it lacks the contents of removed files");
        }
        if (result.objects == 0 && !options.discardsPast && store.isFull()) {
            log.plain(
                    result.condemned.bytes() > 0
                            ? "the store is full; 'scoutfs archive prune --now' deletes what is condemned at once"
                            : "the store is full, and all its contents are recent or needed; with --min-age 0 and"
                                    + " --discard-past prune gives up the past, and removes the copies of all removed"
                                    + " files");
        }
        String why = store.layout().needsDrives()
                ? "they stay on the cartridges until 'scoutfs tape repack' leaves them out"
                : store.storage().whyDeleteFreesNothing();
        if (result.objects + result.moved > 0 && !why.isEmpty()) {
            log.plain("the bytes are not freed: " + why);
        }
    }

    /**
     * Returns the settings in which nothing expects the past of the pruned stores any more, if that is to be given up.
     */
    private ArchiveSettings withHorizons(ArchiveSettings present) {
        ArchiveSettings next = present;
        for (ArchiveStore store : options.discardsPast ? rooms.keySet() : Set.<ArchiveStore>of()) {
            next = KeepPast.withHorizon(next, store.id(), now - options.minPastSeconds, context.nowSeconds());
        }
        return next;
    }

    /**
     * Finds out by a silent dry run whether a full store would lose its past and might get no room, and reports that.
     */
    private boolean makesRoom() throws FsException, IOException {
        if (rooms.values().stream().allMatch(Room.CONTENTS::equals)) {
            return true;
        }
        PrintWriter silent = new PrintWriter(Writer.nullWriter());
        Prune trial = new Prune(context.with(new AgentLog(silent, silent, false)), options.asDryRun());
        trial.rooms.putAll(rooms);
        trial.keepPast = keepPast;
        trial.now = now;
        for (Map.Entry<ArchiveStore, Result> store : trial.decideAndSweep().entrySet()) {
            Room room = Objects.requireNonNull(rooms.get(store.getKey()));
            Result would = store.getValue();
            String why = room == Room.CONTENTS
                            || would.equals(Result.REFUSED)
                            || store.getKey().layout().needsDrives()
                    ? ""
                    : room.whyNotMadeBy(would.bytes, store.getKey());
            if (!why.isEmpty()) {
                log.problem("nothing is removed: " + store.getKey().location() + " is full, and deleting its past "
                        + why + ". Give it more room or quota, let the agent write a new state, and prune again");
                return false;
            }
        }
        return true;
    }

    private Map<ArchiveStore, Result> refuse() {
        Map<ArchiveStore, Result> results = new LinkedHashMap<>();
        rooms.keySet().forEach(store -> results.put(store, Result.REFUSED));
        return results;
    }

    /** Returns null if the store has no room for the lock. It needs a prune most then. */
    private ObjectStorage.@Nullable Held lock(ArchiveStore store) throws FsException, IOException {
        try {
            ObjectStorage.Held held = store.storage().tryLock(ArchiveStore.PRUNE_LOCK);
            if (held != null) {
                return held;
            }
        } catch (IOException e) {
            store.check(Need.READ);
            if (!store.storage().isLocked(ArchiveStore.PRUNE_LOCK)) {
                log.plain("packs are not shrunk, since nothing can be written to " + store.location() + ": "
                        + Reason.of(e));
                return null;
            }
        }
        throw new FsException(
                Errno.EBUSY, "another prune works on the store " + store.location() + ": wait until it has ended");
    }

    void checkBeforeDeleting(ArchiveStore store) throws FsException, IOException {
        checkVolume(store);
        store.checkLocks();
        if (unlocked.contains(store) && store.storage().isLocked(ArchiveStore.PRUNE_LOCK)) {
            throw new IOException(
                    "another prune may have taken over the store " + store.location() + ": prune again later");
        }
    }

    private void checkVolume(ArchiveStore store) throws FsException, IOException {
        Verification.requireRunning(context);
        // The sync makes the changes and removals that prune has seen permanent.
        volume.sync();
        store.check(Need.FREE);
        String why = History.whyBroken(volume, store);
        if (why != null) {
            throw new FsException(
                    Errno.ESTALE,
                    "the store " + store.location() + " is not pruned, since " + why
                            + ". If this is the volume in use, run 'scoutfs archive run --once' on it first; never"
                            + " prune from a clone");
        }
        if (ArchiveSettings.read(volume).value(Setting.KEEP_PAST) > keepPast) {
            throw new FsException(
                    Errno.ECANCELED,
                    "keep-past was raised while this prune ran, so it removes nothing more: prune again");
        }
    }

    /** Returns the latest modification time in a store, which stands in for its clock if it accepts no object. */
    private static long latestSeconds(ArchiveStore store) throws IOException {
        long[] latest = {0};
        for (String folder : List.of("status/", "catalog/", PackWriter.PREFIX, LargeName.PREFIX)) {
            store.storage().forEach(folder, object -> {
                latest[0] = Math.max(latest[0], object.modifiedSeconds());
                return true;
            });
        }
        return latest[0];
    }

    /**
     * Notes in a store how its prune has ended, for the status.
     *
     * @param condemned null if the list is as it was
     */
    private void note(ArchiveStore store, PruneState.@Nullable Condemned condemned, String problem) {
        try {
            if (!options.dryRun
                    && Ownership.isOwner(volume, store)
                    && !context.stores().isDown(store)) {
                PruneState before = PruneState.read(store.storage());
                long now = context.nowSeconds();
                new PruneState(
                                now,
                                problem.isEmpty() ? now : before.doneSeconds(),
                                problem,
                                Objects.requireNonNullElse(condemned, before.condemned()))
                        .write(store.storage());
            }
        } catch (IOException e) {
            // The status then shows that prune has not ended for long.
        }
    }

    /** Returns what a prune that ends early has deleted in its last store, in words; empty if that is nothing. */
    public String removedSoFar() {
        Sweep sweep = running;
        Result result = sweep == null || options.dryRun ? Result.REFUSED : sweep.result();
        return sweep == null || result.states + result.objects == 0
                ? ""
                : "the prune of " + sweep.store().location() + " has stopped early. It has removed at least "
                        + Counted.of(result.states, "state") + " and " + Counted.of(result.objects, "object") + " with "
                        + result.bytes + " bytes; prune again for the rest";
    }
}
