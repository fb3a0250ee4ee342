package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Membership;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.RecoveryKit;
import org.scoutfs.archive.store.StoreGivenAwayException;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Runs the archiver of one store while this agent has that role in the roster. It then holds the store's lock, too. Not
 * thread-safe, except for the methods that say so.
 */
final class StoreWork implements AutoCloseable {
    /**
     * The longest time between two attempts to lock a bucket that a process outside the roster has locked. Requests to
     * buckets are billed: an idle agent makes fewer than 5,000 a day, most of them for the lock.
     */
    static final long BUCKET_STANDBY_MS = 60_000;

    private static final String TASK = "archiving";
    private static final long REVIEW_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long CLEAN_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long KIT_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final RosterWork roster;
    private final StoreWatch watch;
    private final Stamps stamps;
    private final History history;
    private final Archiver archiver;
    private final StateListener listener;
    private final HostClock clock;
    private final AgentLog log;

    /** The work for the stores that come before this one and use the same tape library. */
    private final List<StoreWork> sharers = new ArrayList<>();

    private volatile ObjectStorage.@Nullable Held lock;

    /** The tenure in which the lock was taken, or last asked for. */
    private volatile Membership.@Nullable Tenure tenure;

    /** Whether a process outside the roster had the store's lock when this agent last tried to get it. */
    private volatile boolean lockedOut;

    /** Whether this agent has tried at least once to get the store's lock. */
    private volatile boolean tried;

    private final AtomicLong term = new AtomicLong();
    private volatile boolean failing;
    private volatile long copiedSettings;

    private volatile boolean isEndedSinceOpened;
    private long nextReviewNanos;
    private long nextCleanNanos;
    private long nextKitNanos;

    StoreWork(
            ArchiveContext context,
            ArchiveStore store,
            RosterWork roster,
            History history,
            Archiver archiver,
            StateListener listener) {
        this.listener = listener;
        this.roster = roster;
        this.watch = roster.watch(store);
        this.stamps = context.stamps(store);
        this.volume = context.volume();
        this.stores = context.stores();
        this.store = store;
        this.history = history;
        this.archiver = archiver;
        this.clock = context.clock();
        this.log = context.log();
    }

    ArchiveStore store() {
        return store;
    }

    History history() {
        return history;
    }

    Archiver archiver() {
        return archiver;
    }

    /**
     * Notes that an earlier store uses the same drives. Only one process can open them, so this agent does not archive
     * into this store while another process has the earlier one. With one store each, one of the two could never write.
     */
    void sharesDrivesWith(StoreWork earlier) {
        sharers.add(earlier);
    }

    /** Whether another process archives into an earlier store that shares its drives with this one. Thread-safe. */
    boolean lacksDrives() {
        return sharers.stream().anyMatch(StoreWork::isOthers);
    }

    /**
     * Returns the store that another process has, so that this agent cannot archive: this one, or one that shares its
     * drives.
     */
    ArchiveStore lockedStore() {
        return sharers.stream().filter(StoreWork::isOthers).findFirst().orElse(this).store;
    }

    /** Whether this agent is the one that archives into the store. Thread-safe. */
    boolean isHeld() {
        ObjectStorage.Held held = lock;
        Membership.Tenure own = tenure;
        return held != null && held.isHeld() && own != null && own.isHeld() && history.isBegun();
    }

    /** Whether this agent has got or lost the role since the last pass. Thread-safe. */
    boolean hasRoleChanged() {
        return !Objects.equals(tenure, roster.membership().tenure(role()));
    }

    /** Whether another agent of the roster archives into the store. Thread-safe. */
    boolean isPeers() {
        return roster.membership().tenure(role()) == null
                && !roster.membership().others().claiming(role()).isEmpty();
    }

    /** Whether the store gets no new copies. Thread-safe. */
    boolean isRetiring() {
        return stores.isRetiring(store) || isEndedSinceOpened;
    }

    /** Whether the roster has other agents. Thread-safe. */
    boolean hasPeers() {
        return !roster.membership().others().agents().isEmpty();
    }

    /** Whether this or another agent of the roster has the role of archiving into any one store. Thread-safe. */
    boolean isArchivedByAnyAgent(long id) {
        return roster.membership().tenure(Role.archiving(id)) != null
                || !roster.membership().others().claiming(Role.archiving(id)).isEmpty();
    }

