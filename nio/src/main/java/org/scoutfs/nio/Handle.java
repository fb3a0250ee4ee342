package org.scoutfs.nio;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.ClosedChannelException;
import java.nio.file.ClosedFileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * An open file or directory of the engine, which goes back once: when it was closed and the last thread has left.
 * Closing it interrupts the threads that are inside, as they may wait for archived contents; that interrupt ends with
 * their operation and nobody else sees it.
 */
final class Handle {
    private final ScoutfsFileSystem fs;
    private final Vfs vfs;
    private final OpenFile file;
    private final Closeable owner;

    /** Guards what follows. */
    private final Object mutex = new Object();

    private final List<Thread> inside = new ArrayList<>(2);
    private final List<Thread> woken = new ArrayList<>(0);
    private boolean closed;

    /**
     * Takes over an open file, from {@link #begin} on.
     *
     * @param owner is closed with the file system
     */
    Handle(ScoutfsFileSystem fs, OpenFile file, Closeable owner) {
        this.fs = fs;
        this.vfs = fs.vfs();
        this.file = file;
        this.owner = owner;
    }

    /** Called once, when the owner is whole and may be closed by others. */
    void begin() throws IOException {
        try {
            fs.enter();
        } catch (ClosedFileSystemException e) {
            vfs.release(file);
            throw e;
        }
        fs.keep(owner);
    }

    long ino() {
        return file.ino();
    }

    FileKey key() {
        return fs.key(file.ino());
    }

    int read(long offset, MemorySegment dst) throws FsException, ClosedChannelException {
        enter();
        try {
            return vfs.read(file, offset, dst);
        } finally {
            leave();
        }
    }

    int write(long offset, MemorySegment src) throws FsException, ClosedChannelException {
        enter();
        try {
            return vfs.write(file, offset, src, false);
        } finally {
            leave();
        }
    }

    void list(long offset, DirectoryVisitor visitor) throws FsException, ClosedChannelException {
        list(offset, false, visitor);
    }

    /** All entries; the visitor gives the lookups of their inodes back, but not before this returns. */
    void listWithAttributes(DirectoryVisitor visitor) throws FsException, ClosedChannelException {
        list(0, true, visitor);
    }

    private void list(long offset, boolean attributes, DirectoryVisitor visitor)
            throws FsException, ClosedChannelException {
        enter();
        try {
            vfs.readdir(file, offset, attributes, visitor);
        } finally {
            leave();
        }
    }

    Attributes attributes() throws FsException, ClosedChannelException {
        enter();
        try {
            return vfs.getattr(file.ino());
        } finally {
            leave();
        }
    }

    void setSize(long size) throws FsException, ClosedChannelException {
        enter();
        try {
            vfs.setattr(new Opener(fs.who()), file.ino(), AttributeChanges.NONE.withSize(size));
        } finally {
            leave();
        }
    }

    void sync(boolean attributes) throws FsException, ClosedChannelException {
        enter();
        try {
            if (attributes) {
                vfs.fsync(file);
            } else {
                vfs.fdatasync(file);
            }
        } finally {
            leave();
        }
    }

    /** @param whence as {@link Vfs#seek} has it */
    long seek(long offset, int whence) throws FsException, ClosedChannelException {
        enter();
        try {
            return vfs.seek(file, offset, whence);
        } finally {
            leave();
        }
    }

    /** @return false if it does not wait, and another lock is in the way */
    boolean lock(RangeLock range, boolean wait) throws FsException, ClosedChannelException {
        Locker locker = new Locker(
                range.owner(), (int) ProcessHandle.current().pid(), fs.who().uid());
        enter();
        try {
            if (wait) {
                locks().lock(file.ino(), range, locker);
            }
            return wait || locks().tryLock(file.ino(), range, locker);
        } finally {
            leave();
        }
    }

    void unlock(long lockOwner) {
        locks().released(file.ino(), lockOwner);
    }

    /** False when the mount has ended: other hosts may have its locks by now. */
    boolean keepsLocks() {
        return !locks().hasEnded();
    }

    private FileLocks locks() {
        return Objects.requireNonNull(vfs.fileLocks());
    }

    private void enter() throws ClosedChannelException {
        synchronized (mutex) {
            if (closed) {
                throw new ClosedChannelException();
            }
            inside.add(Thread.currentThread());
        }
    }

    private void leave() {
        boolean last;
        synchronized (mutex) {
            inside.remove(Thread.currentThread());
            last = closed && inside.isEmpty();
            if (woken.remove(Thread.currentThread())) {
                Thread.interrupted();
            }
        }
        if (last) {
            release();
        }
    }

    /** Once. */
    void close() {
        boolean last;
        synchronized (mutex) {
            closed = true;
            last = inside.isEmpty();
            for (Thread thread : inside) {
                if (thread != Thread.currentThread() && !thread.isInterrupted()) {
                    woken.add(thread);
                    thread.interrupt();
                }
            }
        }
        if (last) {
            release();
        }
    }

    private void release() {
        try {
            vfs.release(file);
        } finally {
            fs.letGo(owner);
        }
    }

    /** Who has a file open for writing may change its size, whatever its permissions have become. */
    private record Opener(Credentials who) implements Credentials {
        @Override
        public int uid() {
            return who.uid();
        }

        @Override
        public int gid() {
            return who.gid();
        }

        @Override
        public boolean inGroup(int gid) {
            return who.inGroup(gid);
        }

        @Override
        public boolean capable(Capability capability) {
            return capability == Capability.DAC_OVERRIDE || who.capable(capability);
        }

        @Override
        public int umask() {
            return who.umask();
        }

        @Override
        public boolean alreadyChecked() {
            return false;
        }
    }
}
