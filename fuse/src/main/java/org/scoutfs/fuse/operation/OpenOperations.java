package org.scoutfs.fuse.operation;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.CallerChecks;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.cache.KernelGroup;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.protocol.Wire.CreateIn;
import org.scoutfs.fuse.protocol.Wire.FlushIn;
import org.scoutfs.fuse.protocol.Wire.OpenIn;
import org.scoutfs.fuse.protocol.Wire.OpenOut;
import org.scoutfs.fuse.protocol.Wire.ReleaseIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.Vfs;

/** Opening, making and closing files. */
final class OpenOperations {
    private final Session session;
    private final KernelCache cache;

    OpenOperations(Session session) {
        this.session = session;
        this.cache = session.cache;
    }

    int open(Exchange x) throws FsException {
        Request r = x.request();
        int flags = r.int32(OpenIn.FLAGS);
        long ino = x.ino();
        boolean kill = (r.int32(OpenIn.OPEN_FLAGS) & OpenIn.KILL_SUIDGID) != 0;
        if ((flags & Modes.O_TRUNC) != 0) {
            cache.sizes().truncating(x, ino);
        }
        OpenFile file = session.vfs.open(x.caller(), ino, flags, kill);
        awaitContentsToAppendTo(file, flags);
        Handle handle = opened(x, file, flags, file.writable() && x.caller().isKernelNfsServer());
        long fh = session.files.give(x, handle);
        int openFlags = openFlags(handle, flags);
        return x.reply().open(0, fh, mustNotFlush(file) ? openFlags | OpenOut.NOFLUSH : openFlags);
    }

    /**
     * A write that waits holds the lock of its inode in the kernel, and a rename or removal then waits for that with
     * its directories locked. An open holds nothing. So a program that has said that it will append waits here.
     */
    private void awaitContentsToAppendTo(OpenFile file, int flags) throws FsException {
        int deciding = Modes.O_APPEND | Modes.O_TRUNC | OpenFlags.O_NONBLOCK;
        if (!file.writable() || !file.hadOfflineContents() || (flags & deciding) != Modes.O_APPEND) {
            return;
        }
        boolean online = false;
        try {
            session.vfs.archiveFiles().awaitOnline(file);
            online = true;
        } finally {
            if (!online) {
                session.vfs.release(file);
            }
        }
    }

    /**
     * Before a FLUSH older kernels take the inode's mutex, which a write holds while it waits for offline contents. An
     * archive agent that closes the file between two parts would never stage the second. Nor would it make room for a
     * write that waits for space; it is known by the flags of its opens. POSIX locks that are taken through such a
     * handle end with its RELEASE.
     */
    private boolean mustNotFlush(OpenFile file) {
        int ofAgent = Modes.O_NOATIME | OpenFlags.O_NONBLOCK;
        return (file.hadOfflineContents() || (file.flags() & ofAgent) == ofAgent)
                && session.terms.minor() < Wire.MINOR_AWAITS_WRITE_BACK;
    }

    /** The handle of a file that was there before. */
    private Handle opened(Exchange x, OpenFile file, int flags, boolean paged) throws FsException {
        long ino = file.ino();
        boolean knowsSize = !session.files.isBeingWritten(ino);
        Handle handle = handle(file, flags, false, paged);
        try {
            if (handle.canMap()) {
                cache.sizes().opened(ino, knowsSize);
            }
            if (handle.canStore() && session.groups.of(ino).mayHavePages(ino)) {
                // Pages that were filled under a lock for reading: from here on they may be changed behind our back.
                session.vfs.readPages(file, 0, MemorySegment.NULL, true, PageFill.NONE);
            }
        } catch (FsException | RuntimeException e) {
            session.files.release(handle);
            throw e;
        }
        if ((flags & Modes.O_TRUNC) != 0) {
            cache.sizes().set(x, ino, 0);
        }
        return handle;
    }

    int create(Exchange x) throws FsException {
        Request r = x.request();
        byte[] name = r.name(CreateIn.SIZE);
        int flags = r.int32(CreateIn.FLAGS);
        x.caller().creating(r.int32(CreateIn.UMASK), r.supplementaryGroup());
        Vfs.Created created;
        try {
            created = session.vfs.create(x.caller(), x.ino(), name, r.int32(CreateIn.MODE), flags);
        } catch (FsException e) {
            if (e.errno() != Errno.EEXIST || (flags & Modes.O_EXCL) != 0) {
                throw e;
            }
            // Another mount made it after the kernel had looked.
            return openInstead(x, name, flags);
        }
        cache.changedNames(x, x.ino());
        return created(x, name, created.attributes(), handle(created.file(), flags, true, false), flags);
    }

