package org.scoutfs.fuse.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The waits of one reader that another thread may end, each for the request with one unique number. Safe for all
 * threads.
 */
final class Waits {
    private final LongSupplier inFlight;

    /** The request that was given up last. */
    @GuardedBy("this")
    private long givenUp;

    /** It is to be begun anew, which it cannot once it has changed something. */
    @GuardedBy("this")
    private boolean anew;

    /** The request that has begun to change something. */
    @GuardedBy("this")
    private long changing;

    @GuardedBy("this")
    private @Nullable Runnable wake;

    /** @param inFlight unique number of the reader's request, 0 if it has none */
    Waits(LongSupplier inFlight) {
        this.inFlight = inFlight;
    }

    /** By the reader. @return false: given up already */
    synchronized boolean begin(Runnable newWake) {
        wake = newWake;
        return !isGivenUp();
    }

    /** By the reader. @return true if it was given up */
    synchronized boolean end() {
        wake = null;
        return isGivenUp();
    }

    /** What is done after an answer is done for nobody who could give it up. */
    @GuardedBy("this")
    private boolean isGivenUp() {
        long unique = inFlight.getAsLong();
        return unique != 0 && unique == givenUp;
    }

    /** By the reader: the current request cannot be begun anew from here on. */
    synchronized void change() {
        changing = inFlight.getAsLong();
        if (anew && givenUp == changing) {
            givenUp = 0;
        }
    }

    /** @return false if the request is not in flight any more */
    boolean giveUp(long unique) {
        return giveUp(unique, false);
    }

    /** As {@link #giveUp}, so that its caller asks again. @return false also if it has begun to change something */
    boolean beginAnew(long unique) {
        return giveUp(unique, true);
    }

    private boolean giveUp(long unique, boolean newAnew) {
        Runnable toWake;
        synchronized (this) {
            if (inFlight.getAsLong() != unique || (newAnew && changing == unique)) {
                return false;
            }
            anew = newAnew && (anew || givenUp != unique);
            givenUp = unique;
            toWake = wake;
            wake = null;
        }
        if (toWake != null) {
            toWake.run();
        }
        return true;
    }
}
