package org.scoutfs.vfs;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.fs.AccessTimes;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.FreedSpace;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.fs.Synchronous;

/**
 * {@link Vfs} over the {@link FileSystem} of one mount in this process. Does itself what a kernel's VFS does wherever
 * {@link Credentials#alreadyChecked} is false, and tells the owner of caches above of changes that such callers make.
 */
public final class LocalVfs implements Vfs {
    private static final int REMOVE_XATTR = XATTR_REPLACE;

    private final FileSystem fs;
    private final FreedSpace space;
    private final VolumeDetails details;
    private final @Nullable ArchiveQueries archiveQueries;
    private final Permissions permissions;
    private final LocalArchiveFiles archiveFiles;
    private final CacheNotices notices = new CacheNotices();
    private final SynchronousChanges synchronous;
    private final LocalNames names;
    private final LocalFiles files;
    private volatile @Nullable FileLocks fileLocks;
    private volatile BooleanSupplier shownReadOnly = () -> false;

    /**
     * Whether operations that run {@link #together} have found the mount writable. They ask once, as one ioctl does:
     * the answer comes from the mount table, and to read that costs more than to stage a small file.
     */
    private final ScopedValue<AtomicBoolean> shownWritable = ScopedValue.newInstance();

    public LocalVfs(FileSystem fs) {
        this(fs, VolumeDetails.NONE, null);
    }

    /** @param archiveQueries null if there is nobody to ask */
    public LocalVfs(FileSystem fs, VolumeDetails details, @Nullable ArchiveQueries archiveQueries) {
        this.fs = fs;
        this.space = fs.freedSpace();
        this.details = details;
        this.archiveQueries = archiveQueries;
        this.permissions = new Permissions(fs);
        this.synchronous = new SynchronousChanges(fs);
        this.names = new LocalNames(fs, permissions, notices, synchronous);
        this.files = new LocalFiles(fs, permissions, notices);
        this.archiveFiles = new LocalArchiveFiles(this, fs, notices);
    }

    /** Before the mount is used. */
    public void setFileLocks(FileLocks locks) {
        fileLocks = locks;
    }

    @Override
    public @Nullable FileLocks fileLocks() {
        return fileLocks;
    }

    @Override
    public void setShownReadOnly(BooleanSupplier shown) {
        shownReadOnly = shown;
    }

    @Override
    public void setSynchronous(Supplier<Synchronous> asked) {
        synchronous.setAsked(asked);
    }

    @Override
    public void setAccessTimes(AccessTimes times) {
        fs.setAccessTimes(times);
    }

    @Override
    public boolean remembersRepeatedReads(OpenFile file) {
        return files.remembersRepeatedReads(file);
    }

    /** EROFS, also if only the door shows the volume read-only. */
    void checkShownWritable() throws FsException {
        permissions.checkWritable();
        if (!shownWritable.isBound() || !shownWritable.get().get()) {
            if (shownReadOnly.getAsBoolean()) {
                throw new FsException(Errno.EROFS);
            }
            if (shownWritable.isBound()) {
                shownWritable.get().set(true);
            }
        }
    }

    @Override
    public ArchiveFiles archiveFiles() {
        return archiveFiles;
    }

    /** The file system below, for operations that are not POSIX. */
    public FileSystem fileSystem() {
        return fs;
    }

    @Override
    public void setCacheOwner(CacheOwner owner) {
        notices.setOwner(owner);
        fs.invalidator().setAbove(owner);
    }

    @Override
    public long openTransaction() {
        return fs.context().transactions().transSeq();
    }

    @Override
    public void inheritLookups(long ino, long count) {
        fs.context().inodes().lookups().add(ino, count);
    }

    @Override
    public OpenFile inheritOpenFile(long ino, int flags, boolean directory) {
        return LocalOpenFile.inherited(fs.context().inodes().pin(ino), flags, directory);
    }

    @Override
    public void together(Together operations) throws FsException {
        ScopedValue.where(shownWritable, new AtomicBoolean()).call(() -> {
            notices.together(operations);
            return operations;
        });
    }

    @Override
    public void settle(long ino) {
        notices.settle(ino);
    }

    @Override
    public Attributes getVersions(long ino) throws FsException {
        settle(ino);
        // bytes of a write can be read before its version can be seen
        fs.awaitChange(ino);
        Attributes shown = getattr(ino);
        fs.showVersion(shown);
        return shown;
    }

    // ---- lookup and attributes

