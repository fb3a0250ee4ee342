package org.scoutfs.fs;

import java.util.Arrays;

/**
 * The values of one group of {@link InodeLongs}, by the index of the inode in its group.
 *
 * <p>A group begins as a sorted table. Files that were made or listed together have the same few values, so a crowded
 * group gets one byte for each inode, a code for one of its common values. The table then keeps only the values for
 * which no code was free. An inode has a code or is in the table, never both.
 */
final class GroupLongs {
    private static final int INODES = 1024;
    private static final int CODES = 8;

    /** A table for more would be larger than the codes. */
    private static final int CROWDED = 48;

    private static final byte[] NO_CODES = {};
    private static final long[] NO_VALUES = {};
    private static final char[] NO_USES = {};

    /** For each inode 0, or its place in {@link #common} plus one. Empty until the group is crowded. */
    private byte[] codes = NO_CODES;

    private long[] common = NO_VALUES;

    /** How many inodes have each common value; the code of one that none has is free. */
    private char[] uses = NO_USES;

    private int coded;

    /** The indexes of the table, of which the first {@link #used} count. */
    private char[] keys = new char[4];

    private long[] values = new long[4];
    private int used;

    int size() {
        return coded + used;
    }

    /** 0 if there is none. */
    long get(int index) {
        if (coded > 0 && codes[index] != 0) {
            return common[codes[index] - 1];
        }
        int at = Arrays.binarySearch(keys, 0, used, (char) index);
        return at < 0 ? 0 : values[at];
    }

    /** 0 takes it away. */
    void put(int index, long value) {
        if (used == CROWDED && codes.length == 0) {
            beginCodes();
        }
        if (coded > 0 && codes[index] != 0) {
            uses[codes[index] - 1]--;
            codes[index] = 0;
            coded--;
        }
        if (value == 0 || putCode(index, value)) {
            removeFromTable((char) index);
        } else {
            putIntoTable((char) index, value);
        }
    }

    /** The numbers of those that have values, in no order. */
    long[] inodes(long firstIno) {
        long[] inos = new long[size()];
        int n = 0;
        for (int index = 0; index < codes.length; index++) {
            if (codes[index] != 0) {
                inos[n++] = firstIno + index;
            }
        }
        for (int i = 0; i < used; i++) {
            inos[n++] = firstIno + keys[i];
        }
        return inos;
    }

    private void beginCodes() {
        codes = new byte[INODES];
        common = new long[CODES];
        uses = new char[CODES];
        for (int i = used - 1; i >= 0; i--) {
            if (putCode(keys[i], values[i])) {
                move(i + 1, i);
            }
        }
        keys = Arrays.copyOf(keys, Math.max(4, used));
        values = Arrays.copyOf(values, keys.length);
    }

    /** @return false: the value has no code, and none is free */
    private boolean putCode(int index, long value) {
        int code = -1;
        for (int i = 0; i < common.length; i++) {
            if (common[i] == value) {
                code = i;
                break;
            }
            if (uses[i] == 0 && code < 0) {
                code = i;
            }
        }
        if (code < 0) {
            return false;
        }
        common[code] = value;
        uses[code]++;
        codes[index] = (byte) (code + 1);
        coded++;
        return true;
    }

    private void putIntoTable(char key, long value) {
        int at = Arrays.binarySearch(keys, 0, used, key);
        if (at < 0) {
            at = ~at;
            if (used == keys.length) {
                keys = Arrays.copyOf(keys, 2 * used);
                values = Arrays.copyOf(values, 2 * used);
            }
            move(at, at + 1);
        }
        keys[at] = key;
        values[at] = value;
    }

    private void removeFromTable(char key) {
        int at = Arrays.binarySearch(keys, 0, used, key);
        if (at >= 0) {
            move(at + 1, at);
        }
    }

    /** Moves the end of the table. */
    private void move(int from, int to) {
        System.arraycopy(keys, from, keys, to, used - from);
        System.arraycopy(values, from, values, to, used - from);
        used += to - from;
    }
}
