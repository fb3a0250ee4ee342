package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreGivenAwayException;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * What a session does with a store of its volume: one agent of all archives into it. One thread at a time, but for what
 * says otherwise.
 */
final class StoreWork implements AutoCloseable {
    /** Requests to buckets are billed: an idle agent makes fewer than 5,000 a day, most of them for the lock. */
    static final long BUCKET_STANDBY_MS = 60_000;

    private static final String TASK = "archiving";
    private static final long REVIEW_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long CLEAN_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final History history;
    private final Archiver archiver;
    private final HostClock clock;
    private final AgentLog log;

    /** Of the stores before this one that are in the same tape library. */
    private final List<StoreWork> sharers = new ArrayList<>();

    private volatile ObjectStorage.@Nullable Held lock;

    /** Whether another process had the lock at the last attempt. */
    private volatile boolean lockedOut;

    /** Whether this agent has asked for the lock at all. */
    private volatile boolean tried;

    private final AtomicLong term = new AtomicLong();
    private volatile boolean failing;
    private long nextReviewNanos;
    private long nextCleanNanos;
    private boolean settingsCopied;

    StoreWork(ArchiveContext context, ArchiveStore store, History history, Archiver archiver) {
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
     * Only one process can open the drives. So it leaves its lock to a process that has the lock of the other store:
     * with a lock each, one of the two could never write.
     */
    void sharesDrivesWith(StoreWork earlier) {
        sharers.add(earlier);
    }

    /** The store whose lock has kept this agent from being the one. */
    ArchiveStore lockedStore() {
        return sharers.stream().filter(other -> other.lockedOut).findFirst().orElse(this).store;
    }

    /** Whether this agent is the one that archives into the store. Any thread. */
    boolean isHeld() {
        ObjectStorage.Held held = lock;
        return held != null && held.isHeld() && history.isBegun();
    }

    /** Whether another process had the lock at the last attempt. Any thread. */
    boolean isLockedOut() {
        return lockedOut;
    }

    /** Grows each time that this agent becomes the one: another one may have archived in between. Any thread. */
    long term() {
        return term.get();
    }

    /** Whether the last use of the store has failed. Any thread. */
    boolean isFailing() {
        return failing;
    }

    /** One agent of a store archives. When it ends, another takes over. */
    boolean acquireLock() throws FsException, IOException {
        ObjectStorage.Held held = lock;
        if (held != null && !held.isHeld()) {
            log.problem("lost touch with " + store.location() + " for so long that another agent may archive into it");
            giveUpLock();
        }
        if (lock == null) {
            boolean waited = lockedOut;
            if (sharers.stream().anyMatch(other -> other.lockedOut || !other.tried && !stores.isDown(other.store))) {
                lockedOut = false;
                return false;
            }
            // the agent of a former volume must not keep that of the present one from the lock
            boolean refused = false;
            try {
                if (failing) {
                    store.checkOwner();
                }
                lock = store.tryLock();
                refused = lock == null;
            } finally {
                lockedOut = refused;
                tried = true;
            }
            if (lockedOut) {
                if (!waited && store.storage().isRemote()) {
                    log.info("another agent has the lock of " + stores.shown(store.id())
                            + "; if that one is gone, this one takes over within a few minutes");
                }
                return false;
            }
            log.info("this agent archives and releases"
                    + (stores.all().size() == 1 ? "" : ": " + stores.shown(store.id())));
        }
        if (!history.isBegun()) {
            begin();
        }
        return true;
    }

    private void begin() throws FsException, IOException {
        archiver.close();
        term.incrementAndGet();
        store.layout().forget();
        String broken;
        try {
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
                    + " that it had, as if it had gone back in time: these files are archived again");
        }
        settingsCopied = false;
        nextReviewNanos = clock.nanoTime();
        nextCleanNanos = clock.nanoTime();
    }

    private void giveUpLock() throws IOException {
        try (ObjectStorage.Held _ = lock) {
            lock = null;
            history.end();
            archiver.close();
        }
    }

    /**
     * Archives what has changed, if this agent is the one.
     *
     * @param flush as for {@link Archiver#pass}
     * @return how many files have failed and are left to try again
     */
    long pass(boolean flush) throws FsException, IOException, InterruptedException {
        if (!acquireLock()) {
            return 0;
        }
        boolean review = clock.nanoTime() - nextReviewNanos >= 0;
        if (failing || review || !store.storage().isRemote()) {
            checkOwner();
            // Retire ends by taking the position away, a moment before it changes the owner.
            if (!stores.isRetiring(store)) {
                history.checkPosition();
            }
        }
        if (!settingsCopied) {
            stores.settings().copyTo(store);
            settingsCopied = true;
        }
        if (review) {
            nextReviewNanos = clock.nanoTime() + REVIEW_NANOS;
            DamagedCopies.removeObsolete(volume, store);
        }
        if (clock.nanoTime() - nextCleanNanos >= 0) {
            nextCleanNanos = clock.nanoTime() + CLEAN_NANOS;
            clean();
        }
        // A retiring store keeps its position, from which it goes on if it is taken back.
        return stores.isRetiring(store) ? 0 : archiver.pass(flush);
    }

    private void checkOwner() throws IOException {
        try {
            store.checkOwner();
        } catch (StoreGivenAwayException e) {
            giveUpLock();
            throw e;
        }
    }

    /** Again and again, since the agents of other hosts are known to be dead only after some time. */
    private void clean() throws IOException {
        long freed = store.storage().removeLeftovers();
        if (freed > 0) {
            log.info("removed " + ByteSizes.humanSpaced(freed) + " that a killed agent or command had begun to write");
        }
        store.statuses().removeFormer(volume.ident());
    }

    void succeeded() {
        failing = false;
        log.troubles().storeWorks(store.id(), TASK);
    }

    /** The next pass finds out whether it works again. Any thread. */
    void failed(IOException why) {
        failing = true;
        log.troubles().storeFails(store.id(), TASK, Reason.of(why));
    }

    /** Tells a store that is down from one that only takes nothing, which can still be read. */
    void probe() {
        try {
            store.checkPresent();
        } catch (IOException e) {
            stores.failed(store, e);
        }
    }

    /** Another agent may take over at once, also if the store does not answer now. */
    @Override
    public void close() {
        try {
            giveUpLock();
        } catch (IOException e) {
            log.problem("what was not finished stays in " + store.location() + " for a while: " + Reason.of(e));
        }
    }
}
