package org.scoutfs.fuse.restart;

import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.operation.RequestWatch;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire.ReleaseIn;
import org.scoutfs.fuse.protocol.Wire.WriteIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.vfs.Vfs;

/**
 * Requests that a daemon had in flight when it crashed. Each may have been executed and committed without a reply. Most
 * can be executed twice; the others fail with EIO rather than with a wrong answer.
 */
final class RepeatedRequests {
    private static final int EIO = -Errno.EIO.number();

    private final Vfs vfs;

    RepeatedRequests(Vfs vfs) {
        this.vfs = vfs;
    }

    /** As {@link RequestWatch#before}. */
    int before(Exchange x) throws FsException {
        return switch (x.request().opcode()) {
            // Its number may be another open file's by now. If it is not, the handle goes with its inode.
            case Opcode.RELEASE -> releaseLocks(x);
            case Opcode.RELEASEDIR -> 0;
            // What it has written into its caller's memory, or over its own request, is not known.
            case Opcode.IOCTL -> EIO;
            case Opcode.WRITE -> isDoubtfulAppend(x) ? EIO : RequestWatch.EXECUTE;
            default -> RequestWatch.EXECUTE;
        };
    }

    private int releaseLocks(Exchange x) throws FsException {
        FileLocks locks = vfs.fileLocks();
        if (locks != null) {
            locks.released(x.ino(), x.request().int64(ReleaseIn.FH), x.request().unique());
        }
        return 0;
    }

    /** The kernel names the end that it knows. A file that is no longer than that does not have the bytes yet. */
    private boolean isDoubtfulAppend(Exchange x) throws FsException {
        Request r = x.request();
        return (r.int32(WriteIn.FLAGS) & Modes.O_APPEND) != 0
                && (r.int32(WriteIn.WRITE_FLAGS) & WriteIn.CACHE) == 0
                && vfs.getattr(x.ino()).size() > r.int64(WriteIn.OFFSET);
    }

    /**
     * As {@link RequestWatch#after}: a replayed change that fails with EEXIST, ENOENT or ENODATA has probably succeeded
     * the first time, and gets EIO.
     */
    static int after(Exchange x, int result) {
        boolean maybeDone = result == -Errno.EEXIST.number()
                || result == -Errno.ENOENT.number()
                || result == -Errno.ENODATA.number();
        return maybeDone && x.inFlight().type().mutex() == RequestKind.Mutex.EXCLUSIVE ? EIO : result;
    }
}
