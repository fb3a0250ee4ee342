package org.scoutfs.device;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;

/**
 * The system calls of a file device. Every method returns what the call returned, or the negated errno; nothing here
 * decides, retries or throws for an outcome.
 *
 * <p>Buffers are passed as segments, not as addresses, so the JVM keeps their arenas open during the call.
 */
final class Libc {
    static final int LOCK_SH = 1;
    static final int LOCK_EX = 2;
    static final int LOCK_NB = 4;

    /** The most segments one preadv or pwritev takes. */
    static final int IOV_MAX = 1024;

    private static final int F_OFD_GETLK = 36;
    private static final int F_OFD_SETLK = 37;
    private static final short F_WRLCK = 1;
    private static final short F_UNLCK = 2;
    private static final int SEEK_END = 2;
    private static final int AT_FDCWD = -100;
    private static final int STATX_BASIC_STATS = 0x7ff;

    private static final CFunction FLOCK = CFunction.ofInt("flock");
    private static final CFunction LSEEK = CFunction.ofLong("lseek");
    private static final CFunction STATX = CFunction.ofInt("statx");
    private static final CFunction FDATASYNC = CFunction.ofInt("fdatasync");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");
    private static final CFunction PREAD = CFunction.ofLong("pread");
    private static final CFunction PWRITE = CFunction.ofLong("pwrite");
    private static final CFunction PREADV = CFunction.ofLong("preadv");
    private static final CFunction PWRITEV = CFunction.ofLong("pwritev");

    private Libc() {}

    /** What {@code statx} says about a path. */
    record Stat(int mode, long inode, DeviceNumber rdev, DeviceNumber dev) {
        boolean isRegular() {
            return (mode & 0xf000) == 0x8000;
        }

        boolean isBlockSpecial() {
            return (mode & 0xf000) == 0x6000;
        }
    }

    static int flock(int fd, int operation) {
        return (int) FLOCK.call(fd, operation);
    }

    /** The size of a regular file or a block device. Moves the file position, which nobody here uses. */
    static long sizeBytes(int fd) {
        return LSEEK.call(fd, 0, SEEK_END);
    }

    /**
     * Offsets in {@code struct statx}, the same on every architecture: mode u16@28, ino u64@32, rdev major u32@128
     * minor@132, dev major@136 minor@140.
     *
     * @throws StatFailed with the errno
     */
    static Stat stat(String path) throws StatFailed {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statx = arena.allocate(256, 8);
            long name = NameText.allocate(arena, path).address();
            int result = (int) STATX.call(AT_FDCWD, name, 0, STATX_BASIC_STATS, statx.address(), 0, 0);
            if (result < 0) {
                throw new StatFailed(-result);
            }
            return new Stat(
                    Short.toUnsignedInt(statx.get(JAVA_SHORT, 28)),
                    statx.get(JAVA_LONG, 32),
                    new DeviceNumber(statx.get(JAVA_INT, 128), statx.get(JAVA_INT, 132)),
                    new DeviceNumber(statx.get(JAVA_INT, 136), statx.get(JAVA_INT, 140)));
        }
    }

    /** The errno of a failed {@link #stat}. */
    static final class StatFailed extends Exception {
        private static final long serialVersionUID = 1L;

        final int errno;

        StatFailed(int errno) {
            super(null, null, false, false);
            this.errno = errno;
        }
    }

    static int fdatasync(int fd) {
        return (int) FDATASYNC.call(fd);
    }

    /**
     * Takes a lock on one byte that belongs to this open file, or asks whether somebody else has it; no data is
     * involved.
     *
     * @param take true to take it, false to ask
     * @return 0 taken, or free; 1 somebody else has it; negative errno
     */
    static int byteLock(int fd, long offset, boolean take) {
        try (Arena arena = Arena.ofConfined()) {
            // struct flock: type s16 @0, whence s16 @2, start s64 @8, len s64 @16, pid s32 @24
            MemorySegment lock = arena.allocate(32, 8);
            lock.set(JAVA_SHORT, 0, F_WRLCK);
            lock.set(JAVA_LONG, 8, offset);
            lock.set(JAVA_LONG, 16, 1L);
            int result = (int) FCNTL.call(fd, take ? F_OFD_SETLK : F_OFD_GETLK, lock.address());
            if (result < 0) {
                return result == -Errno.EAGAIN.number() || result == -Errno.EACCES.number() ? 1 : result;
            }
            return take || lock.get(JAVA_SHORT, 0) == F_UNLCK ? 0 : 1;
        }
    }

    static long pread(int fd, MemorySegment dst, long offset) {
        return PREAD.transfer(fd, dst, dst.byteSize(), offset);
    }

    static long pwrite(int fd, MemorySegment src, long offset) {
        return PWRITE.transfer(fd, src, src.byteSize(), offset);
    }

    /** The first {@code count} entries of {@code iovecs}, each {@code {base, length}} of two longs. */
    static long preadv(int fd, MemorySegment iovecs, int count, long offset) {
        return PREADV.transfer(fd, iovecs, count, offset);
    }

    /** As {@link #preadv}. */
    static long pwritev(int fd, MemorySegment iovecs, int count, long offset) {
        return PWRITEV.transfer(fd, iovecs, count, offset);
    }
}
