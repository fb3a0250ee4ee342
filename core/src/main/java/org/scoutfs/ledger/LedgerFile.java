package org.scoutfs.ledger;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * A {@link Ledger}'s memory as a file without a name, which lives as long as a process has it open. This process keeps
 * it until it ends. Safe for all threads.
 */
public final class LedgerFile implements LedgerMemory {
    /** What {@code /proc/PID/fd} shows of it. */
    public static final String LINK = "/memfd:scoutfs-ledger (deleted)";

    private static final String NAME = "scoutfs-ledger";
    private static final int MFD_CLOEXEC = 1;
    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_SHARED = 1;
    private static final int MADV_REMOVE = 9;
    private static final int F_OFD_SETLK = 37;
    private static final short F_WRLCK = 1;
    private static final short F_UNLCK = 2;

    private static final CFunction MEMFD_CREATE = CFunction.ofInt("memfd_create");
    private static final CFunction FTRUNCATE = CFunction.ofInt("ftruncate");
    private static final CFunction MMAP = CFunction.ofLong("mmap");
    private static final CFunction MADVISE = CFunction.ofInt("madvise");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");

    /**
     * What one process at a time may do. Each is a lock on one byte, which the kernel takes back when the last thread
     * of the process has ended: after its last write to a device.
     */
    public enum Role {
        /** To write to the volume and to talk to the cluster in the mount's name. */
        DAEMON,
        /** To take the mount over. */
        SUCCESSOR,
        /** To ask for a restart. */
        COMMAND
    }

    private final int fd;

    /** Another open of the file, which is given to no other process. */
    private final int locks;

    private LedgerFile(int fd) throws FsException {
        this.fd = fd;
        this.locks = check(
                Descriptors.open(ProcessFiles.descriptor(fd).toString(), OpenFlags.O_RDWR | OpenFlags.O_CLOEXEC),
                "opened");
    }

    public static LedgerFile create() throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            int fd = check(MEMFD_CREATE.call(arena.allocateFrom(NAME).address(), MFD_CLOEXEC), "made");
            long sized = FTRUNCATE.call(fd, Ledger.BYTES);
            if (sized < 0) {
                Descriptors.close(fd);
                check(sized, "given its size (see ulimit -f)");
            }
            return new LedgerFile(fd);
        }
    }

    /** The one behind a descriptor of this process. */
    public static LedgerFile of(int descriptor) throws FsException {
        return new LedgerFile(descriptor);
    }

    private static int check(long result, String step) throws FsException {
        if (result < 0) {
            Errno errno = Errno.of((int) -result);
            throw new FsException(errno, "the ledger of the mount cannot be " + step + ": " + errno.text());
        }
        return (int) result;
    }

    /** For other processes; it holds no role. */
    public int descriptor() {
        return fd;
    }

    /** @return false if another process has the role */
    public boolean take(Role role) {
        return lock(role, F_WRLCK);
    }

    public void giveUp(Role role) {
        lock(role, F_UNLCK);
    }

    @SuppressWarnings("EnumOrdinal") // the order is the format
    private boolean lock(Role role, short type) {
        try (Arena arena = Arena.ofConfined()) {
            // struct flock: type s16 @0, start s64 @8, len s64 @16
            MemorySegment lock = arena.allocate(32, 8);
            lock.set(JAVA_SHORT, 0, type);
            lock.set(JAVA_LONG, 8, role.ordinal());
            lock.set(JAVA_LONG, 16, 1);
            return FCNTL.call(locks, F_OFD_SETLK, lock.address()) == 0;
        }
    }

    @Override
    public MemorySegment map(long offset, long bytes, long address) {
        long found = MMAP.call(address, bytes, PROT_READ_WRITE, MAP_SHARED, fd, offset, 0);
        if (found < 0) {
            throw new OutOfMemoryError("mmap of " + bytes + " bytes of the ledger: errno " + -found);
        }
        return MemorySegment.ofAddress(found).reinterpret(bytes);
    }

    @Override
    public void discard(MemorySegment part) {
        MADVISE.call(part.address(), part.byteSize(), MADV_REMOVE);
    }
}
