package org.scoutfs.app.bulk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.Platform;
import org.scoutfs.libc.ProcessFiles;

/**
 * System calls on names in open directories, with this process's own rights. Names are bytes, and a symbolic link
 * stands for itself. Attributes are changed by descriptor only: another user may swap what a name leads to. For one
 * thread, since the memory for arguments is shared; failures carry no text.
 */
final class Calls implements AutoCloseable {
    static final int HERE = -100;
    private static final int ALWAYS = OpenFlags.O_NOFOLLOW | OpenFlags.O_NONBLOCK | OpenFlags.O_CLOEXEC;

    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_SYMLINK_FOLLOW = 0x400;
    private static final int RENAME_NOREPLACE = 1;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final int STATX_BYTES = 256;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int NAMES_BYTES = 64 << 10;
    private static final int GETDENTS64 = System.getProperty("os.arch").equals("amd64") ? 217 : 61;
    private static final int PATH_BYTES = 16 << 10;

    private static final CFunction OPENAT = CFunction.ofInt("openat");
    private static final CFunction CLOSE = CFunction.ofInt("close");
    private static final CFunction STATX = CFunction.ofInt("statx");
    private static final CFunction READLINKAT = CFunction.ofLong("readlinkat");
    private static final CFunction PREAD = CFunction.ofLong("pread");
    private static final CFunction PWRITE = CFunction.ofLong("pwrite");
    private static final CFunction LSEEK = CFunction.ofLong("lseek");
    private static final CFunction FTRUNCATE = CFunction.ofInt("ftruncate");
    private static final CFunction MKDIRAT = CFunction.ofInt("mkdirat");
    private static final CFunction SYMLINKAT = CFunction.ofInt("symlinkat");
    private static final CFunction SYSCALL = CFunction.ofLong("syscall");
    private static final CFunction LINKAT = CFunction.ofInt("linkat");
    private static final CFunction UNLINKAT = CFunction.ofInt("unlinkat");
    private static final CFunction FCHOWNAT = CFunction.ofInt("fchownat");
    private static final CFunction FCHMODAT = CFunction.ofInt("fchmodat");
    private static final CFunction UTIMENSAT = CFunction.ofInt("utimensat");
    private static final CFunction LISTXATTR = CFunction.ofLong("listxattr");
    private static final CFunction FLISTXATTR = CFunction.ofLong("flistxattr");
    private static final CFunction GETXATTR = CFunction.ofLong("getxattr");
    private static final CFunction SETXATTR = CFunction.ofInt("setxattr");
    private static final CFunction REMOVEXATTR = CFunction.ofInt("removexattr");
    private static final CFunction RENAMEAT = CFunction.ofInt("renameat");
    private static final CFunction RENAMEAT2 = CFunction.ofInt("renameat2");
    private static final CFunction FSYNC = CFunction.ofInt("fsync");

    /** Attributes, and what only this machine needs to know. */
    record Found(FileStat stat, long device) {
        boolean isSame(Found other) {
            return device == other.device && stat.ino() == other.stat.ino();
        }
    }

    /** @param type as in {@link FileStat#type}; 0 if the file system does not tell it with names */
    record Name(byte[] name, int type) {}

    private final Arena arena = Arena.ofShared();
    private final MemorySegment name = arena.allocate(PATH_BYTES);
    private final MemorySegment other = arena.allocate(PATH_BYTES);
    private final MemorySegment statx = arena.allocate(STATX_BYTES, 8);
    private final MemorySegment names = arena.allocate(NAMES_BYTES, 8);
    private final MemorySegment value = arena.allocate(NAMES_BYTES, 8);

    /** Devices of file systems that know nothing of offline blocks. */
    private final Set<Long> strangers = new HashSet<>();

    /** A directory that stays open until its file system is synced. */
    private record Entered(int fd, String path) {}

    /** The first directory that was opened in each file system, by device; null if the caller changes nothing. */
    private final @Nullable Map<Long, Entered> toSync;

    /** For a caller who changes nothing. */
    Calls() {
        this(null);
    }

    private Calls(@Nullable Map<Long, Entered> toSync) {
        this.toSync = toSync;
    }

    /** For a caller who makes changes. {@link #close} syncs each file system in which it has opened a directory. */
    static Calls forChanges() {
        return new Calls(new HashMap<>());
    }

