package org.scoutfs.common.ioctl;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.CFunction;

/** What any Linux file offers besides ioctls, for a file that has no path: attributes, extended attributes, holes. */
public final class FileCalls {
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final int STATX_BYTES = 256;
    private static final int XATTR_BYTES_MAX = 65_535;
    private static final int SEEK_SET = 0;
    private static final int ENTRIES_BYTES = 32 << 10;

    private static final CFunction STATX = CFunction.ofInt("statx");
    private static final CFunction FGETXATTR = CFunction.ofLong("fgetxattr");
    private static final CFunction FSETXATTR = CFunction.ofInt("fsetxattr");
    private static final CFunction FREMOVEXATTR = CFunction.ofInt("fremovexattr");
    private static final CFunction GETDIRENTRIES = CFunction.ofLong("getdirentries64");
    private static final CFunction LSEEK = CFunction.ofLong("lseek");

    /** @param mode type and permissions, {@code S_IF...} and below */
    public record Stat(int mode, long ino, long size, Timespec ctime, Timespec mtime, int uid, int gid) {
        private static final int S_IFMT = 0xf000;
        private static final int S_IFREG = 0x8000;

        public boolean isRegular() {
            return (mode & S_IFMT) == S_IFREG;
        }
    }

    /** @param nextOffset where a listing goes on behind it */
    public record Entry(long ino, long nextOffset) {}

    private FileCalls() {}

    /**
     * {@code struct statx}: uid u32 @20, gid u32 @24, mode u16 @28, ino u64 @32, size u64 @40, ctime s64 @96 and
     * u32 @104, mtime s64 @112 and u32 @120.
     */
    public static Stat stat(IoctlFile file) throws FsException {
        return stat(file, new byte[0]);
    }

    /** Of a name in a directory, without following a symbolic link; of the file itself if the name is empty. */
    public static Stat stat(IoctlFile file, byte[] name) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment s = arena.allocate(STATX_BYTES, 8);
            long nameAt = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(name, name.length + 1))
                    .address();
            SystemCalls.checked(STATX.call(
                    file.fd(), nameAt, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, s.address(), 0, 0));
            return new Stat(
                    Le.u16(s, 28),
                    Le.u64(s, 32),
                    Le.u64(s, 40),
                    new Timespec(Le.u64(s, 96), Le.i32(s, 104)),
                    new Timespec(Le.u64(s, 112), Le.i32(s, 120)),
                    Le.i32(s, 20),
                    Le.i32(s, 24));
        }
    }

    /** An extended attribute as text; null if the file has none of this name. */
    public static @Nullable String getXattr(IoctlFile file, String name) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(XATTR_BYTES_MAX);
            long nameAt = arena.allocateFrom(name).address();
            long bytes = SystemCalls.checked(FGETXATTR.call(file.fd(), nameAt, value.address(), XATTR_BYTES_MAX));
            return new String(value.asSlice(0, bytes).toArray(JAVA_BYTE), StandardCharsets.UTF_8);
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return null;
            }
            throw e;
        }
    }

    /** Sets or replaces an extended attribute. */
    public static void setXattr(IoctlFile file, String name, String value) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            MemorySegment memory = arena.allocate(Math.max(1, bytes.length));
            MemorySegment.copy(bytes, 0, memory, JAVA_BYTE, 0, bytes.length);
            long nameAt = arena.allocateFrom(name).address();
            SystemCalls.checked(FSETXATTR.call(file.fd(), nameAt, memory.address(), bytes.length, 0, 0, 0));
            file.changed();
        }
    }

    /** Removes an extended attribute, if the file has it. */
    public static void removeXattr(IoctlFile file, String name) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            SystemCalls.checked(
                    FREMOVEXATTR.call(file.fd(), arena.allocateFrom(name).address()));
            file.changed();
        } catch (FsException e) {
            if (e.errno() != Errno.ENODATA) {
                throw e;
            }
        }
    }

    /**
     * The next entries of a directory, without "." and ".."; none at its end. {@code struct dirent64}: ino u64 @0, next
     * offset s64 @8, length u16 @16, name @19.
     *
     * @param offset 0 for the first ones
     */
    public static List<Entry> entries(IoctlFile directory, long offset) throws FsException {
        List<Entry> found = new ArrayList<>();
        SystemCalls.checked(LSEEK.call(directory.fd(), offset, SEEK_SET));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(ENTRIES_BYTES, 8);
            long baseAt = arena.allocate(Long.BYTES, 8).address();
            long bytes = 1;
            while (found.isEmpty() && bytes > 0) {
                bytes = SystemCalls.checked(
                        GETDIRENTRIES.call(directory.fd(), buffer.address(), ENTRIES_BYTES, baseAt));
                for (long at = 0; at < bytes; at += Le.u16(buffer, at + 16)) {
                    String name = buffer.getString(at + 19, StandardCharsets.ISO_8859_1);
                    if (!name.equals(".") && !name.equals("..")) {
                        found.add(new Entry(Le.u64(buffer, at), Le.u64(buffer, at + 8)));
                    }
                }
            }
        }
        return found;
    }
}
