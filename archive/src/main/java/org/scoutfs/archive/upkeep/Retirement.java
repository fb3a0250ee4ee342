package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.KeepPast;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.pool.Timeouts;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.LocalTimes;
import org.scoutfs.archive.restore.Handover;
import org.scoutfs.archive.roster.Role;
import org.scoutfs.archive.roster.Roster;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.Promise.Duty;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/** One run of {@code scoutfs archive store retire}. It resumes where an earlier run has stopped. Not thread-safe. */
public final class Retirement {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How long to wait for an agent that shows no progress. An agent confirms within seconds, and its position stays
     * unchanged this long only during a very large copy.
     */
    private static final long AGENT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final ArchiveContext context;
    private final Volume volume;
    private final HostClock clock;
    private final AgentLog log;
    private final ArchiveStore store;
    private final ArchiveStore heir;
    private final RetirementProgress progress;

    /**
     * What a run has done.
     *
     * @param failed the number of copies and states that could not be read; the store is retired only if it is 0
     */
    public record Result(long copies, long bytes, int states, long failed) {}

    /** @param context must have both stores open */
    public Retirement(ArchiveContext context, ArchiveStore store, ArchiveStore heir) {
        this.context = context;
        this.volume = context.volume();
        this.clock = context.clock();
        this.log = context.log();
        this.store = store;
        this.heir = heir;

        this.progress = new RetirementProgress(context, store.id());
    }

    /**
     * Gives the heir the catalog and all that the store holds for files and states, and retires the store if nothing
     * has failed.
     *
     * @throws FsException EBUSY if an agent still archives into the store; EAGAIN if another store is away
     */
    public Result run() throws FsException, IOException, InterruptedException {
        Ownership.requireOwner(volume, List.of(store, heir));
        context.stores().settings().requireKeyCopy(heir);
        try (progress;
                Wants wants = Wants.of(context, _ -> true)) {
            log.plain("copying from " + context.stores().shown(store.id()) + " to "
                    + context.stores().shown(heir.id()));
            Prune.migrate(store);
            Prune.migrate(heir);
            setStoreState(KnownStore.State.RETIRING);
            awaitConfirmation();
            awaitHeirsAgent();
            requireSameStores();

            progress.begin("listing the copies that are needed");
            List<ArchiveStore> answering = context.stores().answering(StoreSet.TIMEOUT_NANOS);
            ArchiveSettings settings = ArchiveSettings.read(volume);
            long cutOff = context.nowSeconds() - KeepPast.longest(settings, answering);
            wants.readFiles(volume, VolumeIndexes.Failed.THROW, _ -> {});
            Past past = new Past(volume, answering, context.stores().host(), context.nowSeconds());
            past.read(Prune.ofAllStores(settings, cutOff), wants);

            progress.begin("copying the earlier states");
            long lostStates = new CatalogRepair(context, heir, past, cutOff).run(CatalogRepair.Depth.ALL, true);
            Transfer transfer = copyContents(wants, Promise.of(store.id(), settings, past, cutOff));
            volume.sync();

            Result result = new Result(
                    transfer.copies, transfer.bytes, past.after(cutOff).size(), transfer.failed + lostStates);
            if (result.failed == 0) {
                requireAll(answering);
                requireSameStores();
                setStoreState(KnownStore.State.RETIRED);
                Handover.takeFromVolume(volume, store);
            }
            return result;
        }
    }

    private void requireAll(List<ArchiveStore> answering) throws FsException {
        if (!context.stores().missing().isEmpty()
                || answering.size() < context.stores().all().size()) {
            throw new FsException(
                    Errno.EAGAIN,
                    "the store " + context.stores().shown(store.id())
                            + " is not retired yet, since another store is away, and may have the latest states",
                    new Advice("repeat this command when all stores answer"));
        }
    }

