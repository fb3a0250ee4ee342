package org.scoutfs.archive.prune;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogPruner;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.catalog.Pruned;
import org.scoutfs.archive.gate.Gate;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.CatalogMark;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.roster.Stamps;
import org.scoutfs.archive.storage.Leftovers;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/** One run of {@code scoutfs archive prune} on one store. Not thread-safe. */
public final class Prune {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xx", Locale.ROOT);

    /** What an administrator can do about states that are missing or damaged. */
    public static final String LOST_STATES_ADVICE =
            "Put lost states back from a copy of the store. Prune removes no contents until they are back, are older"
                    + " than keep-past, or are given up with 'scoutfs archive prune --discard-lost-states'";

    private final Volume volume;
    private final ArchiveStore store;
    private final List<ArchiveStore> others;
    private final Host host;
    private final PruneOptions options;
    private final long memoryBytes;
    private final Catalog catalog;
    private final Report report;
    private final Sweeper sweeper;
    private final Stamps stamps;
    /** What the store took when the prune began. It is only looked for if the prune is a dry run or a last resort. */
    private Room room = Room.CONTENTS;

    /**
     * What a prune did or, in a dry run, would do.
     *
     * @param objects the number of file copies that were removed; a pack without an index counts as one
     * @param bytes the size of the removed copies
     * @param states the number of catalog states that were removed
     * @param kept the number of copies that stay, without those in recently written packs
     * @param moved the number of copies that were moved into fuller packs
     * @param problems the number of damaged or unreadable objects, states and files
     */
    public record Result(long objects, long bytes, int states, long kept, long moved, long problems) {
        /** Returns the result as one line of text. */
        public String summary(boolean dryRun) {
            return (dryRun ? "would remove " : "removed ") + objects + " objects, " + bytes + " bytes; kept " + kept
                    + (moved == 0 ? "" : (dryRun ? "; would move " : "; moved ") + moved + " into fuller packs")
                    + (problems == 0 ? "" : "; " + Counted.of(problems, "problem"));
        }
    }

    /** Prepares the prune of a volume's only store. */
    public Prune(Volume volume, ArchiveStore store, Host host, AgentLog log, PruneOptions options) {
        this(volume, store, List.of(), host, log, options, Inventory.MEMORY_BYTES);
    }

    /**
     * @param stores the stores of the volume, whose states keep copies in the pruned one too
     * @param memoryBytes the memory for each sorted set; whatever does not fit goes into temporary files
     */
    public Prune(
            Volume volume,
            ArchiveStore store,
            List<ArchiveStore> stores,
            Host host,
            AgentLog log,
            PruneOptions options,
            long memoryBytes) {
        this.others = stores.stream().filter(other -> other.id() != store.id()).toList();
        this.volume = volume;
        this.store = store;
        this.host = host;
        this.options = options;
        this.sweeper = store.implementationOf(Sweeper.class, Sweeper.OBJECTS);
        this.memoryBytes = memoryBytes;
        this.catalog =
                new Catalog(store.storage(this::checkBeforeCatalogChange), host.clock(), host.random()::nextLong);
        this.stamps = new Stamps(volume, store, host);
        stamps.guard();
        this.report = new Report(log, host.clock(), store.location(), options.dryRun());
    }

    /**
     * Prunes the store, and prints everything except the {@linkplain Result#summary summary}.
     *
     * @throws FsException EPERM if the store belongs to another volume, ESTALE if it follows another history of this
     *     volume, EBUSY if another prune is running
     * @throws IOException if the store does not answer
     */
    public Result run() throws FsException, IOException {
        Ownership.requireOwner(volume, List.of(store));
        checkVolume();
        OptionalLong clock = store.clockSeconds();
        long now = Math.min(host.clock().wallTime().seconds(), clock.isPresent() ? clock.getAsLong() : latestSeconds());
        report.line("cut-off: objects written after " + time(now - options.minAgeSeconds())
                + " stay, and so do the states of the volume since "
                + (options.keepStatesSeconds() < now ? time(now - options.keepStatesSeconds()) : "its beginning"));
        try (PruneLock lock = options.dryRun() ? PruneLock.none(store) : PruneLock.take(store, report)) {
            if (lacksLatestState()) {
                return report.result();
            }
            if (options.dryRun()) {
                // A dry run writes no contents, so it knows less than a probe.
                room = clock.isEmpty() ? Room.NONE : store.isFull() ? Room.EMPTY_OBJECTS : Room.CONTENTS;
            } else if (isLastResort()) {
                room = Room.probe(store);
            }
            return isLastResort() && room != Room.CONTENTS && cannotMakeRoom(lock, now)
                    ? report.result()
                    : remove(lock, now);
        }
    }

