package org.scoutfs.sim;

import java.util.Iterator;
import java.util.List;
import org.scoutfs.format.QuorumConfig;

/** What {@link MistakesTest} puts in the place of calls of the same names. */
public final class WrongCalls {
    private WrongCalls() {}

    /** A queue is served from its end. */
    public static Iterator<?> iterator(List<?> queue) {
        return queue.reversed().iterator();
    }

    /** A server takes itself for the majority. */
    public static int votesNeeded(QuorumConfig config) {
        return 1;
    }
}
