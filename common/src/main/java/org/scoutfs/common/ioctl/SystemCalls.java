package org.scoutfs.common.ioctl;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/** The system calls of an open file: each returns what the call returned, or throws its errno without a text. */
final class SystemCalls {
    private static final int PATH_MAX = 4096;
    private static final int SEEK_END = 2;
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_FOLLOW = 0x400;

    private static final CFunction OPENAT = CFunction.ofInt("openat");
    private static final CFunction CLOSE = CFunction.ofInt("close");
    private static final CFunction IOCTL = CFunction.ofInt("ioctl");
    private static final CFunction OPEN_BY_HANDLE_AT = CFunction.ofInt("open_by_handle_at");
    private static final CFunction LINKAT = CFunction.ofInt("linkat");
    private static final CFunction PREAD = CFunction.ofLong("pread");
    private static final CFunction PWRITE = CFunction.ofLong("pwrite");
    private static final CFunction LSEEK = CFunction.ofLong("lseek");
    private static final CFunction FSYNC = CFunction.ofInt("fsync");
    private static final CFunction SYNCFS = CFunction.ofInt("syncfs");

    private SystemCalls() {}

    /** A path that is too long for the kernel is opened in pieces, each below the one before. */
    static int open(String path, int flags, int mode) throws FsException {
        byte[] bytes = NameText.encode(path);
        int dir = AT_FDCWD;
        int from = 0;
        try {
            while (bytes.length - from >= PATH_MAX) {
                int end = from + PATH_MAX - 1;
                while (end > from && (bytes[end - 1] != '/' || bytes[end] == '/')) {
                    end--;
                }
                if (end == from) {
                    throw new FsException(Errno.ENAMETOOLONG);
                }
                int above = dir;
                dir = openAt(above, Arrays.copyOfRange(bytes, from, end), OpenFlags.O_PATH | OpenFlags.O_CLOEXEC, 0);
                close(above);
                from = end;
            }
            return openAt(dir, Arrays.copyOfRange(bytes, from, bytes.length), flags, mode);
        } finally {
            close(dir);
        }
    }

    private static int openAt(int dir, byte[] path, int flags, int mode) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocateFrom(ValueLayout.JAVA_BYTE, Arrays.copyOf(path, path.length + 1));
            return (int) checked(OPENAT.call(dir, text.address(), flags, mode));
        }
    }

    static void close(int fd) {
        if (fd != AT_FDCWD) {
            CLOSE.call(fd);
        }
    }

    static int ioctl(int fd, long command, MemorySegment argument) throws FsException {
        return (int) checked(IOCTL.call(fd, command, argument.address()));
    }

    /** @param handle {@code struct file_handle} */
    static int openByHandle(int mountFd, MemorySegment handle, int flags) throws FsException {
        return (int) checked(OPEN_BY_HANDLE_AT.call(mountFd, handle.address(), flags));
    }

    /** Gives an open file the name {@code path}. */
    static void link(int fd, String path) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            long from = NameText.allocate(arena, ProcessFiles.descriptor(fd).toString())
                    .address();
            checked(LINKAT.call(
                    AT_FDCWD, from, AT_FDCWD, NameText.allocate(arena, path).address(), AT_SYMLINK_FOLLOW, 0, 0));
        }
    }

    static long pread(int fd, MemorySegment dst, long offset) throws FsException {
        return checked(PREAD.transfer(fd, dst, dst.byteSize(), offset));
    }

    static long pwrite(int fd, MemorySegment src, long offset) throws FsException {
        return checked(PWRITE.transfer(fd, src, src.byteSize(), offset));
    }

    static long seekEnd(int fd) throws FsException {
        return checked(LSEEK.call(fd, 0, SEEK_END));
    }

    static void fsync(int fd) throws FsException {
        checked(FSYNC.call(fd));
    }

    static void syncfs(int fd) throws FsException {
        checked(SYNCFS.call(fd));
    }

    /** The result of a call, or its errno thrown. */
    static long checked(long result) throws FsException {
        if (result < 0) {
            throw new FsException(Errno.of((int) -result));
        }
        return result;
    }
}
