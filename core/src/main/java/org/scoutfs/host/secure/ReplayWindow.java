package org.scoutfs.host.secure;

/** Lets each number pass once, also out of order, unless it is 64 or more behind the greatest. */
final class ReplayWindow {
    private long greatest;

    /** Bit n: {@code greatest - n} has passed. */
    private long passed = 1;

    boolean passes(long number) {
        if (number > greatest) {
            passed = number - greatest < Long.SIZE ? passed << (number - greatest) | 1 : 1;
            greatest = number;
            return true;
        }
        if (number <= greatest - Long.SIZE || (passed >>> (greatest - number) & 1) != 0) {
            return false;
        }
        passed |= 1L << (greatest - number);
        return true;
    }
}
