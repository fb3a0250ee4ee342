package org.scoutfs.sim;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.mount.Mount;
import org.scoutfs.sim.LockCall.Kind;
import org.scoutfs.sim.LockCall.Result;

/**
 * A process that locks. In each turn it makes a few calls, and then gives up all it has, at once or some bursts later.
 * It outlives the daemons of its mount: a call that a dead daemon has not answered is repeated, as the kernel does.
 */
final class LockProgram {
    /** Locks need no inode, and these are none. */
    static final long FIRST_INO = 1L << 40;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SHORTEST_NANOS = TimeUnit.MICROSECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_ALARM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    final LockOwner owner;

    private final LockPrograms all;
    private final LockModel model;
    private final HostClock clock;
    private final SplittableRandom random;
    private final Thread thread;
    private boolean inTurn;
    private boolean inCall;
    private boolean counting;
    private boolean alarmed;

    private interface Release {
        void on(FileLocks locks) throws FsException;
    }

    LockProgram(LockPrograms all, LockOwner owner, long seed) {
        this.all = all;
        this.model = all.model;
        this.owner = owner;
        this.clock = owner.host.node.host.clock();
        this.random = new SplittableRandom(seed);
        this.thread = owner.host.node.host.threads().virtual("locks of " + owner, this::run);
    }

    boolean isInTurn() {
        return inTurn;
    }

    boolean isCounting() {
        return counting;
    }

    /** A signal arrives. */
    void alarm() {
        alarmed = true;
        if (inCall) {
            thread.interrupt();
        }
    }

    private boolean lives() {
        return !all.isStopped() && owner.host.holds();
    }

    private void run() {
        while (lives()) {
            LockPrograms.Burst burst = all.awaitBurst();
            inTurn = true;
            for (int turns = random.nextInt(burst.turns() + 1); turns > 0 && lives(); turns--) {
                turn(burst);
            }
            inTurn = false;
        }
    }

    private void turn(LockPrograms.Burst burst) {
        for (int calls = 1 + random.nextInt(3); calls > 0; calls--) {
            pause();
            int file = random.nextInt(4) == 0 ? random.nextInt(LockOwner.FILES) : burst.file();
            RangeLock lock = anyLock(random.nextInt(4) == 0 ? random.nextBoolean() : burst.flock());
            if (owner.hasLocks(file) && random.nextInt(4) == 0) {
                unlock(file, lock);
            } else {
                ask(file, lock);
            }
        }
        pause();
        if (hasLocks() && random.nextInt(8) == 0) {
            for (int bursts = 1 + random.nextInt(4); bursts > 0 && lives() && all.allowsLongHolds(); bursts--) {
                all.awaitBurst();
            }
        }
        for (int file = 0; file < LockOwner.FILES; file++) {
            if (owner.hasLocks(file) && random.nextInt(4) == 0) {
                close(file);
            } else if (owner.hasLocks(file)) {
                unlock(file, whole(false));
                unlock(file, whole(true));
            }
        }
    }

    private boolean hasLocks() {
        return IntStream.range(0, LockOwner.FILES).anyMatch(owner::hasLocks);
    }

    private RangeLock anyLock(boolean flock) {
        boolean exclusive = random.nextInt(3) > 0;
        int start = flock ? 0 : random.nextInt(LockOwner.BYTES);
        int end = flock ? LockOwner.BYTES - 1 : random.nextInt(start, LockOwner.BYTES);
        return new RangeLock(owner.number, flock, exclusive, start, end == LockOwner.BYTES - 1 ? Long.MAX_VALUE : end);
    }

    private RangeLock whole(boolean flock) {
        return new RangeLock(owner.number, flock, true, 0, Long.MAX_VALUE);
    }

    private Locker locker() {
        return new Locker(owner.number, owner.number, 0);
    }

    private void ask(int file, RangeLock lock) {
        Kind kind = random.nextInt(3) > 0 ? Kind.WAIT : random.nextInt(3) > 0 ? Kind.TRY : Kind.TEST;
        Mount daemon = awaitDaemon();
        if (daemon == null) {
            return;
        }
        // Not each deadlock is reported, so a holder never waits for ever.
        alarmed = false;
        HostTimer alarm = (kind == Kind.WAIT && hasLocks()) || random.nextInt(6) == 0
                ? clock.schedule("alarm", anyTime(LONGEST_ALARM_NANOS), this::alarm)
                : null;
        LockCall call = model.begin(owner, kind, file, lock);
        all.report(() -> call + " begins");
        Result result = complete(call, daemon);
        if (alarm != null) {
            alarm.cancel();
        }
        all.report(() -> call + ": " + result);
        if (result == null) {
            model.abandon(call);
            return;
        }
        model.end(call, result);
        if (result == Result.FREE && kind != Kind.TEST && file == 0 && lock.equals(whole(true))) {
            count();
        }
    }

