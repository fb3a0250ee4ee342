package org.scoutfs.fuse.transport;

/**
 * Keeps the kernel's room for requests in the background free of those that wait. The kernel sends only so many reads
 * ahead, asynchronous reads and writes, write-backs and RELEASEs at a time, and makes further callers wait. Requests
 * that wait for a tape would stop them all. So they may take half of that room, and beyond that the kernel's limit
 * rises and falls with their number. A READ or WRITE does not say whether it was sent in the background, so each one
 * counts.
 *
 * <p>The lock of {@link ParkedRequests} guards this, but for {@link #raisedBy}.
 */
public final class BackgroundRoom {
    /** The limits of a connection. */
    @FunctionalInterface
    public interface Limits {
        /** Sets {@code max_background} and {@code congestion_threshold}. Returns false if that is not possible. */
        boolean set(int maxBackground, int congestionThreshold);
    }

    private final int maxBackground;
    private volatile Limits limits = (_, _) -> false;
    private int waiting;
    private int fills;
    private volatile int raisedBy;

    /** @param maxBackground as agreed with the kernel */
    BackgroundRoom(int maxBackground) {
        this.maxBackground = maxBackground;
    }

    /** Returns from how many requests in the background on the kernel stops to read ahead and to write back. */
    public static int congestionThreshold(int maxBackground) {
        return Math.max(1, maxBackground * 3 / 4);
    }

    /** Names the limits of the mount's connection. Without this they are taken to be fixed. */
    public void adjustThrough(Limits ofConnection) {
        limits = ofConnection;
    }

    /** Returns by how much the kernel's limit is now above the agreed one. */
    public int raisedBy() {
        return raisedBy;
    }

    /** Returns why no further page fill can wait; empty if one can. Most other requests are not in the background. */
    String lackForFill() {
        return fills < half() + raisedBy
                ? ""
                : fills + " page faults wait, and the daemon cannot raise max_background in /sys/fs/fuse/connections";
    }

    /** A READ or WRITE begins to wait (1), or has ended to (-1). */
    void count(boolean fill, int by) {
        waiting += by;
        fills += fill ? by : 0;
        int step = Math.max(1, maxBackground / 8);
        int wanted = Math.ceilDiv(Math.max(0, waiting + 1 - half()), step) * step;
        if (wanted != raisedBy && limits.set(maxBackground + wanted, congestionThreshold(maxBackground) + wanted)) {
            raisedBy = wanted;
        }
    }

    private int half() {
        return Math.max(1, maxBackground / 2);
    }
}