    /** Whether any other process archives into the store. Thread-safe. */
    boolean isOthers() {
        return lockedOut || isPeers();
    }

    /**
     * Whether this agent has the role, and a process outside the roster had the lock at the last attempt. Thread-safe.
     */
    boolean isLockedOut() {
        return lockedOut;
    }

    private Role role() {
        return Role.archiving(store.id());
    }

    /**
     * Returns how often this agent has become the one that archives into the store. If it has grown, another agent may
     * have archived in between. Thread-safe.
     */
    long term() {
        return term.get();
    }

    /** Whether the last use of the store has failed. Thread-safe. */
    boolean isFailing() {
        return failing;
    }

    /**
     * Locks the store and begins its history, if this agent has the role. Returns whether it is now the one that
     * archives into the store.
     */
    boolean acquireLock() throws FsException, IOException {
        Membership.Tenure own = roster.membership().tenure(role());
        ObjectStorage.Held held = lock;
        if (!Objects.equals(own, tenure)) {
            if (held != null) {
                log.info("this agent no longer archives into " + stores.shown(store.id()));
            }
            tenure = own;
            setLockedOut(false);
            giveUpLock();
        } else if (held != null && !held.isHeld()) {
            log.problem("lost the lock of " + store.location()
                    + " because the store was unreachable, or this agent was suspended, for too long; another"
                    + " agent may now archive into it");
            giveUpLock();
        }
        if (own == null) {
            watch.requireReached();
            return false;
        }
        if (lock == null && !tryLock(own)) {
            return false;
        }
        if (!history.isBegun()) {
            // A retire changes the settings, and then waits only for an agent that already has the lock.
            KnownStore known = ArchiveSettings.read(volume).store(store.id());
            isEndedSinceOpened = known != null && known.state().isEnded();
            begin();
        }
        return true;
    }

    private boolean tryLock(Membership.Tenure own) throws FsException, IOException {
        if (sharers.stream().anyMatch(other -> other.lockedOut || !other.tried && !stores.isDown(other.store))) {
            return false;
        }
        boolean waited = lockedOut;
        boolean refused = false;
        try {
            // The stamp checks the owner, so that an agent of a former owner does not lock out that of the present one.
            watch.stampIfDue(own);
            stamps.awaitAgreement(roster.membership().number());
            if (failing) {
                store.check(Need.WRITE);
            }
            // A process that hangs keeps the drives open, so it keeps the lock of such a store, too.
            lock = store.tryLock(
                    store.layout().needsDrives()
                            ? LockOwner.ALONE
                            : roster.membership().lockOwner(),
                    own::isConfirmed);
            refused = lock == null;
        } finally {
            setLockedOut(refused);
            tried = true;
        }
        if (!refused) {
            log.info("this agent archives" + (stores.all().size() == 1 ? "" : " into " + stores.shown(store.id())));
        } else if (!waited && store.storage().isRemote()) {
            log.info("another agent has the lock of " + stores.shown(store.id())
                    + "; if that agent has ended, this agent takes over within a few minutes");
        }
        return !refused;
    }

    private void setLockedOut(boolean locked) {
        if (lockedOut != locked) {
            lockedOut = locked;
            roster.noteChange();
        }
    }

    private void begin() throws FsException, IOException {
        archiver.close();
        term.incrementAndGet();
        store.layout().dropCaches();
        String broken;
        try {
            store.check(Need.WRITE);
            exchangeSettings();
            broken = history.begin();
        } catch (IOException | FsException e) {
            giveUpLock();
            throw e;
        }
        if (broken != null) {
            log.info(broken + ": a new history begins in " + store.location()
                    + ". All files are checked; the earlier states of the catalog stay");
        }
        if (history.dropped() > 0) {
            log.problem(store.location() + " lacks " + Counted.of(history.dropped(), "copy", "copies")
                    + " that it had: objects were removed or cut short, or it has gone back in time. These files are"
                    + " archived again");
        }

        nextReviewNanos = clock.nanoTime();
        nextCleanNanos = clock.nanoTime();
        nextKitNanos = clock.nanoTime();
    }

    /** Whether the volume's settings have changed since this agent last gave them to the store. Thread-safe. */
    boolean lacksSettings() {
        return copiedSettings != stores.settings().changedSeconds();
    }

