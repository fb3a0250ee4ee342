package org.scoutfs.fuse.operation;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fuse.cache.FileSizes;
import org.scoutfs.fuse.cache.KernelGroup;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.LseekIn;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.vfs.Vfs;

/** Reading files, past the kernel's pages or into them. */
final class ReadOperations {
    private final Session session;
    private final FileSizes sizes;
    private final DirectIoCoherence directIo;

    ReadOperations(Session session, DirectIoCoherence directIo) {
        this.session = session;
        this.sizes = session.cache.sizes();
        this.directIo = directIo;
    }

    int read(Exchange x) throws FsException {
        Request r = x.request();
        Handle handle = session.files.handles.get(r.int64(ReadIn.FH));
        long offset = r.int64(ReadIn.OFFSET);
        int size = r.int32(ReadIn.BYTES);
        MemorySegment room = x.reply().body();
        if (offset < 0 || size < 0 || size > room.byteSize()) {
            throw new FsException(Errno.EINVAL);
        }
        MemorySegment dst = room.asSlice(0, size);
        // As it is at this moment: a program may have set it by fcntl.
        handle.keepAccessTime((r.int32(ReadIn.FLAGS) & Modes.O_NOATIME) != 0);
        // What a read(2) past the page cache asks for names the owner of its locks; what fills a page does not, even
        // if it is a page of a mapping of such a handle.
        boolean direct = (handle.direct || (r.int32(ReadIn.FLAGS) & Modes.O_DIRECT) != 0)
                && (r.int32(ReadIn.READ_FLAGS) & ReadIn.LOCKOWNER) != 0;
        if (!direct) {
            x.inFlight().bytes(InFlight.Kind.BUFFERED_READ, offset, offset + size);
        }
        // Not before its pages are known: these stores may wait for a revocation that has to leave them out.
        session.files.deferred.await(handle.ino());
        return direct ? directIo.read(handle, offset, dst) : cachedRead(x, handle, offset, dst);
    }

    /**
     * Reads what the kernel will keep. While the cluster lock is held the window of {@link KernelGroup} is opened, so
     * the revocation that comes next waits until the kernel has the reply, and drops the pages then. A read that waited
     * for a lock that many want so gets its turn once and is done.
     *
     * <p>It is done again if the pages are not what was thought: the file was opened in between by somebody who can
     * store into them, this mount has changed it, or READ was kept by a revocation that ended meanwhile. Each of these
     * takes an operation of somebody else.
     */
    private int cachedRead(Exchange x, Handle handle, long offset, MemorySegment dst) throws FsException {
        long ino = handle.ino();
        Window window = new Window(x);
        for (; ; ) {
            int generation = session.files.writable.generation(ino);
            WritableFile writable = session.files.writable.get(ino);
            boolean mappedWritable = writable != null && writable.isMappedWritable();
            x.overtaken(0);
            if (writable != null) {
                writable.fill(offset, offset + dst.byteSize());
            }
            int n = session.vfs.readPages(handle.file, offset, dst, mappedWritable, window);
            if (!sizes.mayFill(x, ino, window.sizeBytes)) {
                x.closeWindow();
                sizes.awaitCuts(ino);
                continue;
            }
            // Not before: there are no pages yet, and the kernel must not be told to forget the inode in vain while it
            // waits for us. An opener counts itself before it looks for pages, and we look for openers after: one of
            // the two sees the other.
            boolean late = !session.groups.of(ino).giveContents(ino, KernelGroup.PAGES, x.since(), mappedWritable)
                    || (!mappedWritable && session.files.writable.isMappedWritable(ino));
            boolean unseen = session.files.writable.generation(ino) != generation;
            if (!late && !unseen && !x.isOvertaken()) {
                if (n < dst.byteSize()) {
                    sizes.checkEnd(x, handle, offset, dst.byteSize(), window.sizeBytes);
                }
                sizes.guardAgainstCuts(ino, offset, offset + n);
                return n;
            }
            x.closeWindow();
            session.repeatedReads.increment();
        }
    }

    /**
     * What is found out counts from the moment at which the lock is held: what was revoked while it was waited for does
     * not matter.
     */
    private final class Window implements PageFill {
        private final Exchange x;
        private long sizeBytes;

        Window(Exchange x) {
            this.x = x;
        }

        @Override
        public void begun() {
            x.since(session.groups.now());
        }

        @Override
        public void done(long fileBytes) {
            sizeBytes = fileBytes;
            session.grants.openWindow(x);
        }
    }

    int lseek(Exchange x) throws FsException {
        Request r = x.request();
        Handle handle = session.files.handles.get(r.int64(LseekIn.FH));
        int whence = r.int32(LseekIn.WHENCE);
        if (whence != Vfs.SEEK_DATA && whence != Vfs.SEEK_HOLE) {
            throw new FsException(Errno.EINVAL);
        }
        x.reply().put64(0, directIo.seek(handle, r.int64(LseekIn.OFFSET), whence));
        return 8;
    }
}
