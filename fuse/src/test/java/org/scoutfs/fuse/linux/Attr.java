package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.S_IFMT;

import java.nio.ByteBuffer;
import java.util.List;

/** A {@code struct fuse_attr} of a reply, with the time for which it may be believed. */
record Attr(SystemCalls.Stat stat, long validNanos) {
    static final int ATTR_OUT_BYTES = 104;

    private static final long SECOND = 1_000_000_000;

    /** Longer timeouts are cut to this, which no simulation outlasts. */
    private static final long MAX_SECONDS = 1_000_000_000;

    /** Of a {@code struct fuse_attr_out}. */
    static Attr ofAttrOut(ByteBuffer out) {
        return at(out, 16, timeout(out.getLong(0), out.getInt(8)));
    }

    static Attr at(ByteBuffer out, int at, long validNanos) {
        return new Attr(
                new SystemCalls.Stat(
                        out.getLong(at),
                        out.getInt(at + 60),
                        out.getInt(at + 64),
                        out.getInt(at + 68),
                        out.getInt(at + 72),
                        out.getLong(at + 8),
                        out.getLong(at + 32) * SECOND + out.getInt(at + 52),
                        out.getLong(at + 40) * SECOND + out.getInt(at + 56)),
                validNanos);
    }

    static long timeout(long seconds, int nanos) {
        return (seconds < 0 ? MAX_SECONDS : Math.min(seconds, MAX_SECONDS)) * SECOND
                + Math.min(Integer.toUnsignedLong(nanos), SECOND - 1);
    }

    int type() {
        return stat.mode() & S_IFMT;
    }

    /** fuse_invalid_attr: the types are FIFO, character device, directory, block device, file, link and socket. */
    boolean isWellFormed() {
        return stat.size() >= 0 && List.of(1, 2, 4, 6, 8, 10, 12).contains(type() >> 12);
    }

    @Override
    public String toString() {
        return "mode 0" + Integer.toOctalString(stat.mode()) + " links " + stat.nlink() + " size " + stat.size()
                + " for " + validNanos / 1_000_000 + " ms";
    }
}
