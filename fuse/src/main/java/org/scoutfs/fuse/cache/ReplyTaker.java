package org.scoutfs.fuse.cache;

import java.util.function.BooleanSupplier;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;

/**
 * The thread that is sent the current reply, and applies it when it comes to run. The kernel does not tell when it has
 * (rules L1 and L5 of spec/fuse/coherence.md#names-with-a-lease). Safe for all threads.
 */
final class ReplyTaker {
    /** More processor time than this no thread needs from a reply to its entry. */
    private static final long ENOUGH_NANOS = 1_000_000;

    /**
     * A kernel that does not measure exactly counts time inside it as time outside, too. No listing needs more than
     * this, 20 ms.
     */
    private static final int ENOUGH_TICKS = 2;

    private final CallerState callers;
    private final InFlight inFlight;
    private final long unique;
    private final int tid;

    /** Its processor time when it was first found running. */
    private volatile long before = -1;

    ReplyTaker(CallerState callers, Exchange x) {
        this.callers = callers;
        this.inFlight = x.inFlight();
        this.unique = x.request().unique();
        this.tid = x.request().pid();
    }

    /** For one name a thread waits for nothing: it is through when it sleeps, or has run for longer than it needs. */
    boolean hasAppliedName() {
        return isSent() && (!isRunning(callers.state(tid)) || hasRun(callers.runNanos(tid), ENOUGH_NANOS));
    }

    /**
     * For a listing a thread may wait for lookups of others, uninterruptibly, and holds the directory's mutex shared.
     *
     * @param lockedExclusively whether another caller has that mutex now
     */
    boolean hasAppliedListing(BooleanSupplier lockedExclusively) {
        if (!isSent()) {
            return false;
        }
        char state = tid == 0 ? '?' : callers.state(tid);
        if (!isRunning(state) && (state != 'D' || callers.sleepsElsewhere(tid))) {
            return true;
        }
        return lockedExclusively.getAsBoolean() || (tid != 0 && hasRun(callers.userTicks(tid), ENOUGH_TICKS));
    }

    boolean isSent() {
        return inFlight.unique() != unique;
    }

    private static boolean isRunning(char state) {
        return state == 'R' || state == '?';
    }

    private boolean hasRun(long now, long enough) {
        long first = before;
        if (first < 0) {
            before = now;
        }
        return first >= 0 && now - first > enough;
    }
}
