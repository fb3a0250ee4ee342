package org.scoutfs.fs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.Uninterruptibly;

/**
 * Finds orphans that nobody deleted when their last use ended: unlinked by a mount while another one had them open, or
 * left by a mount that died (spec/filesystem/deletion.md#orphan-scan). Looks at the committed fs tree, so at what has
 * been an orphan for a while, and at what this mount itself could not delete.
 *
 * <p>Runs for ever, each pass a random time of 0.8 to 1.2 times the option after the end of the one before.
 *
 * <p>Each look at a group of orphans makes the leader ask all mounts. So in a large cluster only about
 * {@value #SCANNERS} mounts, drawn by lot, look at the fs tree's orphans in each period.
 */
public final class OrphanScan {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.fs");
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long FIRST_INO = 2;
    private static final int SCANNERS = 8;

    private final FsContext fs;
    private final Deletion deletion;
    private final Counter scans;
    private final Counter errors;
    private final Counter found;
    private final Counter cached;
    private final Counter usedElsewhere;
    private final Counter attempts;
    private final Counter empty;

    @GuardedBy("this")
    private @Nullable HostTimer timer;

    @GuardedBy("this")
    private boolean started;

    @GuardedBy("this")
    private boolean running;

    private volatile boolean stopped;

    OrphanScan(FsContext fs, Deletion deletion) {
        this.fs = fs;
        this.deletion = deletion;
        this.scans = fs.counters().get("orphan_scan");
        this.errors = fs.counters().get("orphan_scan_error");
        this.found = fs.counters().get("orphan_scan_item");
        this.cached = fs.counters().get("orphan_scan_cached");
        this.usedElsewhere = fs.counters().get("orphan_scan_omap_set");
        this.attempts = fs.counters().get("orphan_scan_attempts");
        this.empty = fs.counters().get("orphan_scan_empty");
    }

    /** Begins to scan, at the end of mounting. A volume mounted read-only is not scanned. */
    public synchronized void start() {
        started = !fs.options().readOnly();
        schedule();
    }

    /** Ends a pass at its next inode and waits for it; no other will come. */
    public synchronized void stop() {
        stopped = true;
        HostTimer waiting = timer;
        if (waiting != null) {
            waiting.cancel();
        }
        Uninterruptibly.await(this::awaitEnd);
    }

    private synchronized void awaitEnd() throws InterruptedException {
        while (running) {
            wait();
        }
    }

    /** The option has a new value: it counts from now. */
    public synchronized void delayChanged() {
        HostTimer waiting = timer;
        if (waiting != null && waiting.cancel()) {
            schedule();
        }
    }

    @GuardedBy("this")
    private void schedule() {
        if (!started || stopped) {
            return;
        }
        long delay = fs.options().orphanScanDelayMs() * NANOS_PER_MS;
        long jittered =
                Math.max(NANOS_PER_MS, delay * 4 / 5 + fs.host().random().nextLong(Math.max(1, delay * 2 / 5)));
        timer = fs.host().clock().schedule("orphan scan", jittered, this::scheduledPass);
    }

    private void scheduledPass() {
        synchronized (this) {
            if (stopped) {
                return;
            }
            running = true;
        }
        try {
            pass(true);
        } catch (FsException e) {
            errors.increment();
            LOG.log(System.Logger.Level.DEBUG, "orphan scan ended early: {0}", e.getMessage());
        } finally {
            synchronized (this) {
                running = false;
                notifyAll();
                schedule();
            }
        }
    }

    /**
     * Tries once to delete all orphans that are merged, and those that this mount has unlinked while others used them.
     *
     * @return how many of them do not exist any more
     */
    public int pass() throws FsException {
        return pass(false);
    }

    /** @param byLot whether merged orphans may be left to other mounts */
    private int pass(boolean byLot) throws FsException {
        scans.increment();
        Pass pass = new Pass();
        for (long ino : deletion.usedElsewhere()) {
            if (stopped) {
                break;
            }
            Deletion.Outcome outcome = pass.check(ino);
            if (outcome == Deletion.Outcome.DONE || outcome == Deletion.Outcome.LATER) {
                deletion.forgetUsedElsewhere(ino);
            }
        }
        long first = next(FIRST_INO);
        if (first != 0 && byLot && !isDrawn()) {
            return pass.gone;
        }
        for (long ino = first; ino != 0 && !stopped; ino = ino == -1L ? 0 : next(ino + 1)) {
            pass.check(ino);
        }
        if (pass.seen == 0 && !stopped) {
            empty.increment();
        }
        return pass.gone;
    }

    private boolean isDrawn() throws FsException {
        int mounts = fs.cluster().mounts();
        return mounts <= SCANNERS || fs.host().random().nextLong(mounts) < SCANNERS;
    }

    private final class Pass {
        private int seen;
        private int gone;
        private long mapGroup = -1;
        private long[] map = new long[0];

        Deletion.Outcome check(long ino) throws FsException {
            seen++;
            found.increment();
            if (fs.inodes().inUse(ino)) {
                cached.increment();
                return Deletion.Outcome.IN_USE;
            }
            // without a lock: only a filter
            if (ino >>> 10 != mapGroup) {
                mapGroup = ino >>> 10;
                map = fs.cluster().openInodeMap(mapGroup);
            }
            if ((map[(int) (ino & 1023) >> 6] & 1L << ino) != 0) {
                usedElsewhere.increment();
                return Deletion.Outcome.USED_ELSEWHERE;
            }
            attempts.increment();
            Deletion.Outcome outcome = deletion.tryDelete(ino);
            if (outcome == Deletion.Outcome.DONE) {
                gone++;
            }
            return outcome;
        }
    }

    private long next(long ino) throws FsException {
        return fs.cluster().nextCommittedOrphan(ino);
    }
}
