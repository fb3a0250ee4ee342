package org.scoutfs.archive.backend;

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
 * Checks whether a file is locked without locking it, because even a brief lock would keep other processes out. Only
 * write locks count, since anyone who may read the file can take a read lock.
 */
public final class LockProbe {
    private static final CFunction OPEN = CFunction.ofInt("open");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");
    private static final CFunction CLOSE = CFunction.ofInt("close");

    private static final int F_OFD_GETLK = 36;
    private static final short F_RDLCK = 0;
    private static final short F_UNLCK = 2;

    private LockProbe() {}

    /** Whether any process has a write lock on the file. Returns false if the file does not exist. */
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
            throw new IOException("cannot check whether " + NameText.of(file) + " is locked: "
                    + Errno.of(-result).text());
        }
    }
}
