package org.scoutfs.sim;

import java.util.Arrays;
import org.scoutfs.format.wire.RangeLock;

/** The locks that one program was given, byte by byte. */
final class LockOwner {
    static final int FILES = 3;

    /** The last of them stands for all that follow. */
    static final int BYTES = 4;

    private static final int FLOCK = BYTES;
    private static final int NONE = 0;
    private static final int SHARED = 1;
    private static final int EXCLUSIVE = 2;

    final LockHost host;

    /** Each host has the same ones. */
    final int number;

    /** The file that it has closed, and whose release the kernel has yet to report; else -1. */
    int closing = -1;

    private final int[][] modes = new int[FILES][BYTES + 1];

    LockOwner(LockHost host, int number) {
        this.host = host;
        this.number = number;
    }

    void take(int file, RangeLock lock) {
        Arrays.fill(modes[file], first(lock), last(lock) + 1, mode(lock));
    }

    void drop(int file, RangeLock range) {
        Arrays.fill(modes[file], first(range), last(range) + 1, NONE);
    }

    boolean excludes(int file, RangeLock lock) {
        for (int at = first(lock); at <= last(lock); at++) {
            if (modes[file][at] + mode(lock) > EXCLUSIVE) {
                return true;
            }
        }
        return false;
    }

    boolean hasSharedFlock(int file) {
        return modes[file][FLOCK] == SHARED;
    }

    boolean hasLocks(int file) {
        return Arrays.stream(modes[file]).anyMatch(mode -> mode != NONE);
    }

    private static int mode(RangeLock lock) {
        return lock.exclusive() ? EXCLUSIVE : SHARED;
    }

    private static int first(RangeLock lock) {
        return lock.flock() ? FLOCK : (int) lock.start();
    }

    private static int last(RangeLock lock) {
        return lock.flock() ? FLOCK : (int) Math.min(lock.end(), BYTES - 1);
    }

    @Override
    public String toString() {
        return "program " + number + " on " + host.node.name;
    }
}