    private static long checked(long result) throws FsException {
        if (result < 0) {
            throw new FsException(Errno.of((int) -result));
        }
        return result;
    }

    private static long text(MemorySegment to, byte[] bytes) throws FsException {
        if (bytes.length >= to.byteSize()) {
            throw new FsException(Errno.ENAMETOOLONG);
        }
        MemorySegment.copy(bytes, 0, to, JAVA_BYTE, 0, bytes.length);
        to.set(JAVA_BYTE, bytes.length, (byte) 0);
        return to.address();
    }

    /** Devices and fifos are not waited for. The caller closes it. */
    int open(int dir, byte[] path, int flags, int mode) throws FsException {
        return (int) checked(OPENAT.call(dir, text(name, path), flags | ALWAYS, mode));
    }

    int openDirectory(int dir, byte[] path) throws FsException {
        int fd = open(dir, path, OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY, 0);
        try {
            syncAtEnd(fd, NameText.decode(path));
            return fd;
        } catch (FsException e) {
            close(fd);
            throw e;
        }
    }

    /** Has {@link #close} sync the file system of a directory, which may be one that is only pinned. */
    void syncAtEnd(int dir, String path) throws FsException {
        if (toSync != null) {
            long device = stat(dir).device();
            if (!toSync.containsKey(device)) {
                toSync.put(device, new Entered(reopen(dir), path));
            }
        }
    }

    /** A descriptor of anything, also of a symbolic link, for its attributes. The caller closes it. */
    int pin(int dir, byte[] path) throws FsException {
        return open(dir, path, OpenFlags.O_PATH, 0);
    }

    /** As the other, of an open file. */
    int pin(int fd) throws FsException {
        return (int) checked(OPENAT.call(HERE, pathOf(fd), OpenFlags.O_PATH | OpenFlags.O_CLOEXEC, 0));
    }

    /** Opens a pinned regular file or a directory for reading. The caller closes it. */
    int reopen(int fd) throws FsException {
        return (int) checked(OPENAT.call(HERE, pathOf(fd), OpenFlags.O_RDONLY | OpenFlags.O_CLOEXEC, 0));
    }

    /** As {@link #pin(int, byte[])}, of a path with slashes. No symbolic link on the way is followed. */
    int pinBelow(int top, byte[] path) throws FsException {
        int fd = pin(top, new byte[] {'.'});
        for (String step : NameText.decode(path).split("/", -1)) {
            int dir = fd;
            try {
                fd = pin(dir, NameText.encode(step));
            } finally {
                close(dir);
            }
        }
        return fd;
    }

    /** For calls that take no descriptor with O_PATH. It leads to the inode itself, also if that is a symbolic link. */
    private long pathOf(int fd) throws FsException {
        return text(other, NameText.encode(ProcessFiles.descriptor(fd).toString()));
    }

    /** Some file systems report only now that a write has failed. */
    static void closeWritten(int fd) throws FsException {
        checked(CLOSE.call(fd));
    }

    static void sync(int fd) throws FsException {
        checked(FSYNC.call(fd));
    }

    /** @param fd negative if there is nothing to close */
    static void close(int fd) {
        if (fd >= 0) {
            CLOSE.call(fd);
        }
    }

    Found stat(int dir, byte[] path) throws FsException {
        return stat(dir, text(name, path), AT_SYMLINK_NOFOLLOW);
    }

    Found stat(int fd) throws FsException {
        return stat(fd, text(name, new byte[0]), AT_EMPTY_PATH);
    }

    /** The same with offline blocks, for which an ioctl asks. Other file systems are asked once. */
    Found statOffline(int fd) throws FsException {
        Found found = stat(fd);
        if (!found.stat.isRegular() || found.stat.size() == 0 || strangers.contains(found.device)) {
            return found;
        }
        try {
            long offline = IoctlFile.statMoreOf(fd).offlineBlocks();
            return new Found(found.stat.withOfflineBlocks(offline), found.device);
        } catch (FsException e) {
            if (IoctlFile.UNKNOWN.contains(e.errno())) {
                strangers.add(found.device);
            }
            return found;
        }
    }