    @Override
    public Attributes lookup(Credentials who, long dir, byte[] name) throws FsException {
        Attributes found = names.lookup(who, dir, name);
        if (found == null) {
            throw new FsException(Errno.ENOENT);
        }
        return found;
    }

    @Override
    public @Nullable Attributes lookupOrNull(Credentials who, long dir, byte[] name) throws FsException {
        return names.lookup(who, dir, name);
    }

    @Override
    public void forget(long ino, long count) {
        fs.context().inodes().forget(ino, count);
    }

    @Override
    public boolean isOnlyMount() {
        return fs.context().locks().isAlone();
    }

    @Override
    public boolean takesStores(long ino) {
        return fs.context().locks().isInodeGranted(ino, LockMode.WRITE);
    }

    @Override
    public Attributes getattr(long ino) throws FsException {
        fs.context().locks().admit();
        try {
            return fs.getattr(ino);
        } finally {
            fs.context().locks().dismiss();
        }
    }

    @Override
    public Attributes setattr(Credentials who, long ino, AttributeChanges changes) throws FsException {
        if (changes.size() != null && who.alreadyChecked()) {
            Attributes resized = setSize(who, ino, changes);
            synchronous.made(Synchronous.EVERYTHING);
            return resized;
        }
        if (changes.size() == null && !who.alreadyChecked()) {
            // Stores through mappings that come back later would move these times.
            notices.settle(ino);
        }
        Attributes result = fs.setattr(ino, allowed(who, ino, changes));
        synchronous.made(Synchronous.EVERYTHING);
        notices.changed(who, ino, changes.size() != null);
        return result;
    }

    private AttributeChanges allowed(Credentials who, long ino, AttributeChanges changes) throws FsException {
        return who.alreadyChecked() ? changes : permissions.prepare(who, ino, changes);
    }

    /**
     * For a kernel that holds back the file's mapped pages until the truncation is answered: it must pass where a
     * revocation waits for those pages.
     */
    private Attributes setSize(Credentials who, long ino, AttributeChanges changes) throws FsException {
        fs.context().locks().admit();
        try {
            checkSizeType(ino);
            return fs.setattr(ino, allowed(who, ino, changes));
        } finally {
            fs.context().locks().dismiss();
        }
    }

    private void checkSizeType(long ino) throws FsException {
        int mode = fs.getattr(ino).mode();
        if (!Modes.isRegular(mode)) {
            throw new FsException(Modes.isDirectory(mode) ? Errno.EISDIR : Errno.EINVAL);
        }
    }

    @Override
    public void access(Credentials who, long ino, int mask) throws FsException {
        permissions.access(who, ino, mask);
    }

    @Override
    public byte[] readlink(Credentials who, long ino) throws FsException {
        return fs.readlink(ino);
    }

    // ---- names

    @Override
    public Attributes mknod(Credentials who, long dir, byte[] name, int mode, int rdev) throws FsException {
        return names.mknod(who, dir, name, mode, rdev);
    }

    @Override
    public Attributes mkdir(Credentials who, long dir, byte[] name, int mode) throws FsException {
        return names.mkdir(who, dir, name, mode);
    }

    @Override
    public Attributes symlink(Credentials who, long dir, byte[] name, byte[] target) throws FsException {
        return names.symlink(who, dir, name, target);
    }

    @Override
    public Created create(Credentials who, long dir, byte[] name, int mode, int flags) throws FsException {
        return names.create(who, dir, name, mode, flags);
    }

    @Override
    public Created tmpfile(Credentials who, long dir, int mode, int flags) throws FsException {
        return names.tmpfile(who, dir, mode, flags);
    }

    @Override
    public Attributes link(Credentials who, long ino, long dir, byte[] name) throws FsException {
        return names.link(who, ino, dir, name);
    }

    @Override
    public void unlink(Credentials who, long dir, byte[] name) throws FsException {
        names.remove(who, dir, name, false);
    }

    @Override
    public void rmdir(Credentials who, long dir, byte[] name) throws FsException {
        names.remove(who, dir, name, true);
    }

    @Override
    public long rename(Credentials who, long dir, byte[] name, long newDir, byte[] newName, int flags)
            throws FsException {
        return names.rename(who, dir, name, newDir, newName, flags);
    }

    // ---- open files

    @Override
    public OpenFile open(Credentials who, long ino, int flags) throws FsException {
        return open(who, ino, flags, !who.alreadyChecked() && !who.capable(Capability.FSETID));
    }

    @Override
    public OpenFile open(Credentials who, long ino, int flags, boolean killSuidgid) throws FsException {
        return files.open(who, ino, flags, killSuidgid);
    }

