package org.scoutfs.archive.retire;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.inventory.Resolver;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneLock;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.restore.Handover;
import org.scoutfs.archive.roster.Role;
import org.scoutfs.archive.roster.Roster;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.TemporaryFile;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/** One run of {@code scoutfs archive store retire}. It resumes where an earlier run has stopped. Not thread-safe. */
public final class Retirement {
    private static final int PROGRESS_COPIES = 1000;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How long to wait for an agent that shows no progress. An agent confirms within seconds, and its position stays
     * unchanged this long only during a very large copy.
     */
    private static final long AGENT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private static final long FIRST_COLD_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_COLD_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchiveContext context;
    private final Volume volume;
    private final HostClock clock;
    private final AgentLog log;
    private final ArchiveStore store;
    private final ArchiveStore heir;
    private final Inheritance inheritance;
    private final RetirementProgress progress;

    /** Why the states of other stores, which may name copies in this one, could not all be read. */
    private final List<String> unread = new ArrayList<>();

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
        this.inheritance = new Inheritance(heir, store.id());
        this.progress = new RetirementProgress(context, store.id());
    }

    /**
     * Copies everything that is needed to the heir, and retires the store if nothing failed.
     *
     * @throws FsException EBUSY if a prune or an agent is using the store; EAGAIN if it is unknown what the states of
     *     another store need
     */
    public Result run() throws FsException, IOException, InterruptedException {
        Ownership.requireOwner(volume, List.of(store, heir));
        context.stores().settings().requireKeyCopy(heir);
        requireTemporarySpace();
        try (ObjectStorage.Held _ = lock(store);
                ObjectStorage.Held _ = lock(heir);
                progress) {
            log.plain("copying from " + context.stores().shown(store.id()) + " to "
                    + context.stores().shown(heir.id()));
            setStoreState(KnownStore.State.RETIRING);
            awaitConfirmation();
            awaitHeirsAgent();
            requireSameStores();
            List<Inheritance> earlier = Inheritance.in(store);
            progress.begin("copying the earlier states");
            PastCopy past = new PastCopy(clock, log, progress);
            int states = past.copy(store.storage(), inheritance.storage());
            InheritedCopies copies = new InheritedCopies(context, store, inheritance, progress);
            long lostStates = missingStates(store.storage());
            for (Inheritance one : earlier) {
                lostStates += missingStates(one.storage());
            }
            long unresolved = copyContents(copies);
            for (Inheritance one : earlier) {
                states += passOn(one, past);
            }
            volume.sync();
            long failed = copies.failed() + lostStates + past.leftOut() + unresolved;
            Result result = new Result(copies.copied(), copies.bytes(), states, failed);
            if (result.failed == 0) {
                requireAllRead();
                requireSameStores();
                setStoreState(KnownStore.State.RETIRED);
                Handover.takeFromVolume(volume, store);
            }
            return result;
        }
    }

    /** The needs of the volume and of each catalog are sorted, and each has about the records of a state. */
    private void requireTemporarySpace() throws FsException, IOException {
        Catalog catalog = new Catalog(store.storage(), clock);
        CatalogState latest = catalog.latest();
        try {
            long bytes = latest == null ? 0 : catalog.unpackedBytes(latest);
            TemporaryFile.requireRoom(bytes * (context.stores().all().size() + 1), "the retirement");
        } catch (ObjectException e) {
            // The damaged state is reported when it is copied.
        }
    }

    /** Throws if this host may see only a copy of the store or of its heir, or another host does. */
    private void requireSameStores() throws FsException, IOException {
        context.stamps(heir).prove();
        store.checkPresent();

        context.stamps(store).requireAgreement();
    }

    private void requireAllRead() throws FsException {
        if (!unread.isEmpty()) {
            throw new FsException(
                    Errno.EAGAIN,
                    "the store " + context.stores().shown(store.id())
                            + " is not retired yet, since it may have copies for states of other stores that cannot be"
                            + " read: "
                            + unread.getFirst(),
                    new Advice("repeat this command when all stores answer, and 'scoutfs archive verify --all' finds"
                            + " their catalogs sound"));
        }
    }

    private static ObjectStorage.Held lock(ArchiveStore of) throws FsException, IOException {
        ObjectStorage.Held held = of.storage().tryLock(PruneLock.NAME);
        if (held == null) {
            throw new FsException(
                    Errno.EBUSY,
                    "a prune or another 'archive store retire' is running on " + of.location(),
                    new Advice("wait until it has ended"));
        }
        return held;
    }

    private void setStoreState(KnownStore.State state) throws FsException, IOException {
        store.checkLocks();
        heir.checkLocks();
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
        for (CatalogState state : new Catalog(store.storage(), clock).allStates()) {
            since = Math.min(since, state.unixSeconds());
        }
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

    /** Copies the contents, and returns how many of them could not be located. */
    private long copyContents(InheritedCopies copies) throws FsException, IOException, InterruptedException {
        try (Inventory needed = new Inventory(Inventory.BY_VERSION)) {
            progress.begin("listing the copies that are needed");
            long unresolved = readNeeds(needed);
            if (unresolved > 0) {
                log.problem("the lists in " + Storages.where(store.location(), Inheritance.FOLDER) + " lack "
                        + Counted.of(unresolved, "inherited copy", "inherited copies"));
            }
            long pause = FIRST_COLD_NANOS;
            while (true) {
                long before = copies.copied();
                progress.begin("copying the contents");
                long cold = copies.pass(needed);
                if (cold == 0) {
                    return unresolved;
                }
                pause = copies.copied() > before ? FIRST_COLD_NANOS : Math.min(MAX_COLD_NANOS, 2 * pause);
                progress.begin("waiting for " + Counted.of(cold, "copy", "copies") + " from cold storage or tape");
                clock.sleep(pause);
            }
        }
    }

    /**
     * Reads what files and states need: the retiring store's states as copied to the heir, those that it has inherited,
     * and those of the other stores.
     *
     * @return how many inherited copies cannot be passed on, because no list says where they are
     */
    private long readNeeds(Inventory into) throws FsException, IOException {
        long[] unresolved = {0};
        Resolver resolver = new Resolver(store);
        NeedReader reader = new NeedReader(resolver, clock, need -> {
            if (need.resolved()) {
                into.add(need);
                if (into.added() % PROGRESS_COPIES == 0) {
                    progress.show("listed " + Counted.of(into.added(), "copy", "copies"));
                }
            } else if (need.required()
                    && context.stores().settings().isRetiredInto(need.record().store(), store.id())) {
                unresolved[0]++;
            }
        });
        reader.readFiles(context);
        // The caller reports the lost states of the retiring store.
        List<String> _ = reader.readCatalog(store.id(), inheritance.storage());
        for (Inheritance earlier : resolver.inheritances()) {
            List<String> _ = reader.readInherited(earlier);
        }
        context.stores().missing().forEach(other -> unread.add(Reason.of(other.why())));
        for (ArchiveStore other : context.stores().all()) {
            if (other.id() == store.id()) {
                continue;
            }
            try {
                context.stores().run(other, other::checkPresent);
            } catch (IOException e) {
                unread.add(Reason.of(e));
                continue;
            }
            unread.addAll(reader.readCatalog(other.id(), other.storage()));
        }
        return unresolved[0];
    }

    /** Passes on to the heir what the retiring store has itself inherited, and returns the number of states in it. */
    private int passOn(Inheritance earlier, PastCopy past) throws FsException, IOException {
        Inheritance next = new Inheritance(heir, earlier.retired());
        for (long group : earlier.groups()) {
            Map<String, ArchiveRecord> list = new TreeMap<>();
            for (Map.Entry<String, ArchiveRecord> copy :
                    earlier.readableList(group).entrySet()) {
                ArchiveRecord found = inheritance.find(copy.getValue());
                if (found != null) {
                    list.put(copy.getKey(), found);
                }
            }
            next.write(group, list);
        }
        return past.copy(earlier.storage(), next.storage());
    }

    private int missingStates(ObjectStorage control) throws IOException {
        ExpectedStates expected = new Catalog(control, clock).expected();
        BitSet missing = expected.missing();
        if (!missing.isEmpty()) {
            log.problem(expected.describe(missing) + ". " + Prune.LOST_STATES_ADVICE);
        }
        return missing.cardinality();
    }
}