    /**
     * The kernel starts over, which it does once in a system call; a second ESTALE would be the program's. So who has
     * done so already gets the file that is there, as if the kernel had looked it up and checked permissions.
     */
    private int openInstead(Exchange x, byte[] name, int flags) throws FsException {
        if (cache.retriesAtStale(x)) {
            throw new FsException(Errno.ESTALE);
        }
        long ino = session.vfs.lookup(x.caller(), x.ino(), name).ino();
        boolean done = false;
        try {
            if (!Modes.isRegular(session.vfs.getattr(ino).mode())) {
                throw new FsException(Errno.ESTALE);
            }
            OpenFile file = session.vfs.open(new CallerChecks(x.caller()), ino, flags & ~Modes.O_CREAT);
            Handle handle = opened(x, file, flags, false);
            int length = created(x, name, session.vfs.getattr(ino), handle, flags);
            done = true;
            return length;
        } finally {
            if (!done) {
                session.vfs.forget(ino, 1);
            }
        }
    }

    int tmpfile(Exchange x) throws FsException {
        Request r = x.request();
        int flags = r.int32(CreateIn.FLAGS);
        x.caller().creating(r.int32(CreateIn.UMASK), r.supplementaryGroup());
        Vfs.Created created = session.vfs.tmpfile(x.caller(), x.ino(), r.int32(CreateIn.MODE), flags);
        return created(x, null, created.attributes(), handle(created.file(), flags, true, false), flags);
    }

    private int created(Exchange x, byte @Nullable [] name, Attributes attributes, Handle handle, int flags) {
        long fh = session.files.give(x, handle);
        long ino = attributes.ino();
        int length = name != null
                ? session.grants.entry(x, x.ino(), name, attributes)
                : session.grants.entryWithoutName(x, NodeId.of(ino), attributes);
        return x.reply().open(length, fh, openFlags(handle, flags));
    }

    /** At close(2): where the daemon keeps file locks or the kernel does not know NOFLUSH. */
    int flush(Exchange x) throws FsException {
        long fh = x.request().int64(FlushIn.FH);
        if (session.locks != null) {
            session.locks.closed(x.ino(), x.request().int64(FlushIn.LOCK_OWNER), fh);
        }
        return 0;
    }

    int release(Exchange x) throws FsException {
        // What was read or written has another time or size now.
        session.listed.lost();
        long fh = x.request().int64(ReleaseIn.FH);
        // Before the number can be another file's.
        if (session.locks != null) {
            session.locks.released(x.ino(), fh);
        }
        session.files.release(fh);
        return 0;
    }

    /**
     * @param created nobody has seen anything of the file yet
     * @param paged writes go through the page cache. Past it, the kernel's NFS server sends a write page by page, and
     *     each would need a commit
     */
    private Handle handle(OpenFile file, int flags, boolean created, boolean paged) {
        int access = flags & Modes.O_ACCMODE;
        boolean direct = !session.terms.keepsAttributes() || !paged && bypassesPages(flags);
        long ino = file.ino();
        boolean keptBefore = !created && session.groups.of(ino).has(ino, KernelGroup.PAGES);
        WritableFile writable = Modes.isWritable(access)
                ? session.files.writable.opened(ino, access == Modes.O_RDWR, keptBefore)
                : null;
        return knowing(session.files.opened(new Handle(file, false, direct, writable)));
    }

    /**
     * A read past the page cache does not depend on the size that the kernel believes, so it is right beside any
     * change. Before Linux 6.6 such a file cannot be mapped shared, and nothing tells whether a program will do that.
     */
    private boolean bypassesPages(int flags) {
        int access = flags & Modes.O_ACCMODE;
        return session.terms.has(InitFlag.DIRECT_IO_ALLOW_MMAP)
                || access == Modes.O_WRONLY
                || (access == Modes.O_RDWR && (flags & Modes.O_APPEND) != 0);
    }

    /** Whoever opens a file learns of later losses only, or of those that nobody knows of yet. */
    private Handle knowing(Handle handle) {
        handle.learns(session.vfs.losses(handle.ino()));
        return handle;
    }

    /**
     * The kernel keeps the pages that it has, which are true; and it must not drop them in an open, which would wait
     * for a page that somebody's fault waits for until an archive agent, who has to open the file for that, has staged
     * it.
     *
     * <p>Handles that can write go past the page cache and may do so in parallel; so no page holds what has not been
     * taken yet, which somebody could store into by a mapping before this mount has the lock for writing. Appending
     * ones do not write in parallel: each has to see the end that the one before has made.
     */
    private int openFlags(Handle handle, int flags) {
        // Only by FLUSH does the kernel say that a close has ended the locks of a process.
        int common = (session.locks == null ? OpenOut.NOFLUSH : 0) | OpenOut.KEEP_CACHE;
        if (!handle.direct) {
            return common;
        }
        boolean parallel = (flags & Modes.O_APPEND) == 0 || !Modes.isWritable(flags);
        return common | OpenOut.DIRECT_IO | (parallel ? OpenOut.PARALLEL_DIRECT_WRITES : 0);
    }
}
