package org.scoutfs.fuse.operation;

import java.lang.foreign.MemorySegment;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.cache.KernelGroup;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.protocol.Wire.FallocateIn;
import org.scoutfs.fuse.protocol.Wire.WriteIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.host.CallerThread;
import org.scoutfs.vfs.Vfs;

/** Changing the contents of files, past the kernel's pages, through them, and what it writes back of mappings. */
final class WriteOperations {
    private static final int MAPPED_WRITE_ATTEMPTS = 5;
    private static final long MAPPED_WRITE_PAUSE_NANOS = 20_000_000;
    private static final System.Logger LOG = System.getLogger(WriteOperations.class.getName());

    private final Session session;
    private final DirectIoCoherence directIo;

    WriteOperations(Session session, DirectIoCoherence directIo) {
        this.session = session;

        this.directIo = directIo;
    }

    int write(Exchange x) throws FsException {
        Request r = x.request();
        int fileFlags = r.int32(WriteIn.FLAGS);
        Handle handle = session.files.handles.get(r.int64(WriteIn.FH));
        long offset = r.int64(WriteIn.OFFSET);
        int writeFlags = r.int32(WriteIn.WRITE_FLAGS);
        MemorySegment data = r.data(WriteIn.SIZE, r.int32(WriteIn.BYTES));
        if ((writeFlags & WriteIn.CACHE) != 0) {
            return x.reply().write(writeMapped(x, handle, offset, data));
        }
        boolean append = (fileFlags & Modes.O_APPEND) != 0;
        boolean kill = (writeFlags & WriteIn.KILL_SUIDGID) != 0;
        OpenFile file = append == ((handle.file.flags() & Modes.O_APPEND) != 0) ? handle.file : otherAppend(x, handle);
        boolean withDirectFlag = (fileFlags & Modes.O_DIRECT) != 0;
        int taken;
        if (handle.direct || withDirectFlag) {
            session.files.deferred.await(handle.ino());
            taken = directIo.write(handle, file, append, offset, data, kill, withDirectFlag);
        } else {
            taken = writeThroughPages(x, handle, file, offset, data, kill);
        }
        session.cache.sizes().written(x, handle.ino(), offset + taken, append);
        // After writes through the page cache, and those with O_DIRECT of such handles, the kernel sends an FSYNC.
        if (handle.direct && (fileFlags & Modes.O_SYNC) == Modes.O_SYNC) {
            session.vfs.fsync(handle.ino());
        } else if (handle.direct && (fileFlags & Modes.O_DSYNC) != 0) {
            session.vfs.fdatasync(handle.ino());
        }
        return x.reply().write(taken);
    }

    /**
     * A write whose data the kernel has in its pages, of which it has locked the first and the last until the answer.
     */
    private int writeThroughPages(
            Exchange x, Handle handle, OpenFile file, long offset, MemorySegment data, boolean kill)
            throws FsException {
        long ino = handle.ino();
        long end = offset + data.byteSize();
        WritableFile writable = writable(handle);
        WritableFile.Range change = writable.begin(offset, end);
        try {
            writable.kept(offset, end);
            session.mark(ino, KernelGroup.PAGES);
            x.inFlight().bytes(InFlight.Kind.BUFFERED_WRITE, offset, end);
            session.cache.mapped().overtakeFills(ino, offset, end);
            return writeKept(file, offset, data, kill);
        } finally {
            writable.end(change);
        }
    }

    private int writeKept(OpenFile file, long offset, MemorySegment data, boolean kill) throws FsException {
        session.files.deferred.await(file.ino());
        int taken = session.terms.minor() < Wire.MINOR_FSYNC_AFTER_WRITE
                ? session.vfs.write(file, offset, data, kill)
                : session.vfs.writeBeforeSync(file, offset, data, kill);
        // Again: a revocation during which this write waited has taken the mark.
        session.mark(file.ino(), KernelGroup.PAGES);
        if ((file.flags() & Modes.O_APPEND) != 0) {
            // The kernel may have put the page where it wrongly believed the end to be.
            session.cache.mapped().dropSoon(file.ino(), 0, 0);
        }
        return taken;
    }

    int fallocate(Exchange x) throws FsException {
        Request r = x.request();
        Handle handle = session.files.handles.get(r.int64(FallocateIn.FH));
        long offset = r.int64(FallocateIn.OFFSET);
        long length = r.int64(FallocateIn.LENGTH);

        int mode = r.int32(FallocateIn.MODE);
        directIo.fallocate(handle, mode, offset, length, losesSetIds(x));
        if ((mode & Vfs.FALLOC_KEEP_SIZE) == 0) {
            session.cache.sizes().written(x, handle.ino(), offset + length, false);
        }
        return 0;
    }

