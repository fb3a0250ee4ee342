package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.upkeep.Promise.Duty;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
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
            List<ArchiveStore> answering = new ArrayList<>(context.stores().answering(StoreSet.TIMEOUT_NANOS));
            String away = context.stores().whyAway(answering);
            answering.removeIf(other -> !Ownership.isOwner(volume, other));
            ArchiveSettings settings = ArchiveSettings.read(volume);
            long cutOff = Prune.ofAllStores(settings, context.nowSeconds() - KeepPast.longest(settings, answering));
            wants.readFiles(volume, VolumeIndexes.Failed.THROW, _ -> {});
            Past past = new Past(volume, answering, context.stores().host(), context.nowSeconds());
            past.read(cutOff, wants);

            progress.begin("copying the earlier states");
            long lostStates = new CatalogRepair(context, heir, past, cutOff).complete();
            Transfer transfer = copyContents(wants, Promise.of(store.id(), settings, past, cutOff));
            volume.sync();

            requireAll(away);
            Result result = new Result(
                    transfer.copies, transfer.bytes, past.after(cutOff).size(), transfer.failed + lostStates);
            if (result.failed == 0) {
                requireSameStores();
                JournalDays journal = new JournalDays(List.of(store, heir), 0, log::problem);
                for (String day : journal.days()) {
                    journal.complete(day, heir);
                }
                copyLastStates();
                setStoreState(KnownStore.State.RETIRED);
                Handover.takeFromVolume(volume, store);
                copyLastStates();
            }
            return result;
        }
    }

    /** An agent may write states into the store for as long as the volume owns it. */
    private void copyLastStates() throws FsException, IOException {
        Host host = context.stores().host();
        new CatalogCopier(heir.catalog(host))
                .catchUp(List.of(store.catalog(host)), CatalogMark.dropped(volume, heir), log::problem);
    }

    /** A store that is only lent to the volume has none of its states, but one that awaits its adoption may. */
    private void requireAll(String away) throws FsException {
        for (ArchiveStore other : context.stores().all()) {
            if (Ownership.awaitsAdoption(volume, other)) {
                throw new FsException(Errno.EAGAIN, Ownership.adoptionText(other));
            }
        }
        if (!away.isEmpty()) {
            throw new FsException(
                    Errno.EAGAIN,
                    "the store " + context.stores().shown(store.id())
                            + " is not retired yet, since a store that may have the latest states is away: " + away,
                    new Advice("repeat this command when all stores answer"));
        }
    }

    /**
     * The heir inherits what the store must have, and any other wanted version that it holds. It gets a row for each,
     * after the copy was read. The rows that it had before may lead to copies that have rotted since, so these are read
     * first, and an empty object then tells a later run that all rows are recent.
     */
    private Transfer copyContents(Wants wants, Promise ofStore) throws FsException, IOException, InterruptedException {
        adoptStrays(wants, ofStore);
        KnownStore known = ArchiveSettings.read(volume).store(store.id());
        String recent = "upkeep/heir-of-%016x-%d".formatted(store.id(), known == null ? 0 : known.sinceSeconds());
        boolean rowsAreRecent = heir.storage().info(recent) != null;
        try (Join old = Join.of(store, wants, ofStore, true);
                Join join = Join.of(heir, wants, _ -> Duty.KEEP, true);
                Rows doubtful = new Rows(wants);
                Rows lacking = new Rows(wants)) {
            wants.forEach(version -> {
                for (Want want : inherited(version, old)) {
                    Row row = new Row(want, want.record().location());
                    if (join.inTable(want.record().object()) == null) {
                        lacking.add(row);
                    } else if (!rowsAreRecent) {
                        doubtful.add(row);
                    }
                }
            });
            for (String segment : join.damagedSegments()) {
                heir.table().salvage(segment);
            }
            Transfer transfer = new Transfer(old, doubtful.count() + lacking.count());
            progress.begin("copying the contents");
            fill(join, doubtful, transfer);
            if (transfer.failed == 0) {
                heir.storage().put(recent, new byte[0]);
            }
            fill(join, lacking, transfer);
            return transfer;
        }
    }

    private void fill(Join join, Rows rows, Transfer transfer) throws FsException, IOException, InterruptedException {
        try (Fill fill = new Fill(context, join, transfer)) {
            fill.run(rows);
        }
    }

    /** Returns one want for each name of a version that the heir inherits. */
    private static Collection<Want> inherited(List<Want> version, Join old) throws IOException {
        Map<ObjectName, Want> names = new LinkedHashMap<>();
        for (Want want : version) {
            ObjectName name = want.record().object();
            if (!names.containsKey(name) && want.kind() != Want.Kind.OUTDONE && old.holdsOrOwes(want, version)) {
                names.put(name, want);
            }
        }
        return names.values();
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
            store.table().add(rows, context.nowSeconds());
        }
    }

    /** Counts the copies that the heir gets. */
    private final class Transfer implements Fill.Outcomes {
        private final Join old;
        private final long all;
        private long done;
        private long copies;
        private long bytes;
        private long failed;

        Transfer(Join old, long all) {
            this.old = old;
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
            // A store on tape has no listing, so only now does it show that it lacks a copy that it need not have.
            if (store.layout().needsDrives() && !isOwed(row) && store.isMissing(row.at())) {
                return;
            }
            failed++;
            log.problem("cannot copy " + volume.name(row.want().ino()) + " as it was archived at "
                    + LocalTimes.text(row.record().archivedSeconds()) + ": " + Reason.of(why));
        }

        private boolean isOwed(Row row) throws IOException {
            List<Want> version = old.wants.of(row.want().ino(), row.record().version());
            for (Want want : version) {
                if (want.record().object().equals(row.record().object()) && old.isOwed(want, version)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Throws if this host may see only a copy of the store or of its heir, or another host does. */
    private void requireSameStores() throws FsException, IOException {
        context.stamps(heir).prove();
        store.check(Need.FREE);
    }

    private void setStoreState(KnownStore.State state) throws FsException, IOException {
        long now = context.nowSeconds();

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
                    next = next.with(known.withState(state, now).withHeir(heir.id()));
                } else if (known.heir() == store.id() && state == KnownStore.State.RETIRED) {
                    next = next.with(known.withHeir(heir.id()));
                }
            }
            return next;
        });
        context.stores().writeSettings(volume, log);
        context.journal()
                .note(
                        Event.Kind.POLICY,
                        store.id(),
                        0,
                        state.word() + " into " + context.stores().shown(heir.id()));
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

    /** Returns whether the agent that archives into the store by the roster reports that the store is retiring. */
    private boolean isConfirmed() throws FsException, IOException {
        List<String> mounts = Roster.readAll(volume).claiming(Role.archiving(store.id())).stream()
                .map(agent -> agent.who().mount())
                .toList();
        for (AgentStatuses.Status status : store.statuses().list()) {
            AgentStatus report = status.report();
            if (mounts.contains(status.agent()) && report != null && report.archives()) {
                return report.duties().retiring();
            }
        }
        return false;
    }

    /**
     * Waits until the store's agent confirms that the store is retiring. Until then, a file may still get its only copy
     * in this store. A store with drives needs a running agent anyway, because that agent reads the cartridges.
     */
    private void awaitConfirmation() throws FsException, IOException, InterruptedException {
        long start = clock.nanoTime();
        boolean needsAgent = store.layout().needsDrives();
        while (store.isLocked() ? !isConfirmed() : needsAgent) {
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
