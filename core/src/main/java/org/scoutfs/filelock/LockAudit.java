package org.scoutfs.filelock;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.filelock.LockRequest.Outcome;
import org.scoutfs.format.wire.FileLockNotice.Kind;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;

/**
 * Finds locks that another mount holds too (spec/cluster/file-locks.md#locks-that-no-leader-has-granted). A lock cannot
 * be taken from its program, so a conflict is reported until one side unlocks. Used under the mutex of
 * {@link FileLocks}.
 */
final class LockAudit {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_NAMED = 10;
    private static final System.Logger LOG = System.getLogger(LockAudit.class.getName());

    private final FileLockTable table;
    private final LeaderSession leader;
    private final HostClock clock;
    private final Troubles troubles;
    private final Consumer<Runnable> locked;

    /** The inodes that the next pass tests. */
    private final SequencedSet<Long> suspects = new LinkedHashSet<>();

    /** The tests that are left of this pass. One is in flight at a time, so that they crowd no program out. */
    private final Deque<LockRequest> tests = new ArrayDeque<>();

    private final SequencedSet<Long> conflicts = new LinkedHashSet<>();
    private String reported = "";
    private boolean running;

    /** @param locked runs the step of a timer under the mutex, unless the mount has ended */
    LockAudit(
            FileLockTable table, LeaderSession leader, HostClock clock, Troubles troubles, Consumer<Runnable> locked) {
        this.table = table;
        this.leader = leader;
        this.clock = clock;
        this.troubles = troubles;
        this.locked = locked;
    }

    /** Has all locks tested that programs hold now. */
    void suspectAll() {
        table.all().stream().filter(file -> !file.held.isEmpty()).forEach(file -> suspects.add(file.ino));
        if (!running && !suspects.isEmpty()) {
            running = true;
            leader.setAudited(false);
            later(0, this::beginPass);
        }
    }

    private void beginPass() {
        conflicts.clear();
        while (!suspects.isEmpty()) {
            LockedFile file = table.find(suspects.removeFirst());
            if (file != null) {
                file.held.forEach(held ->
                        tests.add(new LockRequest(file.ino, Kind.TEST, held.lock, held.locker, clock.nanoTime())));
            }
        }
        testNext();
    }

    private void testNext() {
        LockRequest test = tests.poll();
        if (test == null) {
            endPass();
            return;
        }
        test.audits = true;
        var _ = test.outcome.thenAccept(outcome -> {
            note(test, outcome);
            later(0, this::testNext);
        });
        table.submit(test);
    }

    private void note(LockRequest test, Outcome outcome) {
        if (outcome.equals(Outcome.FREE)) {
            return;
        }
        suspects.add(test.ino);
        LockedFile file = table.find(test.ino);
        // The program may have unlocked since the pass began.
        if (outcome.obstacle() != null && file != null && file.covers(test.lock)) {
            conflicts.add(test.ino);
        }
    }

    private void endPass() {
        running = !suspects.isEmpty();
        if (!conflicts.isEmpty()) {
            report();
        }
        if (running) {
            later(REPEAT_NANOS, this::beginPass);
        } else {
            reported = "";
            troubles.over(Trouble.FILE_LOCK_CONFLICT);
            leader.setAudited(true);
        }
    }

    private void report() {
        String files = (conflicts.size() == 1 ? "inode " : "inodes ")
                + String.join(
                        ", ",
                        conflicts.stream()
                                .limit(MAX_NAMED)
                                .map(Long::toUnsignedString)
                                .toList())
                + (conflicts.size() > MAX_NAMED ? " and " + (conflicts.size() - MAX_NAMED) + " more" : "");
        troubles.report(Trouble.FILE_LOCK_CONFLICT, files);
        if (!files.equals(reported)) {
            reported = files;
            LOG.log(
                    Level.WARNING,
                    "programs on two hosts hold conflicting file locks on {0}: ''scoutfs locks'' names the files and"
                            + " the programs; stop one of them",
                    files);
        }
    }

    private void later(long nanos, Runnable step) {
        HostTimer _ = clock.schedule("scoutfs-file-lock-audit", nanos, () -> locked.accept(step));
    }
}