    /** Says what a prune that ends early has deleted, if anything. Any thread may call it. */
    public void reportInterruption() {
        String removed = report.removedSoFar();
        if (!removed.isEmpty()) {
            report.log()
                    .problem("the prune of " + store.location() + " has stopped early. It has removed at least "
                            + removed + "; prune again for the rest");
        }
    }

    private Result remove(PruneLock lock, long now) throws FsException, IOException {
        CatalogPruner states = removeStates(now, lock);
        try {
            if (states.missing().isEmpty()) {
                removeContents(states, lock, now);
            }
        } catch (CatalogPruner.DamagedStateException e) {
            lock.check();
            reportDamage(e);
        } catch (ObjectException e) {
            // What a later prune has removed is no damage.
            lock.check();
            throw e;
        }
        return finish(states.removeSegments());
    }

    /** Whether this prune keeps less of the past than the volume does, which in a full store is done to get room. */
    private boolean isLastResort() {
        return options.keepStatesSeconds() < options.settingSeconds() && sweeper.equals(Sweeper.OBJECTS);
    }

    /** Finds out by a silent dry run whether a full store would lose states and might get no room, and reports that. */
    private boolean cannotMakeRoom(PruneLock lock, long now) throws FsException, IOException {
        PrintWriter silent = new PrintWriter(Writer.nullWriter());
        Prune trial = new Prune(
                volume, store, others, host, new AgentLog(silent, silent, false), options.asDryRun(), memoryBytes);
        trial.room = room;
        Result plan = trial.remove(lock, now);
        String why = plan.states == 0 ? "" : room.whyNotMadeBy(plan.bytes, store);
        if (!why.isEmpty()) {
            report.problem("nothing is removed: " + store.location() + " is full, and deleting "
                    + Counted.of(plan.states, "state") + " of its past " + why
                    + ". Give it more room or quota, let the agent write a new state, and prune again");
        }
        return !why.isEmpty();
    }

    /**
     * Reports a missing latest state, and asks the agent for a new one. Only a prune that keeps no past can give it up,
     * because a full store may take no new one.
     */
    private boolean lacksLatestState() throws FsException, IOException {
        boolean lacks = catalog.expected().lacksLatest() || CatalogMark.hasVanished(volume, store);
        if (!lacks || options.discardsLost() && options.keepStatesSeconds() == 0) {
            return false;
        }
        store.checkPresent();
        report.problem("nothing is removed: the latest state of the catalog in " + store.location()
                + " is missing. Put it back from a copy of the store, or restart the agent, which writes a"
                + " new one; then prune again");
        if (!options.dryRun()) {
            catalog.requestRebuild();
        }
        return true;
    }

    static CatalogPruner pruner(Catalog catalog, ArchiveStore store, long now, boolean dryRun) {
        return catalog.pruner(now, dryRun, (ino, inode) -> {
            ArchiveRecord record = ArchiveRecord.of(ino, inode, store);
            return record != null && record.covers(inode.item());
        });
    }

    private CatalogPruner removeStates(long now, PruneLock lock) throws FsException, IOException {
        CatalogPruner states = pruner(catalog, store, now, options.dryRun());
        try {
            states.removeStates(
                    options.keepStatesSeconds(),
                    options.discardsLost() ? report.discarded(catalog) : null,
                    report::thinned);
            report.removedStates(states.removedStates());
            if (lock.isTaken()) {
                lock.check();
            }
        } catch (IOException e) {
            if (lock.isLost()) {
                states.withdrawLateNote();
            }
            throw e;
        }
        IOException unwritten = states.thinningFailure();
        if (unwritten != null) {
            store.checkPresent();
            report.line("some states stay whole, since the names that end with them cannot be written: "
                    + Reason.of(unwritten));
        }
        if (!states.missing().isEmpty()) {
            store.checkPresent();
            report.problem(
                    "nothing is removed: " + catalog.expected().describe(states.missing()) + ". " + LOST_STATES_ADVICE);
        }
        return states;
    }

    private void checkVolume() throws FsException, IOException {
        // The sync makes the changes and removals that prune has seen permanent.
        volume.sync();
        stamps.requireAgreement();
        store.checkPresent();
        store.checkOwner();
        String why = History.whyBroken(volume, store);
        if (why != null) {
            throw new FsException(
                    Errno.ESTALE,
                    "the store " + store.location() + " is not pruned, since " + why + ". If this is the volume in use,"
                            + " run 'scoutfs archive run --once' on it first; never prune from a clone");
        }
        if (ArchiveSettings.read(volume).value(Setting.KEEP_PAST) > options.settingSeconds()) {
            throw new FsException(
                    Errno.ECANCELED,
                    "keep-past was raised while this prune ran, so it removes nothing more: prune again");
        }
    }