    /**
     * {@code struct statx}: nlink u32 @16, uid @20, gid @24, mode u16 @28, ino u64 @32, size @40, blocks of 512
     * bytes @48, atime s64 @64 and u32 @72, mtime @112 and @120, device numbers u32 @128, @132, @136, @140.
     */
    private Found stat(int fd, long path, int flags) throws FsException {
        checked(STATX.call(fd, path, flags, STATX_BASIC_STATS, statx.address(), 0, 0));
        FileStat stat = new FileStat(
                Le.u16(statx, 28),
                Le.i32(statx, 20),
                Le.i32(statx, 24),
                Le.i32(statx, 128) << 20 | Le.i32(statx, 132),
                new Timespec(Le.u64(statx, 64), Le.i32(statx, 72)),
                new Timespec(Le.u64(statx, 112), Le.i32(statx, 120)),
                Le.i32(statx, 16),
                Le.u64(statx, 40),
                Le.u64(statx, 32),
                Le.u64(statx, 48) + 7 >> 3,
                0,
                0);
        return new Found(stat, Le.u32(statx, 136) << 32 | Le.u32(statx, 140));
    }

    /**
     * The next names in an open directory; none at its end. {@code struct linux_dirent64}: reclen u16 @16, type u8 @18,
     * name @19.
     */
    List<Name> names(int fd) throws FsException {
        long end = checked(SYSCALL.call(GETDENTS64, fd, names.address(), NAMES_BYTES / 2));
        List<Name> found = new ArrayList<>();
        for (long at = 0; at < end; at += Le.u16(names, at + 16)) {
            found.add(new Name(text(names, at + 19), Le.u8(names, at + 18) << 12));
        }
        return found;
    }

    private static byte[] text(MemorySegment from, long at) {
        int length = 0;
        while (from.get(JAVA_BYTE, at + length) != 0) {
            length++;
        }
        return Le.bytes(from, at, length);
    }

    byte[] readlink(int dir, byte[] path) throws FsException {
        long n = checked(READLINKAT.call(dir, text(name, path), value.address(), value.byteSize()));
        return value.asSlice(0, n).toArray(JAVA_BYTE);
    }

    /** Into native memory, until it is full or the file ends. */
    static long read(int fd, long offset, MemorySegment to) throws FsException {
        long done = 0;
        long n = 1;
        while (done < to.byteSize() && n > 0) {
            n = checked(PREAD.call(fd, to.address() + done, to.byteSize() - done, offset + done));
            done += n;
        }
        return done;
    }

    static void write(int fd, long offset, MemorySegment from) throws FsException {
        for (long done = 0; done < from.byteSize(); ) {
            done += checked(PWRITE.call(fd, from.address() + done, from.byteSize() - done, offset + done));
        }
    }

    /** A number that no file reaches if there is none. */
    static long nextData(int fd, long offset) throws FsException {
        long found = LSEEK.call(fd, offset, SEEK_DATA);
        return found == -Errno.ENXIO.number() ? Long.MAX_VALUE : checked(found);
    }

    static long nextHole(int fd, long offset) throws FsException {
        return checked(LSEEK.call(fd, offset, SEEK_HOLE));
    }

    static void truncate(int fd, long size) throws FsException {
        checked(FTRUNCATE.call(fd, size));
    }

    /** Returns false if the name is taken. */
    boolean mkdirIfFree(int dir, byte[] path, int mode) throws FsException {
        long result = MKDIRAT.call(dir, text(name, path), mode);
        return result != -Errno.EEXIST.number() && checked(result) == 0;
    }

    void symlink(byte[] target, int dir, byte[] path) throws FsException {
        checked(SYMLINKAT.call(text(other, target), dir, text(name, path)));
    }

    /** @param rdev as {@link FileStat#rdev} */
    void mknod(int dir, byte[] path, int mode, int rdev) throws FsException {
        long major = Integer.toUnsignedLong(rdev) >>> 20;
        long minor = rdev & 0xfffff;
        long device = minor & 0xff | major << 8 | (minor & ~0xffL) << 12;
        checked(SYSCALL.call(Platform.SYS_MKNODAT, dir, text(name, path), mode, device, 0, 0));
    }

    /** Another name for an open file. */
    void link(int fd, int dir, byte[] path) throws FsException {
        checked(LINKAT.call(HERE, pathOf(fd), dir, text(name, path), AT_SYMLINK_FOLLOW, 0, 0));
    }

    void rename(int dir, byte[] from, byte[] to) throws FsException {
        checked(RENAMEAT.call(dir, text(other, from), dir, text(name, to)));
    }

