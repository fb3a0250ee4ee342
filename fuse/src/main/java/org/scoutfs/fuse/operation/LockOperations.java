package org.scoutfs.fuse.operation;

import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLockEntry;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.LockIn;
import org.scoutfs.fuse.protocol.Wire.LockOut;
import org.scoutfs.fuse.transport.Exchange;

/**
 * The locks of flock(2) and fcntl(2), where the kernel leaves them to the daemon (spec/fuse/file-locks.md). FLUSH and
 * RELEASE end them, too.
 */
final class LockOperations {
    private final FileLocks locks;
    private final WalGuard guard;

    LockOperations(Session session, FileLocks locks, Counters counters) {
        this.guard = new WalGuard(session.vfs, locks, counters.get("file_lock_wal_refused"));
        this.locks = locks;
    }

    int get(Exchange x) throws FsException {
        Request r = x.request();
        // F_OFD_GETLK with F_UNLCK asks for the caller's own locks, but FUSE cannot say that it is that call.
        if (r.int32(LockIn.TYPE) == LockIn.UNLOCK) {
            throw new FsException(Errno.EINVAL);
        }
        FileLockEntry found = guard.test(x.ino(), lock(r), locker(r));
        ReplyBuffer reply = x.reply();
        reply.put64(LockOut.START, found == null ? 0 : found.lock().start());
        reply.put64(LockOut.END, found == null ? 0 : found.lock().end());
        reply.put32(
                LockOut.TYPE,
                found == null ? LockIn.UNLOCK : found.lock().exclusive() ? LockIn.EXCLUSIVE : LockIn.SHARED);
        reply.put32(LockOut.PID, found == null ? 0 : found.locker().pid());
        return LockOut.SIZE;
    }

    int set(Exchange x) throws FsException {
        Request r = x.request();
        if (r.int32(LockIn.TYPE) == LockIn.UNLOCK) {
            locks.unlock(x.ino(), lock(r), locker(r));
            return 0;
        }
        if (r.opcode() == Opcode.SETLKW) {
            locks.lock(x.ino(), lock(r), locker(r));
            if (x.hasWaited() && x.caller().locksClosedDescriptor()) {
                // The FLUSH of that close came too early. The kernel makes the call fail, but sends no other.
                locks.closed(x.ino(), r.int64(LockIn.OWNER), r.int64(LockIn.FH));
            }
        } else if (!guard.tryLock(x.ino(), lock(r), locker(r))) {
            return -Errno.EAGAIN.number();
        }
        return 0;
    }

    private static RangeLock lock(Request r) throws FsException {
        int type = r.int32(LockIn.TYPE);
        boolean flock = (r.int32(LockIn.FLAGS) & LockIn.FLOCK) != 0;
        // The kernel's number for an open file can be another's before the RELEASE has come; the handle cannot.
        long owner = r.int64(flock ? LockIn.FH : LockIn.OWNER);
        long start = r.int64(LockIn.START);
        long end = r.int64(LockIn.END);
        if (type < LockIn.SHARED || type > LockIn.UNLOCK || owner == RangeLock.FOREIGN || start < 0 || end < start) {
            throw new FsException(Errno.EINVAL);
        }
        return new RangeLock(owner, flock, type == LockIn.EXCLUSIVE, start, end);
    }

    private static Locker locker(Request r) throws FsException {
        return new Locker(r.int64(LockIn.FH), r.int32(LockIn.PID), r.uid(), r.unique());
    }
}