    private void checkBeforeCatalogChange() throws IOException {
        try {
            checkVolume();
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }

    /** Returns the latest modification time in the store, which stands in for its clock if it accepts no object. */
    private long latestSeconds() throws IOException {
        long[] latest = {0};
        for (String folder : List.of("status/", "catalog/", PackWriter.PREFIX, LargeName.PREFIX)) {
            store.storage().forEach(folder, object -> {
                latest[0] = Math.max(latest[0], object.modifiedSeconds());
                return true;
            });
        }
        return latest[0];
    }

    static String time(long seconds) {
        return TIME.format(Instant.ofEpochSecond(Math.max(0, seconds)).atZone(ZoneId.systemDefault()));
    }

    private void removeContents(CatalogPruner states, PruneLock lock, long now)
            throws FsException, IOException, CatalogPruner.DamagedStateException {
        try {
            removeContents(states, lock, now, store.isLocked());
        } catch (NextState.AgentStartedException e) {
            report.resetKept();
            removeContents(states, lock, now, true);
        }
    }

    private void removeContents(CatalogPruner states, PruneLock lock, long now, boolean besideAgent)
            throws FsException, IOException, CatalogPruner.DamagedStateException {
        PruneContext run = new PruneContext(volume, store, host, options, report, now, memoryBytes, room);
        // A full bucket takes neither the lock nor a fuller pack. A full directory has its reserve for them.
        boolean alone =
                options.dryRun() ? room == Room.CONTENTS || !store.storage().isRemote() : lock.isTaken();
        long cutOff = now - Math.max(options.minAgeSeconds(), alone ? 0 : Margins.UNLOCKED_SECONDS);
        try (Survey survey = new Survey(run);
                Gate gate = new Gate(volume, store, host.clock(), report::problem)) {
            // The states that stay, own, inherited and of other stores, say what is needed.
            NeedReader needs = NeedReader.brief(survey.resolver(), host.clock(), survey.inventory()::add);
            LatestState latest = states.forEachKeptInode((state, ino, inode) -> {
                report.read();
                needs.readInode(store.id(), state, ino, inode);
            });
            NextState next = new NextState(store, catalog, latest, besideAgent);
            OtherCatalogs.read(run, others, needs);
            if (!new InheritancePruner(volume, store, host.clock(), options, report, this::checkVolume)
                    .run(survey.resolver().inheritances(), needs, now)) {
                return;
            }

            // The store's listing and its lists say where that is.
            survey.locateIn(store.storage());

            // Each other copy goes through the gate, unless its file or the next state may need it.
            Deletions.Guard guard = () -> {
                checkVolume();
                next.checkNoAgentStarted();
                lock.check();
            };
            Deletions deletions = new Deletions(store, gate, report, guard, options.dryRun(), survey.deleted());
            try (Sweep sweep = new Sweep(run, survey, next, deletions, alone)) {
                sweeper.sweep(new Sweeper.Job(
                        store, sweep, report, cutOff, besideAgent ? now : 0, options.dryRun(), memoryBytes));
            }

            // The control data of deleted objects goes last.
            Orphans orphans = new Orphans(store, deletions, report, memoryBytes);
            orphans.removeTemporaries(Math.min(cutOff, now - Leftovers.OTHERS_SECONDS));
            if (lock.isTaken()) {
                orphans.removeTables(survey, now - 1);
                orphans.removeMoveLists(survey);
                orphans.removeGivenUpNotes(survey.inventory(), now);
                gate.finish();
                store.damage().set(DamageNotes.LOST_STATES, "");
            }
        }
    }

    private void reportDamage(CatalogPruner.DamagedStateException damage) throws IOException {
        store.checkPresent();
        report.problem("no contents are removed: the state of " + time(damage.unixSeconds())
                + " cannot be read, so it is unknown which copies it needs (" + damage.getMessage() + "). "
                + (damage.isLatest() ? "Let an agent run, which writes a complete new state. " : "")
                + LOST_STATES_ADVICE);
        if (damage.isLatest() && !options.dryRun()) {
            // The agent is asked to write a complete new state, because all later states would otherwise share the
            // damaged part of the catalog.
            catalog.requestRebuild();
        }
    }

    private Result finish(Pruned pruned) throws IOException {
        Result result = report.result();
        if (result.states > 0 || pruned.bytes() > 0) {
            report.line((options.dryRun() ? "would remove " : "removed ") + Counted.of(result.states, "state")
                    + " of the catalog, and " + Counted.of(pruned.segments().size(), "segment") + " with "
                    + pruned.bytes() + " bytes");
        }
        String remark = sweeper.remark(store, result, options);
        if (!remark.isEmpty()) {
            report.line(remark);
        }
        String why = result.objects + result.moved + pruned.bytes() == 0
                ? ""
                : store.storage().whyDeleteFreesNothing();
        if (!why.isEmpty()) {
            report.line("the bytes are not freed: " + why);
        }
        return result;
    }
}
