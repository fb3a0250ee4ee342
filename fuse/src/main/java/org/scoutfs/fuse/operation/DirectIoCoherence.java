package org.scoutfs.fuse.operation;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fuse.cache.MappedPages;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.file.WritableFile.Range;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.libc.Platform;
import org.scoutfs.vfs.Vfs;

/**
 * Reads, writes, seeks and changes of size that go past the kernel's pages of a file, beside programs that have it
 * mapped: each sees what was stored before it, and is not undone by what the kernel writes back after it. How is told
 * in {@link WritableFile}.
 */
final class DirectIoCoherence {
    private static final long PAGE = Platform.pageBytes();

    private final Session session;
    private final MappedPages mapped;

    /**
     * The kernel writes back what is stored in the way before it sends a request past its pages, and drops pages that
     * were filled meanwhile after it.
     */
    private final boolean careful;

    DirectIoCoherence(Session session) {
        this.session = session;
        this.mapped = session.cache.mapped();
        this.careful = session.terms.has(InitFlag.DIRECT_IO_ALLOW_MMAP);
    }

    int read(Handle handle, long offset, MemorySegment dst) throws FsException {
        if (!careful) {
            mapped.settle(handle.ino(), offset, end(offset, dst.byteSize()));
        }
        return session.vfs.readPages(handle.file, offset, dst, false, PageFill.NONE);
    }

    /**
     * @param append at the end, wherever {@code offset} is
     * @param direct with O_DIRECT
     */
    int write(
            Handle handle,
            OpenFile file,
            boolean append,
            long offset,
            MemorySegment data,
            boolean killSuidgid,
            boolean direct)
            throws FsException {
        WritableFile writable = handle.writable;
        if (writable == null) {
            return session.vfs.writeBeforeSync(file, offset, data, killSuidgid);
        }
        while (true) {
            boolean pages = writable.mayBeKept();
            // What is stored behind the end in the last page must not come into the file when it grows.
            long size = pages ? session.vfs.getattr(handle.ino()).size() : offset;
            long start = append ? (pages ? size : 0) : Math.min(offset, size);
            long end = append ? Long.MAX_VALUE : end(offset, data.byteSize());
            Range change = writable.begin(start, end);
            try {
                if (!pages && writable.mayBeKept()) {
                    continue;
                }
                if (!pages || !writable.mayBeKept(start, end)) {
                    return session.vfs.writeBeforeSync(file, offset, data, killSuidgid);
                }
                // The kernel drops the pages of a write when it has the answer, but only after it has taken the new
                // size: the zeros of the old last page would be contents by then. With O_DIRECT it may not drop them.
                if (careful && !direct && end <= size) {
                    writable.dropped(start, end);
                } else {
                    mapped.takeBack(writable, start, end);
                }
                return overwrite(writable, change, file, offset, data, killSuidgid);
            } finally {
                writable.end(change);
            }
        }
    }

    private int overwrite(
            WritableFile writable, Range change, OpenFile file, long offset, MemorySegment data, boolean killSuidgid)
            throws FsException {
        writable.overwrite(change.start(), change.end());
        int taken = 0;
        try {
            taken = session.vfs.writeBeforeSync(file, offset, data, killSuidgid);
            return taken;
        } finally {
            if (taken == 0) {
                writable.keep(change.start(), change.end());
            } else if (taken < data.byteSize() && change.end() != Long.MAX_VALUE) {
                writable.keep(offset + taken, change.end());
            }
        }
    }

    void fallocate(Handle handle, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        WritableFile writable = handle.writable;
        boolean grows = (mode & Vfs.FALLOC_KEEP_SIZE) == 0;
        if (writable == null || !grows || !writable.isMappedWritable() || !writable.mayBeKept()) {
            session.vfs.fallocate(handle.file, mode, offset, length, killSuidgid);
            return;
        }
        long size = session.vfs.getattr(handle.ino()).size();
        Range change = writable.begin(size, size + 1);
        try {
            if (writable.mayBeKept(size, size + 1)) {
                mapped.takeBack(writable, size, size + 1);
            }
            session.vfs.fallocate(handle.file, mode, offset, length, killSuidgid);
        } finally {
            writable.end(change);
        }
    }

    /**
     * Sets the size. Until that is answered the kernel writes nothing back, so it cannot be asked for its last page;
     * but it drops all pages afterwards. What it writes back then is cut off at the end that the file has now.
     */
    Attributes resize(Credentials who, long ino, AttributeChanges changes, long newSize) throws FsException {
        WritableFile writable = session.files.writable.get(ino);
        if (writable != null && writable.isMappedWritable() && writable.mayBeKept()) {
            long size = session.vfs.getattr(ino).size();
            if (newSize > size && size % PAGE != 0) {
                writable.overwrite(size, end(size, PAGE - size % PAGE));
            }
        }
        if (!careful
                && newSize % PAGE != 0
                && newSize < session.vfs.getattr(ino).size()) {
            mapped.dropBeforeCut(session.groups.of(ino), ino, newSize);
        }
        return session.vfs.setattr(who, ino, changes);
    }

    /** A hole is where nothing is in the file: so what a program has stored there has to come into the file first. */
    long seek(Handle handle, long offset, int whence) throws FsException {
        long ino = handle.ino();
        if (!session.files.writable.isMappedWritable(ino)) {
            return session.vfs.seek(handle.file, offset, whence);
        }
        long size = session.vfs.getattr(ino).size();
        if (whence == Vfs.SEEK_DATA) {
            mapped.settle(ino, offset, Math.min(size, dataFrom(handle.file, offset)));
            return session.vfs.seek(handle.file, offset, whence);
        }
        long hole = session.vfs.seek(handle.file, offset, whence);
        while (hole < size) {
            long data = dataFrom(handle.file, hole);
            // Data where the hole was: what was stored there has just come in by itself.
            if (!mapped.settle(ino, hole, Math.min(size, data)) && data != hole) {
                break;
            }
            long next = session.vfs.seek(handle.file, hole, whence);
            if (next == hole) {
                break;
            }
            hole = next;
        }
        return hole;
    }

    private long dataFrom(OpenFile file, long offset) throws FsException {
        try {
            return session.vfs.seek(file, offset, Vfs.SEEK_DATA);
        } catch (FsException e) {
            if (e.errno() == Errno.ENXIO) {
                return Long.MAX_VALUE;
            }
            throw e;
        }
    }

    private static long end(long start, long bytes) {
        return start > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : start + bytes;
    }
}