    /** @return null if the mount has ended */
    private @Nullable Result complete(LockCall call, Mount first) {
        for (Mount daemon = first; daemon != null; daemon = awaitDaemon()) {
            Result result = attempt(call, daemon.vfs().fileLocks());
            if (result != null && owner.host.daemon() == daemon) {
                if (result == Result.BUSY || result == Result.DEADLOCK) {
                    // The program that was granted the obstacle in this instant may not have run yet.
                    sleep(1);
                }
                return result;
            }
            model.repeat(call, result == Result.FREE);
            while (lives() && owner.host.daemon() == daemon) {
                sleep(POLL_NANOS);
            }
            if (awaitDaemon() != null) {
                model.count("calls repeated with a successor");
            }
        }
        return null;
    }

    /** @return null if the daemon has ended */
    private @Nullable Result attempt(LockCall call, FileLocks locks) {
        long ino = FIRST_INO + call.file;
        inCall = true;
        if (alarmed) {
            thread.interrupt();
        }
        try {
            boolean free = switch (call.kind) {
                case TEST -> locks.test(ino, call.lock, locker()) == null;
                case TRY -> locks.tryLock(ino, call.lock, locker());
                case WAIT -> {
                    locks.lock(ino, call.lock, locker());
                    yield true;
                }
            };
            return free ? Result.FREE : Result.BUSY;
        } catch (FsException e) {
            if (e.errno() == Errno.EINTR && alarmed) {
                return Result.INTERRUPTED;
            }
            if (e.errno() == Errno.EDEADLK && call.kind == Kind.WAIT && !call.lock.flock()) {
                return Result.DEADLOCK;
            }
            if (e.errno() != Errno.ENOLINK) {
                model.found("the " + call + " fails: " + e);
            }
            return null;
        } finally {
            inCall = false;
            Thread.interrupted();
        }
    }

    /** A commit for each handover would take most of a seed's processor time. */
    private void count() {
        Mount daemon = owner.host.daemon();
        if (daemon != null && lives() && random.nextInt(4) == 0) {
            counting = true;
            all.counter.raise(owner.host, daemon);
            counting = false;
        }
    }

    private void unlock(int file, RangeLock range) {
        release(file, range, locks -> locks.unlock(FIRST_INO + file, range, locker()));
    }

    /** The kernel reports the end of an open file after close(2) has returned. */
    private void close(int file) {
        release(file, whole(false), locks -> {
            locks.closed(FIRST_INO + file, owner.number, locker().handle());
            owner.closing = file;
        });
        pause();
        release(file, whole(true), locks -> locks.released(FIRST_INO + file, locker().handle()));
        owner.closing = -1;
    }

    private void release(int file, RangeLock range, Release release) {
        Mount daemon = awaitDaemon();
        if (daemon == null) {
            return;
        }
        all.report(() -> owner + " gives up " + LockCall.text(file, range));
        model.drop(owner, file, range);
        try {
            release.on(daemon.vfs().fileLocks());
        } catch (FsException e) {
            model.found(owner + " cannot give up " + LockCall.text(file, range) + ": " + e);
        }
    }

    /** @return null if the mount has ended */
    private @Nullable Mount awaitDaemon() {
        while (lives() && owner.host.daemon() == null) {
            sleep(POLL_NANOS);
        }
        return lives() ? owner.host.daemon() : null;
    }

    private void pause() {
        if (random.nextInt(4) > 0) {
            sleep(anyTime(LONGEST_PAUSE_NANOS));
        }
    }

    /** Each order of magnitude is as likely: races need times like those of messages. */
    private long anyTime(long longestNanos) {
        return (long) (SHORTEST_NANOS * StrictMath.pow((double) longestNanos / SHORTEST_NANOS, random.nextDouble()));
    }

    private void sleep(long nanos) {
        Uninterruptibly.await(() -> clock.sleep(nanos));
    }
}
