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
 *   0   1 type     {@link Type}
 *   1   1 flags    bit 0: there is a lock, bit 1: it is of flock(2), bit 2: it is exclusive
 *   2   6 pad
 *   8   8 ino
 *  16   8 number   see {@link Type}
 *  24   8 owner    of the lock
 *  32   8 start
 *  40   8 end
 * </pre>
 */
public record FileLockNotice(
        Type type, long ino, long number, @Nullable RangeLock lock) {
    public static final int SIZE = 48;

    private static final int TYPE = 0;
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
    public enum Type {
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
        /** The number of mounts, and in place of the inode how many of them have local locks. */
        CENSUS;

        private static final Type[] BY_NUMBER = values();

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

    /** @throws IllegalArgumentException if the type needs a lock and there is none */
    public FileLockNotice {
        if (lock == null && type.needsLock()) {
            throw new IllegalArgumentException(type + " of inode " + Long.toUnsignedString(ino) + " without a lock");
        }
    }

    public FileLockNotice(Type type, long ino, long number) {
        this(type, ino, number, null);
    }

    /** Of a type that always has one. */
    public RangeLock requireLock() {
        return Objects.requireNonNull(lock);
    }

    /** @throws IllegalArgumentException if it is impossible */
    static FileLockNotice read(MemorySegment seg, long off) {
        int type = Le.u8(seg, off + TYPE);
        int flags = Le.u8(seg, off + FLAGS);
        if (type >= Type.BY_NUMBER.length || (flags & ~(HAS_LOCK | FLOCK | EXCLUSIVE)) != 0) {
            throw new IllegalArgumentException("a notice of file locks with type " + type + " and flags " + flags);
        }
        RangeLock lock = (flags & HAS_LOCK) == 0
                ? null
                : new RangeLock(
                        Le.u64(seg, off + OWNER),
                        (flags & FLOCK) != 0,
                        (flags & EXCLUSIVE) != 0,
                        Le.u64(seg, off + START),
                        Le.u64(seg, off + END));
        return new FileLockNotice(Type.BY_NUMBER[type], Le.u64(seg, off + INO), Le.u64(seg, off + NUMBER), lock);
    }

    /** Into zeros. */
    @SuppressWarnings("EnumOrdinal") // the order is the format
    void write(MemorySegment seg, long off) {
        Le.put8(seg, off + TYPE, type.ordinal());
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
