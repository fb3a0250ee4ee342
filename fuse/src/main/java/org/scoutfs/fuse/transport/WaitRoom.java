package org.scoutfs.fuse.transport;

import java.util.HashMap;
import java.util.Map;

/**
 * One limit for the requests that wait on a mount, and each user's part of it. A user gets at most half of what the
 * other users leave. So one user alone gets half of the room, a second one a quarter, and a newcomer still finds some.
 * The lock of {@link ParkedRequests} guards this.
 */
final class WaitRoom {
    private final long capacity;
    private final String unit;
    private final Map<Integer, Long> ofUser = new HashMap<>();
    private long used;

    /** @param unit what is counted, in the plural */
    WaitRoom(long capacity, String unit) {
        this.capacity = capacity;
        this.unit = unit;
    }

    /** Returns why the user cannot have so much more; empty if there is room. */
    String lack(int uid, long amount) {
        long own = ofUser.getOrDefault(uid, 0L);
        long others = used - own;
        if (amount == 0 || own + amount <= (capacity - others) / 2) {
            return "";
        }
        return "user " + Integer.toUnsignedString(uid) + " has " + own + " " + unit + " waiting and other users have "
                + others + ", but a user may take only half of what the others leave of " + capacity;
    }

    /** @param amount negative to give it back */
    void take(int uid, long amount) {
        used += amount;
        if (ofUser.merge(uid, amount, Long::sum) == 0) {
            ofUser.remove(uid);
        }
    }
}