    /** The heir inherits what the store must have, and any other wanted version that it holds. */
    private Transfer copyContents(Wants wants, Promise ofStore) throws FsException, IOException, InterruptedException {
        adoptStrays(wants, ofStore);
        try (Join old = Join.of(store, wants, ofStore, true);
                Join join = Join.of(
                        heir,
                        wants,
                        want -> want.record().store() == heir.id()
                                ? Duty.KEEP
                                : isInherited(want, old) ? Duty.INHERIT : Duty.NONE,
                        true)) {
            Transfer transfer = new Transfer(join.missing.count());
            progress.begin("copying the contents");
            try (Fill fill = new Fill(context, join, transfer)) {
                fill.run(join.missing);
            }
            return transfer;
        }
    }

    private boolean isInherited(Want want, Join old) throws IOException {
        return want.kind() != Want.Kind.OUTDONE && old.holdsOrOwes(want);
    }

    /** Gives a row to each copy that is wanted only by the record of another store, which may be lost. */
    private void adoptStrays(Wants wants, Promise ofStore) throws FsException, IOException {
        try (Join old = Join.of(store, wants, ofStore, true);
                Table.Rows rows = new Table.Rows()) {
            old.forEachObject((object, _, others) -> {
                for (CopyLocation other : Objects.requireNonNullElse(others, List.<CopyLocation>of())) {
                    List<Want> version = old.wantsOf(other.name());
                    old.adopt(version.isEmpty() ? other : store.identify(object, other), version, rows);
                }
            });
            store.table().add(rows);
        }
    }

    /** Counts the copies that the heir gets. */
    private final class Transfer implements Fill.Outcomes {
        private final long all;
        private long done;
        private long copies;
        private long bytes;
        private long failed;

        Transfer(long all) {
            this.all = all;
        }

        @Override
        public void filled(Row row, boolean written) {
            copies += written ? 1 : 0;
            bytes += written ? row.record().size() : 0;
            progress.show(
                    "contents",
                    Math.min(99, 100 * ++done / all) + " %: copied " + Counted.of(copies, "object") + ", "
                            + ByteSizes.humanSpaced(bytes),
                    done,
                    all);
        }

        @Override
        public void failed(Row row, IOException why) throws IOException {
            // A store that is down or slow has no damage, which must not lead to the advice to give this copy up.
            if (!(why instanceof ObjectException) || Timeouts.isTimeout(why)) {
                throw why;
            }
            failed++;
            log.problem("cannot copy " + volume.name(row.want().ino()) + " as it was archived at "
                    + LocalTimes.text(row.record().archivedSeconds()) + ": " + Reason.of(why));
        }
    }

    /** Throws if this host may see only a copy of the store or of its heir, or another host does. */
    private void requireSameStores() throws FsException, IOException {
        context.stamps(heir).prove();
        store.checkPresent();

        context.stamps(store).requireAgreement();
    }

    private void setStoreState(KnownStore.State state) throws FsException, IOException {

        long now = context.nowSeconds();
        long usedSeconds = usedSince(now);
        ArchiveSettings.change(volume, clock, present -> {
            requireActiveHeir(present);
            ArchiveSettings next = present;
            for (KnownStore known : present.stores()) {
                if (known.id() == store.id()) {
                    if (state == KnownStore.State.RETIRED && known.state() == KnownStore.State.ACTIVE) {
                        throw new FsException(
                                Errno.ECANCELED,
                                "the store " + known.shown()
                                        + " was taken back into use meanwhile, so it is not retired");
                    }
                    KnownStore changed = known.withState(state, now).withHeir(heir.id());
                    next = next.with(changed);
                    next = known.state() == KnownStore.State.ACTIVE ? next.withReplaced(changed, usedSeconds) : next;
                } else if (known.heir() == store.id() && state == KnownStore.State.RETIRED) {
                    next = next.with(known.withHeir(heir.id()));
                }
            }
            return next;
        });
        context.stores().writeSettings(volume, log);
    }

