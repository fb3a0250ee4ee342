package org.scoutfs.vfs;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.FileUse;
import org.scoutfs.fs.FreedSpace;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.PageFill;
import org.scoutfs.libc.OpenFlags;

/** Open files and directories of a volume, for {@link LocalVfs}: reading, writing, making room, listing. */
final class LocalFiles {
    private final FileSystem fs;
    private final FreedSpace space;
    private final Permissions permissions;
    private final CacheNotices notices;

    LocalFiles(FileSystem fs, Permissions permissions, CacheNotices notices) {
        this.fs = fs;
        this.space = fs.freedSpace();
        this.permissions = permissions;
        this.notices = notices;
    }

    OpenFile open(Credentials who, long ino, int flags, boolean killSuidgid) throws FsException {
        Inode inode = fs.get(ino, false);
        boolean done = false;
        try {
            Attributes attributes = inode.attributes();
            if (!who.alreadyChecked()) {
                permissions.mayOpen(who, attributes, flags);
            }
            if ((flags & Modes.O_TRUNC) != 0 && Modes.isRegular(attributes.mode())) {
                truncate(who, inode, killSuidgid);
            }
            LocalOpenFile file = LocalOpenFile.of(who, inode, flags, attributes);
            // Of losses that no caller was told of yet, the first one who syncs is told in any case.
            file.learns(fs.losses(ino));
            // The kernel does not ask for what it has in its cache.
            if (file.isRegular() && (flags & (Modes.O_ACCMODE | Modes.O_NOATIME | OpenFlags.O_NONBLOCK)) == 0) {
                noteRead(file);
            }
            done = true;
            return file;
        } finally {
            if (!done) {
                fs.context().inodes().unpin(inode);
            }
        }
    }

    private void truncate(Credentials who, Inode inode, boolean kill) throws FsException {
        int losses = inode.setIdLosses();
        try {
            fs.setattr(inode.ino(), new AttributeChanges(null, null, null, 0L, null, null, null, kill));
        } finally {
            showSetIds(inode, losses);
        }
        notices.changed(who, inode.ino(), true);
    }

    void release(OpenFile file) {
        LocalOpenFile local = LocalOpenFile.of(file);
        if (!local.markReleased()) {
            throw new IllegalStateException("file of " + local.inode() + " released twice");
        }
        fs.context().inodes().unpin(local.inode());
    }

    int readPages(OpenFile file, long offset, MemorySegment dst, boolean mappedWritable, PageFill fill)
            throws FsException {
        if (mappedWritable) {
            return read(file, offset, dst, LockMode.WRITE, fill);
        }
        fs.context().locks().admit();
        try {
            return read(file, offset, dst, LockMode.READ, fill);
        } finally {
            fs.context().locks().dismiss();
        }
    }

    private int read(OpenFile file, long offset, MemorySegment dst, LockMode mode, PageFill fill) throws FsException {
        LocalOpenFile local = LocalOpenFile.of(file);
        if (!local.readable()) {
            throw new FsException(Errno.EBADF);
        }
        checkRegular(local);
        if (offset < 0) {
            throw new FsException(Errno.EINVAL);
        }
        if (dst.byteSize() > 0 && local.isOfProgram()) {
            noteRead(local);
            FileUse use = local.use(fs, 0);
            if (use != null) {
                use.reads(offset);
            }
        }
        int count = fs.contents().read(local.inode(), local.flags(), offset, dst, mode, fill);
        // Nothing is read where only the lock is wanted.
        if (dst.byteSize() > 0) {
            accessed(local);
        }
        return count;
    }

    private void noteRead(LocalOpenFile file) {
        fs.readTimes()
                .add(file.ino(), fs.context().host().clock().coarseWallTime().seconds());
    }

    private void noteWrite(LocalOpenFile file, long bytes) {
        FileUse use = file.use(fs, bytes);
        if (use != null) {
            use.writes();
        }
    }

    private void accessed(LocalOpenFile file) {
        if (!file.keepsAccessTime()) {
            fs.accessed(file.inode());
        }
    }

    boolean remembersRepeatedReads(OpenFile file) {
        LocalOpenFile local = LocalOpenFile.of(file);
        return !local.keepsAccessTime() && fs.remembersRepeated(local.inode());
    }

    int writeMapped(OpenFile file, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        LocalOpenFile local = writable(file);
        checkRegular(local);
        fs.context().locks().admit();
        try {
            return writeMapped(local, offset, src, keepTimes);
        } finally {
            fs.context().locks().dismiss();
        }
    }

    private int writeMapped(LocalOpenFile file, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        try {
            return fs.contents().writeMapped(file.inode(), offset, src, keepTimes);
        } catch (FsException e) {
            space.searchHere(e);
            return fs.contents().writeMapped(file.inode(), offset, src, keepTimes);
        }
    }

    int write(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        LocalOpenFile local = writable(file);
        if ((local.flags() & Modes.O_DSYNC) == 0) {
            return write(local, local.flags(), offset, src, killSuidgid);
        }
        return tellingLosses(local, () -> write(local, local.flags(), offset, src, killSuidgid));
    }

    /** fsync, or fdatasync without {@code attributes}. */
    void sync(OpenFile file, boolean attributes) throws FsException {
        LocalOpenFile local = LocalOpenFile.of(file);
        tellingLosses(local, () -> {
            if (attributes) {
                fs.sync(local.ino());
            } else {
                fs.syncContents(local.ino());
            }
            return 0;
        });
    }

    /** Makes contents durable. */
    @FunctionalInterface
    private interface Sync {
        int run() throws FsException;
    }

