package org.scoutfs.fs;

import java.lang.foreign.MemorySegment;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.LockMode;

/**
 * Contents of regular files as names, deletion and the door need them (spec/filesystem/file-data.md); implemented by
 * the data layer.
 *
 * <p>Except where a method says otherwise the caller has pinned the inode and holds no lock, mutex or transaction.
 * Offsets and sizes are bytes.
 */
public interface FileContents {
    /**
     * Reads up to {@code dst.byteSize()} bytes; returns how many, short only at the end of the file.
     *
     * @param mode in which the group lock is taken: READ, or WRITE if what is read may be changed in place
     * @param fill told under the lock; {@code done} not if this fails
     */
    int read(Inode inode, int openFlags, long offset, MemorySegment dst, LockMode mode, PageFill fill)
            throws FsException;

    /**
     * Writes at {@code offset}, or at the end with O_APPEND; returns how many bytes were taken. File capabilities go
     * with the first of them.
     *
     * @param killSuidgid clear the set-id bits in the same transaction; {@link Inode#setIdLosses} shows whether there
     *     were any
     */
    int write(Inode inode, int openFlags, long offset, MemorySegment src, boolean killSuidgid) throws FsException;

    /**
     * Writes what was stored through a mapping; never waits for other, offline parts of the file.
     *
     * @param keepTimes it was stored before the times of the file were set
     */
    default int writeMapped(Inode inode, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        return write(inode, Modes.O_RDWR, offset, src, false);
    }

    /** Returns when everything that was written before can be read after a crash; times may be older then. */
    void sync(Inode inode) throws FsException;

    /** @throws FsException EIO if the device may have lost contents of the file for good, and nobody was told */
    default void tellLosses(long ino) throws FsException {}

    /** @throws FsException EIO if the device may have lost contents of any file for good since this was asked last */
    default void tellLosses() throws FsException {}

    /** The observer is given each inode whose {@link #losses} grow. It must not wait. */
    default void setLossObserver(LongConsumer observer) {}

    /** How often the device may have lost contents of the file for good. */
    default long losses(long ino) {
        return 0;
    }

    /** Mode 0 or 1 (keep size). */
    void fallocate(Inode inode, int mode, long offset, long length) throws FsException;

    /** The same; {@code killSuidgid} as in {@link #write}. */
    default void fallocate(Inode inode, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        fallocate(inode, mode, offset, length);
    }

    /** Whence SEEK_DATA 3 or SEEK_HOLE 4; ENXIO beyond the end. */
    long seek(Inode inode, long offset, int whence) throws FsException;

    /**
     * The size part of setattr (spec/filesystem/attributes.md#setting-attributes): retention, an interrupted truncate,
     * the wait for offline blocks, the new size and the removal of extents beyond it. mtime and ctime become now,
     * version grows by one.
     *
     * @param killSuidgid clear the set-id bits in the same transaction
     */
    void setSize(Inode inode, long size, boolean killSuidgid) throws FsException;

    /**
     * Removes all extents of an inode that is being deleted, 8 per non-allocating hold, without keeping its block
     * counts. The caller has locked it in {@code deletion}, nobody else uses it, and no hold is open before and after
     * the call. Its item need not be updated.
     */
    void removeAll(Modification deletion, Inode inode) throws FsException;

    /**
     * The inode's cluster lock is being given up, or the inode is being deleted: drops its pages and wakes its data
     * waiters. Everything is clean if a lock is given up. Must not take cluster locks or a hold, nor wait for anything
     * that may.
     */
    void dropPages(Inode inode);

    /**
     * The cluster lock of these inodes is being given up: drops their pages, which may have outlived the {@link Inode}.
     * Must not wait either.
     */
    default void dropPages(long firstIno, long lastIno) {}

    /** What archive agents do with contents; ENOTTY where there is no archive. */
    default ArchiveContents archive() throws FsException {
        throw new FsException(Errno.ENOTTY);
    }

    /** Returns how many of this mount's data blocks the writes of programs leave free. */
    default long reservedBlocks() {
        return 0;
    }

    /**
     * Lets archive agents learn that a program uses a file, if it is partly offline or space is short. It does not
     * wait.
     *
     * @param writtenBytes what the program is about to write; 0 if it reads
     * @return null if agents need not know
     */
    default @Nullable FileUse track(Inode inode, long writtenBytes) {
        return null;
    }

    /** Nobody waits for offline contents or space any more, now and from here on: ENOLINK. */
    default void endWaits() {}
}
