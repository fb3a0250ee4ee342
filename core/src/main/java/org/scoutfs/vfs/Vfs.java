package org.scoutfs.vfs;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.fs.AccessTimes;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.fs.Synchronous;

/**
 * POSIX operations on one mounted volume by inode number (spec/filesystem).
 *
 * <ul>
 *   <li>Any thread may call any operation at any time between mount and unmount. A call blocks until it is done; before
 *       it waits for a lock, a peer or a device it says so through {@code CallerThread}.
 *   <li>Names are bytes without NUL and slash, 1..255 long; longer ones fail with ENAMETOOLONG.
 *   <li><b>Lookup counts.</b> Every returned {@link Attributes} of lookup, mknod, mkdir, symlink, link, create,
 *       tmpfile, and every attributes handed to a {@link DirectoryVisitor} that accepted the entry, raises the lookup
 *       count of that inode by one, as in FUSE. The caller gives the counts back by {@link #forget}. While the count or
 *       an open file keeps an inode, its number stays valid here even if its last name goes away on any mount. The root
 *       needs no count.
 *   <li>Changes are durable after {@link #fsync} or {@link #syncfs} returned, and otherwise within the commit interval
 *       (10 s).
 *   <li>Failures are {@link FsException} with the errno of spec/filesystem; nothing of the operation remains unless its
 *       text says so.
 * </ul>
 */
public interface Vfs {
    long ROOT_INO = 1;

    /** Rename flag: fail with EEXIST if the new name exists. */
    int RENAME_NOREPLACE = 1;

    /** fallocate mode bit: do not change the size. */
    int FALLOC_KEEP_SIZE = 1;

    int SEEK_DATA = 3;
    int SEEK_HOLE = 4;

    /** setxattr flag: fail with EEXIST if the attribute exists. */
    int XATTR_CREATE = 1;

    /** setxattr flag: fail with ENODATA if it does not exist. */
    int XATTR_REPLACE = 2;

    /** A created and opened file. */
    record Created(Attributes attributes, OpenFile file) {}

    /** ENOENT if there is no such name. "." and ".." name the directory itself and its parent. */
    Attributes lookup(Credentials who, long dir, byte[] name) throws FsException;

