package org.scoutfs.fuse.operation;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.BorrowedBytes;
import org.scoutfs.fuse.caller.MemoryCopies;
import org.scoutfs.fuse.ioctl.CallerMemory;
import org.scoutfs.host.CallerThread;
import org.scoutfs.libc.ProcessFiles;

/**
 * Memory of a thread that sleeps in the kernel until we answer, so that its id stays its own and its process cannot
 * exec; its other threads run, and may unmap or fill what is copied (spec/interfaces/ioctls-through-fuse.md). When the
 * connection has ended nothing of that holds any more, and nothing is touched.
 *
 * <p>Before a copy its reader steps aside: the memory may be a mapping of a file of this very mount, which sends us
 * requests then.
 */
final class ProcessMemory implements CallerMemory {
    private static final int EPERM = -Errno.EPERM.number();
    private static final int EINTR = -Errno.EINTR.number();
    private static final int ENOSYS = -Errno.ENOSYS.number();

    private final Session session;
    private final int tid;

    /** @param tid of the caller, 0 if the kernel could not tell */
    ProcessMemory(Session session, int tid) {
        this.session = session;
        this.tid = tid;
    }

    @Override
    public void read(long address, MemorySegment to) throws FsException {
        copy(address, to, false);
    }

    @Override
    public BorrowedBytes borrow(long address, int bytes) throws FsException {
        beginCopy(address, bytes);
        requireConnected();
        MemoryCopies.Read read = session.copies.borrow(tid, address, bytes);
        if (read.result() == bytes) {
            return read.memory();
        }
        read.memory().close();
        if (read.result() == EPERM || read.result() == ENOSYS) {
            return CallerMemory.super.borrow(address, bytes);
        }
        throw failure(read.result());
    }

    @Override
    public void write(long address, MemorySegment from) throws FsException {
        copy(address, from, true);
    }

    private void copy(long address, MemorySegment own, boolean write) throws FsException {
        long bytes = own.byteSize();
        if (bytes == 0) {
            return;
        }
        beginCopy(address, bytes);
        for (long done = 0; done < bytes; ) {
            long piece = Math.min(MemoryCopies.MAX_BYTES, bytes - done);
            copyPiece(address + done, own.asSlice(done, piece), write);
            done += piece;
        }
    }

    private void beginCopy(long address, long bytes) throws FsException {
        if (tid == 0 || Long.compareUnsigned(address, address + bytes) > 0) {
            throw new FsException(Errno.EFAULT);
        }
        CallerThread.beforeBlocking();
    }

    private void requireConnected() throws FsException {
        if (session.disconnected()) {
            throw new FsException(Errno.EFAULT);
        }
    }

    private static FsException failure(long result) {
        return new FsException(result == EINTR ? Errno.EINTR : Errno.EFAULT);
    }

    private void copyPiece(long address, MemorySegment own, boolean write) throws FsException {
        requireConnected();
        long n = write ? session.copies.write(tid, address, own) : session.copies.read(tid, address, own);
        if (n == EPERM || n == ENOSYS) {
            session.callerAccess.refused(tid, Errno.of((int) -n));
            if (!write) {
                // This way of writing would ignore the protection of pages, so it is for reading only.
                n = readFile(address, own);
            }
        }
        if (n != own.byteSize()) {
            throw failure(n);
        }
    }

    private long readFile(long address, MemorySegment to) {
        try (FileChannel channel = FileChannel.open(ProcessFiles.path(tid, "mem"), StandardOpenOption.READ)) {
            return address < 0 ? 0 : channel.read(to.asByteBuffer(), address);
        } catch (IOException e) {
            return 0;
        }
    }
}
