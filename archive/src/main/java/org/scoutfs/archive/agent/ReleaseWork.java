package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.release.AgedFiles;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Releases by the agent's policy: by age, and for space. One thread. */
final class ReleaseWork {
    private static final long SCAN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Volume volume;
    private final Releaser releaser;
    private final ReleasePolicy policy;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final AgedFiles aged;
    private long nextAgeNanos;
    private long nextSpaceNanos;
    private long nextReviewNanos;

    ReleaseWork(
            Volume volume,
            Releaser releaser,
            ReleasePolicy policy,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop) {
        this.volume = volume;
        this.releaser = releaser;
        this.policy = policy;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.aged = new AgedFiles(releaser, clock, policy.afterSeconds(), AgedFiles.ROOM);
        this.nextAgeNanos = clock.nanoTime();
        this.nextSpaceNanos = clock.nanoTime();
        this.nextReviewNanos = clock.nanoTime();
    }

    /** @param all whether everything that may go is released before this returns, and not only what is due by now */
    void release(boolean all) throws FsException, IOException {
        long before = log.get(AgentCount.FILES_RELEASED);
        try {
            if (policy.byAge() && (all || clock.nanoTime() - nextAgeNanos >= 0)) {
                releaseAged(all);
            }
            Volume.Space space = volume.space();
            long excess = policy.excess(space);
            if (excess > 0 && (all || clock.nanoTime() - nextSpaceNanos >= 0)) {
                releaseForSpace(space, excess);
            }
        } finally {
            if (log.get(AgentCount.FILES_RELEASED) != before) {
                // what was freed can be used after a commit
                volume.sync();
            }
        }
        if (clock.nanoTime() - nextReviewNanos >= 0) {
            nextReviewNanos = clock.nanoTime() + SCAN_NANOS;
            releaser.removeObsoleteReports();
        }
    }

    private void releaseAged(boolean all) throws FsException, IOException {
        nextAgeNanos = clock.nanoTime() + Math.min(SCAN_NANOS, TimeUnit.SECONDS.toNanos(policy.afterSeconds()));
        boolean done = aged.release();
        while (all && !done && !stop.getAsBoolean()) {
            done = aged.release();
        }
        if (!done) {
            nextAgeNanos = clock.nanoTime();
        }
    }

    private void releaseForSpace(Volume.Space space, long excess) throws FsException, IOException {
        releaser.loadUses();
        long freed = releaser.releaseInOrder(policy.keepSeconds(), excess);
        if (freed < excess) {
            // all files were checked, and what is left may not go yet
            nextSpaceNanos = clock.nanoTime() + SCAN_NANOS;
        }
        log.info("the data device was %d %% full, released %d of %d bytes down to %d %%%s"
                .formatted(
                        space.usedPercent(),
                        freed,
                        excess,
                        policy.lowPercent(),
                        freed < excess ? "; the other files are not archived yet, or within --keep" : ""));
    }
}
