package org.scoutfs.fuse.file;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.Vfs;

/** The files that programs have open. Safe for all threads. */
public final class OpenFiles {
    public final Handles handles = new Handles();
    public final WritableFiles writable = new WritableFiles();
    public final DeferredWriteback deferred;
    private final Vfs vfs;

    /** The files that are open for reading, by inode number. Only those can be mapped. */
    private final Map<Long, KernelSize> sizes = new ConcurrentHashMap<>();

    public OpenFiles(Vfs vfs, Host host) {
        this.vfs = vfs;
        this.deferred = new DeferredWriteback(vfs, host.clock(), host.threads());
    }

    /** Counts a handle that {@link #release(Handle)} will end. */
    public Handle opened(Handle handle) {
        if (handle.canMap()) {
            sizes.compute(handle.ino(), (_, known) -> {
                KernelSize file = known == null ? new KernelSize() : known;
                file.handles++;
                return file;
            });
        }
        return handle;
    }

    /** Returns null unless the file is open for reading. */
    public @Nullable KernelSize size(long ino) {
        return sizes.get(ino);
    }

    /** Returns a bit for each inode of a lock group, which is set if it is open for reading. */
    public long[] readWithin(long group) {
        long[] bits = new long[OpenInoMap.WORDS];
        for (int i = 0; i < OpenInoMap.GROUP_INODES && !sizes.isEmpty(); i++) {
            if (sizes.containsKey(group * OpenInoMap.GROUP_INODES + i)) {
                bits[i / Long.SIZE] |= 1L << i;
            }
        }
        return bits;
    }

    /** The current reply gives the kernel an open file. @return the number by which requests name it */
    public long give(Exchange x, Handle handle) {
        long fh = handles.add(handle, x.index());
        x.givesHandle(fh);
        return fh;
    }

    /** Whether the file may have another size than the kernel knows, by writes of its own. */
    public boolean isBeingWritten(long ino) {
        return writable.get(ino) != null;
    }

    /** Whether the caller, which syncs the file, does not know yet that it has lost contents. */
    public boolean learnsLosses(Exchange x, long fh) {
        Handle handle = handles.find(fh);
        return handle != null && handle.learns(vfs.losses(x.ino()));
    }

    /** Ends the open file that a request names. */
    public void release(long fh) throws FsException {
        release(handles.remove(fh));
    }

    public void release(Handle handle) {
        if (handle.canMap()) {
            sizes.computeIfPresent(handle.ino(), (_, file) -> --file.handles == 0 ? null : file);
        }
        if (handle.writable != null) {
            writable.released(handle.writable, handle.canStore());
        }
        OpenFile other = handle.otherAppend();
        if (other != null) {
            vfs.release(other);
        }
        vfs.release(handle.file);
    }

    /** The kernel has gone: the file system gets back all that was open. */
    public void releaseAll() {
        deferred.awaitWritten(0, -1);
        handles.drain(this::release);
    }
}
