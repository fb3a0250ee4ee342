package org.scoutfs.archive.prune;

import java.io.IOException;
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
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.Leftovers;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** One run of {@code scoutfs archive prune} over one store. One thread. */
public final class Prune {
    /** Of each of the up to six sets that are sorted at a time. */
    private static final long MEMORY_BYTES = 24 << 20;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss xx", Locale.ROOT);

    private final Volume volume;
    private final ArchiveStore store;
    private final Host host;
    private final PruneOptions options;
    private final long memoryBytes;
    private final Catalog catalog;
    private final Report report;
    private final Sweeper sweeper;

    /**
     * What was done, or would be.
     *
     * @param objects copies of files that were removed; a pack without an index counts as one
     * @param bytes that they had
     * @param states of the catalog that were removed
     * @param kept copies that stay; those in young packs are not counted
     * @param moved copies that went into fuller packs
     * @param problems damaged or unreadable objects, states and files
     */
    public record Result(long objects, long bytes, int states, long kept, long moved, long problems) {
        /** One line. */
        public String summary(boolean dryRun) {
            return (dryRun ? "would remove " : "removed ") + objects + " objects, " + bytes + " bytes; kept " + kept
                    + (moved == 0 ? "" : (dryRun ? "; would move " : "; moved ") + moved + " into fuller packs")
                    + (problems == 0 ? "" : "; " + Counted.of(problems, "problem"));
        }
    }

    public Prune(Volume volume, ArchiveStore store, Host host, AgentLog log, PruneOptions options) {
        this(volume, store, host, log, options, MEMORY_BYTES);
    }

    /** @param memoryBytes for each set that is sorted; the rest is in temporary files */
    public Prune(Volume volume, ArchiveStore store, Host host, AgentLog log, PruneOptions options, long memoryBytes) {
        this.volume = volume;
        this.store = store;
        this.host = host;
        this.options = options;
        this.sweeper = store.way(Sweeper.class, Sweeper.OBJECTS);
        this.memoryBytes = memoryBytes;
        this.catalog = new Catalog(store.storage(), host.clock(), host.random()::nextLong);
        this.report = new Report(log, store.location(), options.dryRun());
    }

    /**
     * Prints all but the {@linkplain Result#summary summary}.
     *
     * @throws FsException EPERM if the store is another volume's, ESTALE if it follows another history of this one,
     *     EBUSY if another prune runs
     * @throws IOException if the store does not answer
     */
    public Result run() throws FsException, IOException {
        Ownership.requireOwner(volume, List.of(store));
        checkVolume();
        long now = Math.min(host.clock().wallTime().seconds(), storeSeconds());
        report.line("cut-off: objects written after " + time(now - options.minAgeSeconds())
                + " stay, and so do the states of the volume since " + time(now - options.keepStatesSeconds()));
        try (PruneLock lock = options.dryRun() ? PruneLock.none(store) : PruneLock.take(store, report)) {
            CatalogPruner states = catalog.pruner(now, options.dryRun());
            states.removeStates(options.keepStatesSeconds());
            try {
                removeContents(states, lock, now);
            } catch (CatalogPruner.DamagedStateException e) {
                reportDamage(e);
            }
            return finish(states.removeSegments());
        }
    }

    private void checkVolume() throws FsException, IOException {
        // what was seen to be changed or removed stays so
        volume.sync();
        store.checkPresent();
        store.checkOwner();
        String why = History.whyBroken(volume, store);
        if (why != null) {
            throw new FsException(
                    Errno.ESTALE,
                    "the store " + store.location() + " is not pruned, since " + why + ". If this is the volume in use,"
                            + " run 'scoutfs archive run --once' on it first; never prune from a clone");
        }
    }

    /** The time of the store's clock; of a store that takes no object, the latest time that it is known to have had. */
    private long storeSeconds() throws IOException {
        OptionalLong now = store.clockSeconds();
        if (now.isPresent()) {
            return now.getAsLong();
        }
        long[] latest = {0};
        for (String folder : List.of("status/", "catalog/", PackWriter.PREFIX, LargeName.PREFIX)) {
            store.storage().forEach(folder, object -> {
                latest[0] = Math.max(latest[0], object.modifiedSeconds());
                return true;
            });
        }
        return latest[0];
    }