    /**
     * Gives the store the settings of the volume. A volume that went back to a snapshot first takes the longer past of
     * the store.
     */
    private void exchangeSettings() throws FsException, IOException {
        long changed = stores.settings().changedSeconds();
        ArchiveSettings stored = ArchiveSettings.read(store);
        if (KeepPast.outlasts(stored, ArchiveSettings.read(volume))) {
            store.check(Need.WRITE);
            stored.extendPastOf(volume, clock, log);
        }
        ArchiveSettings.copy(volume, store);
        copiedSettings = changed;
    }

    private void giveUpLock() throws IOException {
        try (ObjectStorage.Held _ = lock) {
            lock = null;
            history.end();
            archiver.close();
        }
    }

    /**
     * Archives the changed files, if this agent has that role.
     *
     * @param flush see {@link Archiver#pass}
     * @return the number of files that have failed and will be retried
     */
    long pass(boolean flush) throws FsException, IOException, InterruptedException {
        if (!acquireLock()) {
            return 0;
        }
        if (lacksSettings()) {
            exchangeSettings();
            listener.settingsCopied();
        }
        boolean review = clock.nanoTime() - nextReviewNanos >= 0;
        boolean clean = clock.nanoTime() - nextCleanNanos >= 0;
        if (failing || review || !store.storage().isRemote()) {
            requireOwnership();
            // Requests to buckets are billed, and each new stamp checks the last one anyway.
            if (failing || clean || !store.storage().isRemote()) {
                store.check(Need.READ);
            }
            // Do not check the saved position of a retiring store: retire removes it a moment before it changes the
            // store's owner.
            if (!isRetiring()) {
                history.checkPosition();
            }
        }

        if (review) {
            nextReviewNanos = clock.nanoTime() + REVIEW_NANOS;
            DamagedCopies.removeObsolete(volume, store);
        }
        if (clean) {
            nextCleanNanos = clock.nanoTime() + CLEAN_NANOS;
            clean();
        }
        // Skip a retiring store. It keeps its position in the index of changes, so that archiving continues there if
        // retiring is cancelled.
        return isRetiring() ? 0 : archiver.pass(flush);
    }

    private void requireOwnership() throws IOException {
        try {
            store.check(Need.WRITE);
        } catch (StoreGivenAwayException e) {
            giveUpLock();
            throw e;
        }
    }

    /**
     * Removes the unfinished objects of killed processes, and obsolete statuses. It runs periodically, because the
     * agents of other hosts are known to be dead only after some time.
     */
    private void clean() throws FsException, IOException {
        long freed = store.storage().removeLeftovers();
        if (freed > 0) {
            log.info("removed " + ByteSizes.humanSpaced(freed) + " that a killed agent or command had begun to write");
        }
        store.statuses().removeFormer(volume.ident());
        // This replaces a copy of the settings that was lost or damaged.
        ArchiveSettings.copy(volume, store);
        if (clock.nanoTime() - nextKitNanos >= 0) {
            updateRecoveryKit();
        }
    }

    private void updateRecoveryKit() {
        try {
            RecoveryKit.update(store);
            nextKitNanos = clock.nanoTime() + KIT_NANOS;
        } catch (IOException e) {
            // A store that is full must still get its next state.
            log.info("cannot write README and recover.py into " + store.location() + ", will try again in an hour: "
                    + Reason.of(e));
        }
    }

    /** Saves the position and writes a stamp after all that this agent has written, because it is about to end. */
    void finish() throws FsException, IOException {
        history.confirmPosition(true);
        watch.stampIfDue(Objects.requireNonNull(tenure));
    }

    void succeeded() {
        failing = false;
        log.troubles().clearStoreFailure(store.id(), TASK);
    }

    /** Notes that the store has failed. The next pass finds out whether it works again. Thread-safe. */
    void failed(IOException why) {
        failing = true;
        watch.suspect();
        log.troubles().reportStoreFailure(store.id(), TASK, Reason.of(why));
    }

    /**
     * Checks after a failure whether the store is down. A store that only refuses writes is not down, and can still be
     * read.
     */
    void probe() {
        try {
            store.check(Need.READ);
        } catch (IOException e) {
            stores.failed(store, e);
        }
    }

    /** Unlocks the store, so that another agent can take over at once, even if the store does not answer now. */
    @Override
    public void close() {
        try {
            giveUpLock();
        } catch (IOException e) {
            log.problem("cannot clean up, so unfinished copies stay in " + store.location() + " for a while: "
                    + Reason.of(e));
        }
    }
}