    /** EEXIST if the new name is taken. A directory needs a file system with RENAME_NOREPLACE. */
    void renameNoReplace(int dir, byte[] from, int toDir, byte[] to) throws FsException {
        long result = RENAMEAT2.call(dir, text(other, from), toDir, text(name, to), RENAME_NOREPLACE, 0, 0);
        if (result == -Errno.EINVAL.number()) {
            // the file system lacks the flag, as NFS does
            checked(LINKAT.call(dir, other.address(), toDir, name.address(), 0, 0, 0));
            unlink(dir, from);
        } else {
            checked(result);
        }
    }

    void unlink(int dir, byte[] path) throws FsException {
        checked(UNLINKAT.call(dir, text(name, path), 0));
    }

    /** @param uid -1 leaves it, as {@code gid} */
    void chown(int fd, int uid, int gid) throws FsException {
        checked(FCHOWNAT.call(fd, text(name, new byte[0]), uid, gid, AT_EMPTY_PATH, 0, 0));
    }

    /** Not of a symbolic link. */
    void chmod(int fd, int mode) throws FsException {
        checked(FCHMODAT.call(HERE, pathOf(fd), mode, 0));
    }

    void setTimes(int fd, Timespec atime, Timespec mtime) throws FsException {
        Le.put64(value, 0, atime.seconds());
        Le.put64(value, 8, atime.nanos());
        Le.put64(value, 16, mtime.seconds());
        Le.put64(value, 24, mtime.nanos());
        checked(UTIMENSAT.call(HERE, pathOf(fd), value.address(), 0));
    }

    void setXattr(int fd, Xattr xattr) throws FsException {
        MemorySegment.copy(xattr.value(), 0, value, JAVA_BYTE, 0, xattr.value().length);
        checked(SETXATTR.call(pathOf(fd), text(name, xattr.name()), value.address(), xattr.value().length, 0, 0, 0));
    }

    boolean hasXattr(int fd, byte[] attribute) throws FsException {
        return GETXATTR.call(pathOf(fd), text(name, attribute), 0, 0) > 0;
    }

    /** Returns null if the attribute is missing or cannot be read. */
    byte @Nullable [] xattr(int fd, byte[] attribute) throws FsException {
        long n = GETXATTR.call(pathOf(fd), text(name, attribute), value.address(), value.byteSize());
        return n < 0 ? null : value.asSlice(0, n).toArray(JAVA_BYTE);
    }

    boolean supportsXattr(int fd, byte[] attribute) throws FsException {
        return GETXATTR.call(pathOf(fd), text(name, attribute), 0, 0) != -Errno.EOPNOTSUPP.number();
    }

    void removeXattr(int fd, byte[] attribute) throws FsException {
        checked(REMOVEXATTR.call(pathOf(fd), text(name, attribute)));
    }

    /** Extended attributes that are kept, of an open file, also one with O_PATH; none where there cannot be any. */
    List<Xattr> xattrs(int fd) throws FsException {
        if (FLISTXATTR.call(fd, names.address(), names.byteSize()) == 0) {
            // most files, at less cost than by a path
            return List.of();
        }
        long file = pathOf(fd);
        long listed = LISTXATTR.call(file, names.address(), names.byteSize());
        if (listed == -Errno.EOPNOTSUPP.number()) {
            return List.of();
        }
        checked(listed);
        List<Xattr> found = new ArrayList<>();
        for (long at = 0; at < listed; ) {
            byte[] attribute = text(names, at);
            if (KeptXattrs.isKept(attribute)) {
                long n = GETXATTR.call(file, names.address() + at, value.address(), value.byteSize());
                if (n != -Errno.ENODATA.number()) {
                    found.add(new Xattr(attribute, value.asSlice(0, checked(n)).toArray(JAVA_BYTE)));
                }
            }
            at += attribute.length + 1;
        }
        return found;
    }

    /** @throws FsException if the changes cannot be made durable */
    @Override
    public void close() throws FsException {
        arena.close();
        if (toSync == null) {
            return;
        }
        try {
            for (Entered directory : toSync.values()) {
                IoctlFile.syncFileSystemOf(directory.fd, directory.path);
            }
        } finally {
            toSync.values().forEach(directory -> close(directory.fd));
        }
    }
}