    /** Returns the earliest known Unix time at which the store was in use. Prune may have removed its first states. */
    private long usedSince(long now) throws FsException, IOException {
        long since = now;
        for (CatalogState state : Catalog.of(store, context.stores().host()).allStates()) {
            since = state.history().store() == store.id() ? Math.min(since, state.unixSeconds()) : since;
        }
        VerifyState verified = VerifyState.read(store.storage());
        since = verified == null ? since : Math.min(since, verified.firstSeconds());
        List<Long> oldest = new ChangeIndex(volume, ChangeIndex.START).nextInos();
        for (FileFacts file : new FileStatuses(context).facts(oldest, (_, _) -> {})) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            since = record == null ? since : Math.min(since, record.archivedSeconds());
        }
        return since;
    }

    private void requireActiveHeir(ArchiveSettings present) throws FsException {
        KnownStore known = present.store(heir.id());
        if (known != null && known.state() != KnownStore.State.ACTIVE) {
            throw new FsException(
                    Errno.ECANCELED,
                    "the heir " + known.shown() + " is " + known.state().word() + " now, so "
                            + context.stores().shown(store.id()) + " is not retired",
                    new Advice("keep that store, and repeat this command with an active heir"));
        }
    }

    /** Returns the status of the agent that archives into the store by the roster; empty if there is none. */
    private Map<String, String> statusOfArchiver() throws FsException, IOException {
        List<String> mounts = Roster.readAll(volume).claiming(Role.archiving(store.id())).stream()
                .map(agent -> agent.who().mount())
                .toList();
        for (AgentStatuses.Status status : store.statuses().list()) {
            if (mounts.contains(status.agent()) && "true".equals(status.values().get("archives"))) {
                return status.values();
            }
        }
        return Map.of();
    }

    /**
     * Waits until the store's agent confirms that the store is retiring. Until then, a file may still get its only copy
     * in this store. A store with drives needs a running agent anyway, because that agent reads the cartridges.
     */
    private void awaitConfirmation() throws FsException, IOException, InterruptedException {
        long start = clock.nanoTime();
        boolean needsAgent = store.layout().needsDrives();
        while (store.isLocked() ? !statusOfArchiver().containsKey(AgentStatuses.RETIRING) : needsAgent) {
            if (clock.nanoTime() - start >= AGENT_NANOS) {
                throw store.isLocked()
                        ? new FsException(
                                Errno.EBUSY,
                                "an agent still archives into " + store.location(),
                                new Advice("wait until its --once has ended, or stop it, and repeat this command"))
                        : new FsException(
                                Errno.ENXIO,
                                "no agent runs that could read the media of " + store.location(),
                                new Advice("start it on "
                                        + ShownText.of(store.layout().hostWithDrives()) + ", and repeat this command"));
            }
            progress.show("waiting for the agent of " + store.location());
            clock.sleep(POLL_NANOS);
        }
    }

    /**
     * Waits while the heir's agent is still copying the volume's current files to the heir. This only avoids copying
     * them twice.
     */
    private void awaitHeirsAgent() throws FsException, IOException, InterruptedException {
        long end = volume.stableSeq();
        StorePosition seen = null;
        for (long since = clock.nanoTime(); heir.isLocked() && clock.nanoTime() - since < AGENT_NANOS; ) {
            StorePosition position = History.position(volume, heir);
            if (volume.changed(ChangeIndex.after(position.seq(), position.ino()), 1).stream()
                    .noneMatch(next -> next.seq() <= end)) {
                return;
            }
            since = position.equals(seen) ? since : clock.nanoTime();
            seen = position;
            progress.show(
                    "filling",
                    "waiting for the agent to fill " + heir.location() + ": "
                            + 100 * Math.min(end, position.seq()) / Math.max(1, end) + " % of the changes",
                    position.seq(),
                    end);
            clock.sleep(heir.storage().isRemote() ? 10 * POLL_NANOS : POLL_NANOS);
        }
    }
}
