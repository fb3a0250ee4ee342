package org.scoutfs.fuse.operation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLockEntry;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Keeps a SQLite database in WAL mode to one host at a time (spec/fuse/file-locks.md#sqlite-in-wal-mode). Each process
 * that uses it tests one byte of the file NAME-shm, and then keeps a shared lock on it. SQLite reports an error of the
 * test at once; after an error of the lock it begins again with the test. Safe for all threads.
 */
final class WalGuard {
    private static final System.Logger LOG = System.getLogger(WalGuard.class.getName());

    /** {@code UNIX_SHM_DMS} of SQLite. */
    private static final long IN_USE_BYTE = 128;

    private final Vfs vfs;
    private final FileLocks locks;
    private final Counter refused;

    /** Files on which a lock is taken and not yet checked: it would hide those of other hosts from a second check. */
    private final Set<Long> joining = ConcurrentHashMap.newKeySet();

    WalGuard(Vfs vfs, FileLocks locks, Counter refused) {
        this.vfs = vfs;
        this.locks = locks;
        this.refused = refused;
    }

    /** As {@link FileLocks#test}. @throws FsException ENOLCK if another host uses the database */
    @Nullable
    FileLockEntry test(long ino, RangeLock lock, Locker locker) throws FsException {
        FileLockEntry found = locks.test(ino, lock, locker);
        if (isInUseByte(lock) && isForeign(found) && isSharedMemory(ino)) {
            throw refusal(ino);
        }
        return found;
    }

    /** As {@link FileLocks#tryLock}. Another host may have begun to use the database since the test. */
    boolean tryLock(long ino, RangeLock lock, Locker locker) throws FsException {
        if (!isInUseByte(lock) || lock.exclusive() || !isSharedMemory(ino)) {
            return locks.tryLock(ino, lock, locker);
        }
        if (!joining.add(ino)) {
            return false;
        }
        try {
            if (!locks.tryLock(ino, lock, locker)) {
                return false;
            }
            if (isForeign(
                    locks.test(ino, new RangeLock(lock.owner(), false, true, IN_USE_BYTE, IN_USE_BYTE), locker))) {
                locks.unlock(ino, lock, locker);
                return false;
            }
            return true;
        } finally {
            joining.remove(ino);
        }
    }

    private static boolean isInUseByte(RangeLock lock) {
        return !lock.flock() && lock.start() == IN_USE_BYTE && lock.end() == IN_USE_BYTE;
    }

    private static boolean isForeign(@Nullable FileLockEntry found) {
        return found != null && found.locker().equals(Locker.FOREIGN);
    }

    private boolean isSharedMemory(long ino) throws FsException {
        return vfs.archiveQueries().referringEntries(SimpleCredentials.root(), ino, 0, 0, 1).stream()
                .anyMatch(entry -> NameText.decode(entry.name()).endsWith("-shm"));
    }

    /**
     * Programs see only the number, so the first refusal is logged, and each 2^n-th. All users may read the log: it
     * gets no name.
     */
    private FsException refusal(long ino) {
        refused.increment();
        if (Long.bitCount(refused.get()) == 1) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a lock on inode {0} was refused: another host uses this SQLite database in WAL mode, which"
                            + " needs shared memory. Use it on one host at a time, or set PRAGMA journal_mode=DELETE",
                    Long.toUnsignedString(ino));
        }
        return new FsException(Errno.ENOLCK);
    }
}