    /** As {@link #lookup}, null if there is no such name. */
    default @Nullable Attributes lookupOrNull(Credentials who, long dir, byte[] name) throws FsException {
        try {
            return lookup(who, dir, name);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                return null;
            }
            throw e;
        }
    }

    /** Gives back {@code count} lookups of {@code ino}; the last one may delete an unlinked inode. Never fails. */
    void forget(long ino, long count);

    Attributes getattr(long ino) throws FsException;

    /** Whether the volume has no other mount at this moment. Does not wait. */
    default boolean isOnlyMount() {
        return true;
    }

    /** Whether {@link #writeMapped} gets in without asking the others, at this moment; also during a revocation. */
    default boolean takesStores(long ino) {
        return true;
    }

    /**
     * Returns when everything that was stored through shared mappings of the file before is in it. Versions, times and
     * block counts of {@link #getattr} know of nothing else.
     */
    default void settle(long ino) {}

    /**
     * As {@link #getattr} after {@link #settle}, for callers that take contents for the same as long as data_version
     * is: what was read before is not of a later one, and no crash makes other contents have it. May wait for a write
     * or a commit.
     */
    default Attributes getVersions(long ino) throws FsException {
        settle(ino);
        return getattr(ino);
    }

    /** chmod, chown, utimes, truncate; returns the new attributes. */
    Attributes setattr(Credentials who, long ino, AttributeChanges changes) throws FsException;

    /** EACCES unless all of {@code mask} (4 read, 2 write, 1 execute) is allowed. */
    void access(Credentials who, long ino, int mask) throws FsException;

    byte[] readlink(Credentials who, long ino) throws FsException;

    Attributes mknod(Credentials who, long dir, byte[] name, int mode, int rdev) throws FsException;

    Attributes mkdir(Credentials who, long dir, byte[] name, int mode) throws FsException;

    Attributes symlink(Credentials who, long dir, byte[] name, byte[] target) throws FsException;

    Attributes link(Credentials who, long ino, long dir, byte[] name) throws FsException;

    void unlink(Credentials who, long dir, byte[] name) throws FsException;

    void rmdir(Credentials who, long dir, byte[] name) throws FsException;

    /**
     * @return the directory that was moved; 0 if it was something else, or both names are of one file and nothing
     *     happened
     */
    long rename(Credentials who, long dir, byte[] name, long newDir, byte[] newName, int flags) throws FsException;

    /** Creates and opens a regular file; EEXIST if the name exists. {@code flags} as in open(2). */
    Created create(Credentials who, long dir, byte[] name, int mode, int flags) throws FsException;

    /** A file without a name (O_TMPFILE). */
    Created tmpfile(Credentials who, long dir, int mode, int flags) throws FsException;

    /** Opens a file or directory; O_TRUNC in {@code flags} truncates. The caller releases it once. */
    OpenFile open(Credentials who, long ino, int flags) throws FsException;

    /** The same; with {@code killSuidgid} a truncation clears the set-id bits as one by an unprivileged user does. */
    default OpenFile open(Credentials who, long ino, int flags, boolean killSuidgid) throws FsException {
        if (killSuidgid) {
            setattr(who, ino, new AttributeChanges(null, null, null, null, null, null, null, true));
        }
        return open(who, ino, flags);
    }

    void release(OpenFile file);

    /**
     * Reads up to {@code dst.byteSize()} bytes at {@code offset}; returns how many: short only at the end of the file.
     * An open file with O_DIRECT bypasses the data cache where alignment allows.
     */
    int read(OpenFile file, long offset, MemorySegment dst) throws FsException;

    /**
     * Writes all of {@code src} at {@code offset}, or at the end with O_APPEND; returns how many bytes were taken
     * (short only after an error in the middle). With O_SYNC or O_DSYNC durable on return. File capabilities are gone
     * afterwards.
     *
     * @param killSuidgid also clear the set-id bits as a write by an unprivileged user does
     */
    int write(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException;

    /**
     * As {@link #write} for a caller who calls {@link #fsync} before anybody learns of it: not durable on return,
     * whatever the file's flags are.
     */
    default int writeBeforeSync(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        return write(file, offset, src, killSuidgid);
    }

    /**
     * As {@link #read}, of bytes that the caller keeps as pages until {@link CacheOwner#revoke}.
     *
     * @param mappedWritable under the lock for writing, also if {@code dst} is empty: the pages that are filled may be
     *     changed through a shared mapping without another word, so nobody else may hold the lock for reading while
     *     they are cached (spec/fuse/data-path.md#shared-writable-mappings)
     * @param fill told under the lock: what it makes known then, the owner of the caches finds when it is asked to
     *     revoke
     */
    default int readPages(OpenFile file, long offset, MemorySegment dst, boolean mappedWritable, PageFill fill)
            throws FsException {
        // enough where nothing is ever revoked
        fill.begun();
        int n = read(file, offset, dst);
        fill.done(getattr(file.ino()).size());
        return n;
    }

    /**
     * Takes what was stored through a shared mapping: at {@code offset} even if the file was opened with O_APPEND,
     * without clearing set-id bits, and as far as the file reaches: what is behind its end counts as taken and is
     * dropped. It is executed under the lock for writing that the mount still has while {@link CacheOwner#revoke} runs
     * for that inode: the revocation waits for exactly these writes (rule P4 of
     * spec/fuse/coherence.md#revocation-step-by-step). So is a {@link #setattr} of the size by a kernel, which keeps
     * such writes back until it is answered.
     */
    default int writeMapped(OpenFile file, long offset, MemorySegment src) throws FsException {
        return write(file, offset, src, false);
    }

    /**
     * As {@link #writeMapped(OpenFile, long, MemorySegment)}.
     *
     * @param keepTimes it was stored before the times of the file were set, which stay
     */
    default int writeMapped(OpenFile file, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        return writeMapped(file, offset, src);
    }

    /**
     * Commits everything this mount has changed, not only this file, and waits
     * (spec/filesystem/operations.md#commits-and-file-data).
     *
     * @throws FsException EIO, once, if the data device may have lost contents of the file that are not in memory any
     *     more
     */
    void fsync(long ino) throws FsException;

    /** How often that has happened to a file: for those who tell everybody who has it open. */
    default long losses(long ino) {
        return 0;
    }

    /** The observer is given each inode whose {@link #losses} grow. It must not wait. */
    default void setLossObserver(LongConsumer observer) {}

    /**
     * Returns when what was written to the file can be read after a crash; its times may be older then.
     *
     * @throws FsException EIO as {@link #fsync(long)}
     */
    default void fdatasync(long ino) throws FsException {
        fsync(ino);
    }

    /**
     * As {@link #fsync(long)}; each open file is told once of what the device has lost, also if another one was told
     * before.
     */
    default void fsync(OpenFile file) throws FsException {
        fsync(file.ino());
    }

    /**
     * As {@link #fdatasync(long)}; each open file is told once of what the device has lost, also if another one was
     * told before.
     */
    default void fdatasync(OpenFile file) throws FsException {
        fdatasync(file.ino());
    }

    /**
     * Commits everything and waits.
     *
     * @throws FsException EIO, once, if the data device may have lost contents of any file that are not in memory any
     *     more
     */
    void syncfs() throws FsException;

    /** Modes 0 and {@link #FALLOC_KEEP_SIZE}; others EOPNOTSUPP. */
    void fallocate(OpenFile file, int mode, long offset, long length) throws FsException;

    /** The same; {@code killSuidgid} as in {@link #write}. */
    default void fallocate(OpenFile file, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        fallocate(file, mode, offset, length);
    }

    /** {@link #SEEK_DATA} or {@link #SEEK_HOLE}; ENXIO beyond the end. */
    long seek(OpenFile file, long offset, int whence) throws FsException;

    /**
     * Lists a directory from {@code offset} (0 = start, or an earlier nextOffset) until the visitor refuses an entry or
     * the end. "." and ".." come first.
     */
    void readdir(OpenFile directory, long offset, boolean withAttributes, DirectoryVisitor visitor) throws FsException;

    /** ENODATA if missing. */
    byte[] getxattr(Credentials who, long ino, byte[] name) throws FsException;

    /** @param killSgid an ACL is set by somebody outside the file's group: clear S_ISGID */
    void setxattr(Credentials who, long ino, byte[] name, byte[] value, int flags, boolean killSgid) throws FsException;

    /**
     * Sets an attribute if it has an expected value. No mount can change it between the comparison and the write. The
     * caller needs the rights to read and to set it. ACLs are refused with EINVAL.
     *
     * @param expected null if the attribute must not exist
     * @return whether the attribute has the new value now, so that a repeated call succeeds too
     */
    default boolean compareAndSetXattr(Credentials who, long ino, byte[] name, byte @Nullable [] expected, byte[] value)
            throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    /** All names that are not hidden, in (hash, id) order; those of {@code trusted.} only for who may read them. */
    List<byte[]> listxattr(Credentials who, long ino) throws FsException;

    /** ENODATA if missing. */
    void removexattr(Credentials who, long ino, byte[] name) throws FsException;

    StatfsResult statfs() throws FsException;

    /** What tools ask about the volume beyond that. */
    default VolumeDetails details() {
        return VolumeDetails.NONE;
    }

    /** The locks that programs take on files; null if they are left to the caller. */
    default @Nullable FileLocks fileLocks() {
        return null;
    }

    /** What archive agents do with contents; ENOTTY where there is no archive. */
    default ArchiveFiles archiveFiles() throws FsException {
        throw new FsException(Errno.ENOTTY);
    }

    /** What archive agents ask; ENOTTY where there is no archive. */
    default ArchiveQueries archiveQueries() throws FsException {
        throw new FsException(Errno.ENOTTY);
    }

    /**
     * Registers who knows whether the door shows the volume read-only although the mount is not. Asked by changes that
     * no kernel has checked before.
     */
    default void setShownReadOnly(BooleanSupplier shown) {}

    /**
     * Registers who knows what has to be durable when an operation returns; asked by each that changes something.
     * Contents are the affair of whoever writes them.
     */
    default void setSynchronous(Supplier<Synchronous> synchronous) {}

    /** Says from now on which reads move access times. */
    default void setAccessTimes(AccessTimes times) {}

    /**
     * Whether reads through this open file move the access time although nothing has changed since the last one: then
     * whoever keeps what was read has to ask again.
     */
    default boolean remembersRepeatedReads(OpenFile file) {
        return false;
    }

    /** Seq of the open transaction. A change that has returned is in this one or in an earlier one. */
    default long openTransaction() {
        return 0;
    }

    /** Counts lookups that a predecessor of this mount has given. Takes no lock. */
    default void inheritLookups(long ino, long count) {
        throw new UnsupportedOperationException("this file system has no predecessor");
    }

    /**
     * A regular file or directory that was open under a predecessor of this mount, for the owner of caches. Takes no
     * lock; if a crash has undone its making, operations fail with ENOENT.
     */
    default OpenFile inheritOpenFile(long ino, int flags, boolean directory) {
        throw new UnsupportedOperationException("this file system has no predecessor");
    }

    /** Operations that belong together. */
    @FunctionalInterface
    interface Together {
        void run() throws FsException;
    }

    /**
     * Runs many operations of one caller on this thread. The owner of caches hears of all their changes at once, before
     * this returns or fails, and not after each: until then others may still see what was before.
     */
    default void together(Together operations) throws FsException {
        operations.run();
    }

    /**
     * Registers who must drop cached names, attributes and pages when a cluster lock goes; at most one, before first
     * use.
     */
    void setCacheOwner(CacheOwner owner);
}