    /** For a change of contents that the kernel sends without saying whether the caller may keep set-id bits. */
    private boolean losesSetIds(Exchange x) throws FsException {
        int mode = session.vfs.getattr(x.ino()).mode();
        return Modes.withoutSuidgid(mode) != mode && !x.caller().capable(Capability.FSETID);
    }

    /**
     * A buffered write is about to wait: its data are in the page cache already, where nobody may see them yet (rule
     * P6).
     */
    static void waits(Session session, Exchange x) {
        if (x.inFlight().is(InFlight.Kind.BUFFERED_WRITE)) {
            session.cache
                    .mapped()
                    .dropSoon(
                            x.ino(),
                            x.inFlight().start(),
                            x.inFlight().endOffset() - x.inFlight().start());
        }
    }

    private int writeMapped(Exchange x, Handle handle, long offset, MemorySegment data) throws FsException {
        WritableFile writable = handle.writable == null ? session.files.writable.get(handle.ino()) : handle.writable;
        if (writable == null) {
            throw readOnly();
        }
        WritableFile.Range store = new WritableFile.Range(offset, offset + data.byteSize());
        boolean keepTimes = writable.isFromBeforeTimes(store);
        try {
            for (WritableFile.Range part : writable.beginStore(store)) {
                MemorySegment bytes = data.asSlice(part.start() - offset, part.end() - part.start());
                storeOrTakeOver(x, handle, part.start(), bytes, keepTimes);
            }
            return (int) data.byteSize();
        } finally {
            writable.endStore(store);
        }
    }

    private void storeOrTakeOver(Exchange x, Handle handle, long offset, MemorySegment bytes, boolean keepTimes)
            throws FsException {
        boolean after = !session.files.deferred.isEmpty()
                && session.files.deferred.hasRoom()
                && session.files.deferred.has(handle.ino());
        if (after || !writeMappedPart(x, handle, offset, bytes, keepTimes)) {
            session.files.deferred.take(handle, offset, bytes);
        }
    }

    /**
     * The kernel answers an error by throwing the page away: whatever may pass is tried again (rule P4).
     *
     * @return false: it takes too long for the kernel to wait for it
     */
    private boolean writeMappedPart(Exchange x, Handle handle, long offset, MemorySegment data, boolean keepTimes)
            throws FsException {
        x.stores();
        for (int attempt = 1; ; attempt++) {
            try {
                session.files.deferred.await(handle.ino());
                int taken = session.vfs.writeMapped(handle.file, offset, data, keepTimes);
                if (taken == data.byteSize()) {
                    return true;
                }
                throw new FsException(Errno.EIO, "only " + taken + " of " + data.byteSize() + " bytes were taken");
            } catch (FsException e) {
                if (x.isLate()) {
                    return false;
                }
                if (attempt == MAPPED_WRITE_ATTEMPTS) {
                    session.troubles.report(
                            Trouble.LOST_CHANGES,
                            data.byteSize() + " bytes at " + offset + " of inode " + handle.ino()
                                    + " that a program stored through a mapping: " + Reason.of(e));
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "inode {0}: {1} bytes at {2} stored through a mapping are lost: {3}",
                            handle.ino(),
                            data.byteSize(),
                            offset,
                            e.getMessage());
                    throw e;
                }
            }
            CallerThread.beforeBlocking();
            try {
                session.host.clock().sleep(MAPPED_WRITE_PAUSE_NANOS);
            } catch (InterruptedException e) {
                throw new FsException(Errno.EIO, "interrupted while writing back a mapping", e);
            }
        }
    }

    /** The flag was changed by fcntl after open: the file system is asked for an open file of that kind. */
    private OpenFile otherAppend(Exchange x, Handle handle) throws FsException {
        OpenFile other = handle.otherAppend();
        if (other != null) {
            return other;
        }
        int flags = (handle.file.flags() ^ Modes.O_APPEND) & ~(Modes.O_CREAT | Modes.O_EXCL | Modes.O_TRUNC);
        OpenFile opened = session.vfs.open(x.caller(), handle.ino(), flags);
        if (!handle.setOtherAppend(opened)) {
            session.vfs.release(opened);
        }
        return otherAppend(x, handle);
    }

    private static WritableFile writable(Handle handle) throws FsException {
        if (handle.writable == null) {
            throw readOnly();
        }
        return handle.writable;
    }

    private static FsException readOnly() {
        return new FsException(Errno.EBADF, "a write through a descriptor that is only for reading");
    }
}
