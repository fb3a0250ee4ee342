package org.scoutfs.format.wire;

import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Le;

/**
 * One step of the protocol of file locks, 48 bytes, spec/cluster/file-locks.md#messages.
 *
 * <pre>
 * off len field
 *   0   1 kind     {@link Kind}
 *   1   1 flags    bit 0: there is a lock, bit 1: it is of flock(2), bit 2: it is exclusive
 *   2   6 pad
 *   8   8 ino
 *  16   8 number   see {@link Kind}
 *  24   8 owner    of the lock
 *  32   8 start
 *  40   8 end
 * </pre>
 */
public record FileLockNotice(
        Kind kind, long ino, long number, @Nullable RangeLock lock) {
    public static final int SIZE = 48;

    /** In a census: the volume has another mount. */
    public static final long OTHER_MOUNTS = 1;

    /** In a census: the locks of another mount are local. */
    public static final long OTHER_LOCAL = 2;

    private static final int KIND = 0;
    private static final int FLAGS = 1;
    private static final int INO = 8;
    private static final int NUMBER = 16;
    private static final int OWNER = 24;
    private static final int START = 32;
    private static final int END = 40;

    private static final int HAS_LOCK = 1;
    private static final int FLOCK = 2;
    private static final int EXCLUSIVE = 4;

    /** The constants stand in the order of their values on the wire, from 0. */
    public enum Kind {
        // From a mount.

        /** Begins a session. The number is 1 if the locks of the mount's programs are local. */
        HELLO,
        /** The mount has locks on the file from before this session. */
        HOLDS,
        /** All HOLDS were sent. */
        READY,
        /** Asks what is in the way of the lock. The number is a ticket, here and in the next three. */
        TEST,
        /** Asks for the lock, if it is free. */
        TRY,
        /** Asks for the lock, when it is free. */
        WAIT,
        CANCEL,
        /** Locks on the file were given up or weakened. */
        RELEASED,
        /** The mount has no locks or requests on the file, and asks before it takes one. */
        LEAVE,
        /** Answers a probe, whose number it has: with the lock that is in the way, or with none. */
        ANSWER,
        /** Answers a probe as LEAVE. */
        UNUSED,

        // From the leader.

        /** What is in the way of the lock? From now on the mount asks before it takes one on the file. */
        PROBE,
        /** As PROBE, for a request that fails by the answer: files that were closed must not count. */
        FINAL_PROBE,
        /** No other mount uses the file: the mount decides by itself. The number is the ticket, from here on. */
        ALONE,
        /** The mount has the lock; for TEST, nothing is in the way. */
        GRANT,
        /** The lock is in the way. */
        BUSY,
        DEADLOCK,
        /** The leader has no room for the request. */
        FULL,
        /**
         * The number has {@link #OTHER_MOUNTS} and {@link #OTHER_LOCAL}; in place of the inode stands the leader's
         * limit.
         */
        CENSUS;

        private static final Kind[] BY_NUMBER = values();

        public boolean isFromLeader() {
            return compareTo(PROBE) >= 0;
        }

        private boolean needsLock() {
            return switch (this) {
                case TEST, TRY, WAIT, PROBE, FINAL_PROBE, BUSY -> true;
                default -> false;
            };
        }
    }

    /** @throws IllegalArgumentException if the kind needs a lock and there is none */
    public FileLockNotice {
        if (lock == null && kind.needsLock()) {
            throw new IllegalArgumentException(kind + " of inode " + Long.toUnsignedString(ino) + " without a lock");
        }
    }

    public FileLockNotice(Kind kind, long ino, long number) {
        this(kind, ino, number, null);
    }

    /** Of a kind that always has one. */
    public RangeLock requireLock() {
        return Objects.requireNonNull(lock);
    }

    /** @throws IllegalArgumentException if it is impossible */
    static FileLockNotice read(MemorySegment seg, long off) {
        int kind = Le.u8(seg, off + KIND);
        int flags = Le.u8(seg, off + FLAGS);
        if (kind >= Kind.BY_NUMBER.length || (flags & ~(HAS_LOCK | FLOCK | EXCLUSIVE)) != 0) {
            throw new IllegalArgumentException("a notice of file locks with kind " + kind + " and flags " + flags);
        }
        RangeLock lock = (flags & HAS_LOCK) == 0
                ? null
                : new RangeLock(
                        Le.u64(seg, off + OWNER),
                        (flags & FLOCK) != 0,
                        (flags & EXCLUSIVE) != 0,
                        Le.u64(seg, off + START),
                        Le.u64(seg, off + END));
        return new FileLockNotice(Kind.BY_NUMBER[kind], Le.u64(seg, off + INO), Le.u64(seg, off + NUMBER), lock);
    }

    /** Into zeros. */
    @SuppressWarnings("EnumOrdinal") // the order is the format
    void write(MemorySegment seg, long off) {
        Le.put8(seg, off + KIND, kind.ordinal());
        Le.put64(seg, off + INO, ino);
        Le.put64(seg, off + NUMBER, number);
        if (lock != null) {
            Le.put8(seg, off + FLAGS, HAS_LOCK | (lock.flock() ? FLOCK : 0) | (lock.exclusive() ? EXCLUSIVE : 0));
            Le.put64(seg, off + OWNER, lock.owner());
            Le.put64(seg, off + START, lock.start());
            Le.put64(seg, off + END, lock.end());
        }
    }
}
