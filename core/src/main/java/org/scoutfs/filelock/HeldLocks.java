package org.scoutfs.filelock;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.LockedFile.Held;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * Changes the ranges that owners hold, counts them, and notes each in the ledger. New ranges are noted before those
 * that they replace go. A crash in between leaves both, until the next daemon executes the request again.
 *
 * <pre>
 * off len field
 *   0   8 ino
 *   8   8 owner
 *  16   8 start
 *  24   8 end
 *  32   8 handle
 *  40   4 pid
 *  44   4 uid
 *  48   8 flags    bit 0: of flock(2), bit 1: exclusive
 *  56   8 serial
 * </pre>
 */
final class HeldLocks {
    private static final int OWNER = 8;
    private static final int START = 16;
    private static final int END = 24;
    private static final int HANDLE = 32;
    private static final int PID = 40;
    private static final int UID = 44;
    private static final int FLAGS = 48;
    private static final int SERIAL = 56;
    private static final int RECORD_BYTES = 64;
    private static final long FLOCK = 1;
    private static final long EXCLUSIVE = 2;

    /** A user other than root gets this part of the limit. */
    private static final int USER_SHARES = 5;

    private final @Nullable Records notes;
    private final LongSupplier limit;
    private final Map<Integer, Integer> ofUser = new HashMap<>();
    private long count;

    HeldLocks(@Nullable Ledger ledger, LongSupplier limit) {
        this.notes = ledger == null ? null : ledger.records(Ledger.Area.FILE_LOCKS, RECORD_BYTES);
        this.limit = limit;
    }

    /** Enters the locks that the predecessor has noted. */
    void inherit(LongFunction<LockedFile> files) {
        for (MemorySegment note : notes == null ? List.<MemorySegment>of() : notes.takeInherited()) {
            long flags = note.get(JAVA_LONG, FLAGS);
            Held held = new Held(
                    new RangeLock(
                            note.get(JAVA_LONG, OWNER),
                            (flags & FLOCK) != 0,
                            (flags & EXCLUSIVE) != 0,
                            note.get(JAVA_LONG, START),
                            note.get(JAVA_LONG, END)),
                    new Locker(
                            note.get(JAVA_LONG, HANDLE),
                            note.get(JAVA_INT, PID),
                            note.get(JAVA_INT, UID),
                            note.get(JAVA_LONG, SERIAL)));
            held.note = note;
            files.apply(Records.key(note)).held.add(held);
            count(held.locker, 1);
        }
    }

    /** Locks and requests. */
    long count() {
        return count;
    }

    void count(Locker locker, int change) {
        count += change;
        ofUser.merge(locker.uid(), change, (before, more) -> before + more == 0 ? null : before + more);
    }

    /** @throws FsException ENOLCK if this user may have no further lock */
    void checkRoom(int uid) throws FsException {
        long most = limit.getAsLong();
        if (count >= most) {
            throw new FsException(
                    Errno.ENOLCK,
                    "the programs of this mount have " + count + " file locks, all that max_file_locks allows");
        }
        if (uid != 0 && ofUser.getOrDefault(uid, 0) >= most / USER_SHARES) {
            throw new FsException(
                    Errno.ENOLCK,
                    "user " + Integer.toUnsignedString(uid) + " has " + ofUser.get(uid)
                            + " file locks, a fifth of max_file_locks");
        }
    }

    /**
     * Its owner has this lock in place of what it had on these bytes.
     *
     * @return whether an exclusive lock has become a shared one
     */
    boolean take(LockedFile file, RangeLock lock, Locker locker) {
        List<Held> replaced = new ArrayList<>();
        long start = lock.start();
        long end = lock.end();
        boolean weakened = false;
        for (Held old : file.held) {
            RangeLock had = old.lock;
            if (had.owner() != lock.owner() || had.flock() != lock.flock()) {
                continue;
            }
            boolean touches = had.start() - 1 <= lock.end() && lock.start() - 1 <= had.end();
            if (had.exclusive() == lock.exclusive() && touches) {
                start = Math.min(start, had.start());
                end = Math.max(end, had.end());
                replaced.add(old);
            } else if (had.overlaps(lock)) {
                weakened |= had.exclusive();
                replaced.add(old);
            }
        }
        RangeLock joined = lock.withRange(start, end);
        add(file, joined, locker);
        replaced.forEach(old -> cut(file, old, joined));
        return weakened;
    }

    /** Its owner has no lock of this kind on these bytes any more. @return whether it had one */
    boolean release(LockedFile file, RangeLock range) {
        return release(file, held -> held.lock.owner() == range.owner() && held.lock.overlaps(range), range);
    }

    /** @return whether there was such a lock */
    boolean release(LockedFile file, Predicate<Held> which) {
        return release(file, which, null);
    }

    private boolean release(LockedFile file, Predicate<Held> which, @Nullable RangeLock range) {
        List<Held> found = new ArrayList<>();
        for (Held held : file.held) {
            if (which.test(held)) {
                found.add(held);
            }
        }
        found.forEach(held -> cut(file, held, range == null ? held.lock : range));
        return !found.isEmpty();
    }

    /** Leaves what lies outside of the range. */
    private void cut(LockedFile file, Held held, RangeLock range) {
        RangeLock lock = held.lock;
        if (lock.start() < range.start()) {
            add(file, lock.withRange(lock.start(), range.start() - 1), held.locker);
        }
        if (range.end() < lock.end()) {
            add(file, lock.withRange(range.end() + 1, lock.end()), held.locker);
        }
        file.held.remove(held);
        count(held.locker, -1);
        if (notes != null && held.note != null) {
            notes.free(held.note);
        }
    }

    private void add(LockedFile file, RangeLock lock, Locker locker) {
        Held held = new Held(lock, locker);
        if (notes != null) {
            MemorySegment note = notes.take();
            note.set(JAVA_LONG, OWNER, lock.owner());
            note.set(JAVA_LONG, START, lock.start());
            note.set(JAVA_LONG, END, lock.end());
            note.set(JAVA_LONG, HANDLE, locker.handle());
            note.set(JAVA_INT, PID, locker.pid());
            note.set(JAVA_INT, UID, locker.uid());
            note.set(JAVA_LONG, FLAGS, (lock.flock() ? FLOCK : 0) | (lock.exclusive() ? EXCLUSIVE : 0));
            note.set(JAVA_LONG, SERIAL, locker.serial());
            Records.publish(note, file.ino);
            held.note = note;
        }
        file.held.add(held);
        count(locker, 1);
    }
}
