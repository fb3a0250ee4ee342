package org.scoutfs.archive.storage;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Asks whether somebody has a file locked. To try it with a lock of one's own would keep others from it for that
 * moment. Only write locks count: a read lock needs no more than permission to read.
 */
public final class LockQuestion {
    private static final CFunction OPEN = CFunction.ofInt("open");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");
    private static final CFunction CLOSE = CFunction.ofInt("close");

    private static final int F_OFD_GETLK = 36;
    private static final short F_RDLCK = 0;
    private static final short F_UNLCK = 2;

    private LockQuestion() {}

    /** Nobody has a file locked that is not there. */
    public static boolean isLocked(Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int fd = (int) OPEN.call(NameText.allocate(arena, NameText.of(file)).address(), OpenFlags.O_CLOEXEC);
            if (fd == -Errno.ENOENT.number()) {
                return false;
            }
            check(fd, file);
            try {
                // struct flock: type s16 @0, whence s16 @2, start s64 @8, len s64 @16 (0: all), pid s32 @24
                MemorySegment lock = arena.allocate(32, 8);
                lock.set(JAVA_SHORT, 0, F_RDLCK);
                lock.set(JAVA_LONG, 8, 0L);
                check((int) FCNTL.call(fd, F_OFD_GETLK, lock.address()), file);
                return lock.get(JAVA_SHORT, 0) != F_UNLCK;
            } finally {
                CLOSE.call(fd);
            }
        }
    }

    private static void check(int result, Path file) throws IOException {
        if (result < 0) {
            throw new IOException("cannot ask who has " + NameText.of(file) + " locked: "
                    + Errno.of(-result).text());
        }
    }
}
