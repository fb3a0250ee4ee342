package org.scoutfs.ledger;

import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.ledger.LedgerFile.Role;

/**
 * How a new process becomes the only daemon of its mount (spec/fuse/restarts.md#the-guardian). Its predecessor may
 * still serve or be dying, and another successor may be under way. For one thread.
 */
public final class Takeover {
    /** A killed process that is still there after this time has a thread that waits for a request. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = 1_000_000;

    /** The processes of one mount, as one of them sees them. */
    public interface Processes {
        /** As {@link LedgerFile#take}. With {@link Role#DAEMON} the caller becomes the {@link #daemon}. */
        boolean take(Role role);

        /** The process that has the mount, or had it last. */
        long daemon();

        /** False as soon as it is killed; some of its threads may still be writing then. */
        boolean lives(long pid);
    }

    /** How a wait has ended. */
    public enum Result {
        /** The mount is the caller's. */
        TAKEN,
        /** The daemon is killed and does not end. The caller is the next one, after {@link #awaitEnd}. */
        STUCK,
        /** Another successor has the mount. */
        NEEDLESS,
        /** Another successor has died and does not end. */
        BLOCKED
    }

    private final Processes processes;
    private final HostClock clock;

    public Takeover(Processes processes, HostClock clock) {
        this.processes = processes;
        this.clock = clock;
    }

    /** Waits for as long as the predecessor lives. */
    public Result awaitDeath(long predecessor) {
        for (long lived = clock.nanoTime(); ; pause()) {
            boolean alone = processes.take(Role.SUCCESSOR);
            if (alone && takeMount()) {
                return Result.TAKEN;
            }
            long daemon = processes.daemon();
            if (processes.lives(daemon)) {
                lived = clock.nanoTime();
                if (daemon != predecessor && alone) {
                    return Result.NEEDLESS;
                }
            } else if (alone && clock.nanoTime() - lived > STUCK_NANOS) {
                return Result.STUCK;
            } else if (clock.nanoTime() - lived > END_NANOS) {
                return Result.BLOCKED;
            }
        }
    }

    /** @return whether the last thread of a stuck daemon has ended in time, and the mount is the caller's */
    public boolean awaitEnd() {
        for (long start = clock.nanoTime(); !takeMount(); pause()) {
            if (clock.nanoTime() - start > END_NANOS) {
                return false;
            }
        }
        return true;
    }

    private boolean takeMount() {
        return processes.take(Role.DAEMON);
    }

    private void pause() {
        Uninterruptibly.await(() -> clock.sleep(PAUSE_NANOS));
    }
}