    private static String time(long seconds) {
        return TIME.format(Instant.ofEpochSecond(Math.max(0, seconds)).atZone(ZoneId.systemDefault()));
    }

    private void removeContents(CatalogPruner states, PruneLock lock, long now)
            throws FsException, IOException, CatalogPruner.DamagedStateException {
        try {
            removeContents(states, lock, now, store.isLocked());
        } catch (NextState.AgentStartedException e) {
            report.restart();
            removeContents(states, lock, now, true);
        }
    }

    private void removeContents(CatalogPruner states, PruneLock lock, long now, boolean besideAgent)
            throws FsException, IOException, CatalogPruner.DamagedStateException {
        boolean alone = options.dryRun() || lock.isTaken();
        // without the lock, all that a later prune writes has to count as young
        long cutOff = now - Math.max(options.minAgeSeconds(), alone ? 0 : 1);
        try (StateNeeds needs = new StateNeeds(store, memoryBytes);
                Listing contents = new Listing(memoryBytes);
                Listing lists = new Listing(memoryBytes)) {
            InheritedNeeds inherited =
                    new InheritedNeeds(store, host.clock(), now - options.keepStatesSeconds(), needs);
            LatestState latest = states.forEachKeptInode((ino, inode) -> {
                needs.add(ino, inode);
                inherited.add(ino, inode);
            });
            NextState next = new NextState(store, catalog, latest, besideAgent, now);
            if (!options.dryRun()) {
                inherited.removeExpired();
            }
            for (String folder : ObjectStorage.CONTENTS) {
                contents.add(store.storage(), folder);
            }
            lists.add(store.storage(), MovedObjects.PREFIX);
            MoveChains chains = new MoveChains(store);
            needs.followMoves(contents, lists, chains);

            Deletions.Guard guard = () -> {
                checkVolume();
                next.confirm();
                lock.check();
            };
            Deletions deletions = new Deletions(store, report, guard, options.dryRun());
            FileNeeds files = new FileNeeds(volume, store, chains, report, now);
            PackShrinker repacker = new PackShrinker(store, deletions, report, now, options.dryRun(), alone);
            try (UnindexedPacks unindexed = new UnindexedPacks(volume, store, chains, next.base(), memoryBytes)) {
                FullStore full = new FullStore(store, files, report, options);
                Sweep sweep = new Sweep(
                        store, contents, lists, needs, files, next, unindexed, deletions, repacker, full, report);
                sweeper.sweep(new Sweeper.Job(
                        store, sweep, report, cutOff, besideAgent ? now : 0, options.dryRun(), memoryBytes));
            }

            Orphans orphans = new Orphans(store, deletions, memoryBytes);
            orphans.removeTemporaries(Math.min(cutOff, now - Leftovers.OTHERS_SECONDS));
            if (lock.isTaken()) {
                orphans.removeTables();
                orphans.removeMoveLists(needs, chains);
                orphans.removeGivenUpNotes(needs, now);
            }
        }
    }

    private void reportDamage(CatalogPruner.DamagedStateException damage) throws IOException {
        store.checkPresent();
        report.problem("no contents are removed: the state of " + time(damage.unixSeconds())
                + " cannot be read, so what it needs is unknown (" + damage.getMessage() + "). "
                + (damage.isLatest() ? "Let an agent run, which writes a complete new state. " : "")
                + "Prune goes on when the damaged state is older than --keep-states");
        if (damage.isLatest() && !options.dryRun()) {
            // or all later states would share the damaged segment
            catalog.requestRebuild();
        }
    }

    private Result finish(Pruned pruned) throws IOException {
        Result result = report.result(pruned.states().size());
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
                : store.storage().keepsDeleted();
        if (!why.isEmpty()) {
            report.line("the bytes are not freed: " + why);
        }
        return result;
    }
}