    @Override
    public void release(OpenFile file) {
        files.release(file);
    }

    @Override
    public int read(OpenFile file, long offset, MemorySegment dst) throws FsException {
        return readPages(file, offset, dst, false, PageFill.NONE);
    }

    @Override
    public int readPages(OpenFile file, long offset, MemorySegment dst, boolean mappedWritable, PageFill fill)
            throws FsException {
        return files.readPages(file, offset, dst, mappedWritable, fill);
    }

    @Override
    public int writeMapped(OpenFile file, long offset, MemorySegment src) throws FsException {
        return writeMapped(file, offset, src, false);
    }

    @Override
    public int writeMapped(OpenFile file, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        return files.writeMapped(file, offset, src, keepTimes);
    }

    @Override
    public int write(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        return files.write(file, offset, src, killSuidgid);
    }

    @Override
    public int writeBeforeSync(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        return files.writeBeforeSync(file, offset, src, killSuidgid);
    }

    @Override
    public void fsync(long ino) throws FsException {
        fs.sync(ino);
    }

    @Override
    public void setLossObserver(LongConsumer observer) {
        fs.setLossObserver(observer);
    }

    @Override
    public long losses(long ino) {
        return fs.losses(ino);
    }

    @Override
    public void fdatasync(long ino) throws FsException {
        fs.syncContents(ino);
    }

    @Override
    public void fsync(OpenFile file) throws FsException {
        files.sync(file, true);
    }

    @Override
    public void fdatasync(OpenFile file) throws FsException {
        files.sync(file, false);
    }

    @Override
    public void syncfs() throws FsException {
        fs.syncFs();
    }

    @Override
    public void fallocate(OpenFile file, int mode, long offset, long length) throws FsException {
        fallocate(file, mode, offset, length, false);
    }

    @Override
    public void fallocate(OpenFile file, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        files.fallocate(file, mode, offset, length, killSuidgid);
    }

    @Override
    public long seek(OpenFile file, long offset, int whence) throws FsException {
        return files.seek(file, offset, whence);
    }

    @Override
    public void readdir(OpenFile directory, long offset, boolean withAttributes, DirectoryVisitor visitor)
            throws FsException {
        files.readdir(directory, offset, withAttributes, visitor);
    }

    // ---- extended attributes and the whole

    @Override
    public byte[] getxattr(Credentials who, long ino, byte[] name) throws FsException {
        try (Pinned pinned = Pinned.of(fs, ino)) {
            return fs.xattrs().get(who, pinned.inode(), name);
        }
    }

    @Override
    public void setxattr(Credentials who, long ino, byte[] name, byte[] value, int flags, boolean killSgid)
            throws FsException {
        permissions.checkWritable();
        try (Pinned pinned = Pinned.of(fs, ino)) {
            space.with(() -> {
                fs.xattrs().set(who, pinned.inode(), name, value, flags, killSgid);
                return ino;
            });
        }
        synchronous.made(Synchronous.EVERYTHING);
        notices.changed(who, ino, false);
    }

    @Override
    public boolean compareAndSetXattr(Credentials who, long ino, byte[] name, byte @Nullable [] expected, byte[] value)
            throws FsException {
        permissions.checkWritable();
        try (Pinned pinned = Pinned.of(fs, ino)) {
            if (!space.with(() -> fs.xattrs().compareAndSet(who, pinned.inode(), name, expected, value))) {
                return false;
            }
        }
        synchronous.made(Synchronous.EVERYTHING);
        notices.changed(who, ino, false);
        return true;
    }

    @Override
    public List<byte[]> listxattr(Credentials who, long ino) throws FsException {
        try (Pinned pinned = Pinned.of(fs, ino)) {
            return fs.xattrs().list(who, pinned.inode());
        }
    }

    @Override
    public void removexattr(Credentials who, long ino, byte[] name) throws FsException {
        permissions.checkWritable();
        try (Pinned pinned = Pinned.of(fs, ino)) {
            fs.xattrs().set(who, pinned.inode(), name, null, REMOVE_XATTR, false);
        }
        synchronous.made(Synchronous.EVERYTHING);
        notices.changed(who, ino, false);
    }

    @Override
    public StatfsResult statfs() throws FsException {
        return fs.statfs();
    }

    @Override
    public VolumeDetails details() {
        return details;
    }

    @Override
    public ArchiveQueries archiveQueries() throws FsException {
        ArchiveQueries queries = archiveQueries;
        return queries == null ? Vfs.super.archiveQueries() : queries;
    }
}