    /** The file system below tells the first caller of a loss; everybody else who has the file open is told here. */
    private int tellingLosses(LocalOpenFile file, Sync sync) throws FsException {
        boolean lost;
        int result;
        try {
            result = sync.run();
        } finally {
            lost = file.learns(fs.losses(file.ino()));
        }
        if (lost) {
            throw new FsException(
                    Errno.EIO,
                    "the data device may have lost what was written to inode " + file.ino() + ": write it again");
        }
        return result;
    }

    int writeBeforeSync(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        LocalOpenFile local = writable(file);
        return write(local, local.flags() & ~Modes.O_SYNC, offset, src, killSuidgid);
    }

    private int write(LocalOpenFile file, int flags, long offset, MemorySegment src, boolean killSuidgid)
            throws FsException {
        checkRegular(file);
        if (offset < 0 && (flags & Modes.O_APPEND) == 0) {
            throw new FsException(Errno.EINVAL);
        }
        noteWrite(file, src.byteSize());
        if (!file.isBehindCaches()) {
            return writeContents(file, flags, offset, src, killSuidgid);
        }
        try (var _ = notices.withholdAll(file.ino())) {
            return writeContents(file, flags, offset, src, killSuidgid);
        } finally {
            notices.changed(file.ino(), true);
        }
    }

    private int writeContents(LocalOpenFile file, int flags, long offset, MemorySegment src, boolean killSuidgid)
            throws FsException {
        Inode inode = file.inode();
        boolean kill = killSuidgid || file.killSuidgid();
        int losses = inode.setIdLosses();
        try {
            return write(inode, flags, offset, src, kill);
        } finally {
            showSetIds(inode, losses);
        }
    }

    private int write(Inode inode, int flags, long offset, MemorySegment src, boolean kill) throws FsException {
        int done = writeSome(inode, flags, offset, src, kill);
        boolean whole = done == src.byteSize() || src.byteSize() > Integer.MAX_VALUE;
        return whole || (flags & Modes.O_APPEND) != 0 ? done : writeRest(inode, flags, offset, src, kill, done);
    }

    /**
     * Goes on after a write that has ended half-way, as it does where the free blocks end: programs take a short write
     * for a full volume, and what was deleted is looked for only when nothing can be written. Not for what is appended:
     * others may have appended behind it meanwhile.
     */
    private int writeRest(Inode inode, int flags, long offset, MemorySegment src, boolean kill, int written) {
        int done = written;
        try {
            while (done < src.byteSize()) {
                done += writeSome(inode, flags, offset + done, src.asSlice(done), kill);
            }
        } catch (FsException ignored) {
            // The next write fails with it.
        }
        return done;
    }

    /** Without an object for each write, which {@link FreedSpace#with} would take. */
    private int writeSome(Inode inode, int flags, long offset, MemorySegment src, boolean kill) throws FsException {
        for (int attempt = 1; ; attempt++) {
            try {
                return fs.contents().write(inode, flags, offset, src, kill);
            } catch (FsException e) {
                space.search(e, attempt);
            }
        }
    }

    /**
     * Caches above learn from the answer of a change that the contents are others, but not that set-id bits went with
     * them.
     */
    private void showSetIds(Inode inode, int lossesBefore) {
        if (inode.setIdLosses() != lossesBefore) {
            notices.changed(inode.ino(), false);
        }
    }

    private static LocalOpenFile writable(OpenFile file) throws FsException {
        LocalOpenFile local = LocalOpenFile.of(file);
        if (!local.writable()) {
            throw new FsException(Errno.EBADF);
        }
        return local;
    }

    private static void checkRegular(LocalOpenFile file) throws FsException {
        if (!file.isRegular()) {
            throw new FsException(file.isDirectory() ? Errno.EISDIR : Errno.EINVAL);
        }
    }

    void fallocate(OpenFile file, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        if (offset < 0 || length <= 0) {
            throw new FsException(Errno.EINVAL);
        }
        if ((mode & ~Vfs.FALLOC_KEEP_SIZE) != 0) {
            throw new FsException(Errno.EOPNOTSUPP);
        }
        LocalOpenFile local = writable(file);
        if (!local.isRegular()) {
            throw new FsException(local.isDirectory() ? Errno.EISDIR : Errno.ENODEV);
        }
        if (offset + length < 0) {
            throw new FsException(Errno.EFBIG);
        }
        Inode inode = local.inode();
        int losses = inode.setIdLosses();
        boolean kill = killSuidgid || local.killSuidgid();
        noteWrite(local, length);
        try {
            space.with(() -> {
                fs.contents().fallocate(inode, mode, offset, length, kill);
                return length;
            });
        } finally {
            showSetIds(inode, losses);
            if (local.isBehindCaches()) {
                notices.changed(inode.ino(), false);
            }
        }
    }

    long seek(OpenFile file, long offset, int whence) throws FsException {
        LocalOpenFile local = LocalOpenFile.of(file);
        if ((whence != Vfs.SEEK_DATA && whence != Vfs.SEEK_HOLE) || !local.isRegular()) {
            throw new FsException(Errno.EINVAL);
        }
        if (offset < 0) {
            throw new FsException(Errno.ENXIO);
        }
        return fs.contents().seek(local.inode(), offset, whence);
    }

    void readdir(OpenFile directory, long offset, boolean withAttributes, DirectoryVisitor visitor) throws FsException {
        LocalOpenFile local = LocalOpenFile.of(directory);
        if (!local.isDirectory()) {
            throw new FsException(Errno.ENOTDIR);
        }
        fs.list(local.reader(fs), offset, withAttributes, visitor);
        accessed(local);
    }
}
