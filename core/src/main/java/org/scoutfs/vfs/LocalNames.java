package org.scoutfs.vfs;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.Synchronous;

/** The names of a volume, for {@link LocalVfs}: looking them up, making, removing and renaming them. */
final class LocalNames {
    private final FileSystem fs;
    private final Permissions permissions;
    private final CacheNotices notices;
    private final SynchronousChanges synchronous;
    private final NameLookup names;

    /** Made once, as lookups are many. */
    private final NameLookup.Question countedLookup;

    LocalNames(FileSystem fs, Permissions permissions, CacheNotices notices, SynchronousChanges synchronous) {
        this.fs = fs;
        this.permissions = permissions;
        this.notices = notices;
        this.synchronous = synchronous;
        this.names = new NameLookup(fs);
        this.countedLookup = fs::lookup;
    }

    /** Null if there is no such name. */
    @Nullable
    Attributes lookup(Credentials who, long dir, byte[] name) throws FsException {
        if (Permissions.isDots(name)) {
            return lookupDots(dir, name);
        }
        // The kernel holds the directory's mutex for whoever asks, and a revocation needs it to take names back.
        fs.context().locks().admit();
        try {
            if (!who.alreadyChecked()) {
                Permissions.checkName(name);
                permissions.search(who, dir);
            }
            return names.find(dir, name, countedLookup);
        } finally {
            fs.context().locks().dismiss();
        }
    }

    /** For file handles: an inode that this mount may never have seen. */
    private Attributes lookupDots(long dir, byte[] name) throws FsException {
        try {
            return fs.lookup(Permissions.isDotDot(name) ? fs.parent(dir) : dir);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                throw new FsException(Errno.ESTALE);
            }
            throw e;
        }
    }

    Attributes mknod(Credentials who, long dir, byte[] name, int mode, int rdev) throws FsException {
        int type = mode & Modes.S_IFMT;
        if (type == Modes.S_IFDIR) {
            throw new FsException(Errno.EPERM);
        }
        int full = type == 0 ? Modes.S_IFREG | mode & Modes.PERMISSIONS : mode & (Modes.S_IFMT | Modes.PERMISSIONS);
        boolean known = switch (full & Modes.S_IFMT) {
            case Modes.S_IFREG, Modes.S_IFCHR, Modes.S_IFBLK, Modes.S_IFIFO, Modes.S_IFSOCK -> true;
            default -> false;
        };
        if (!known) {
            throw new FsException(Errno.EINVAL);
        }
        if (!who.alreadyChecked()) {
            permissions.mayCreate(who, dir, name);
            Permissions.checkDevice(who, full, rdev);
        }
        boolean device = (full & Modes.S_IFMT) == Modes.S_IFCHR || (full & Modes.S_IFMT) == Modes.S_IFBLK;
        return counted(who, dir, synchronous.made(fs.create(who, dir, name, full, device ? rdev : 0)));
    }

    Attributes mkdir(Credentials who, long dir, byte[] name, int mode) throws FsException {
        if (!who.alreadyChecked()) {
            permissions.mayCreate(who, dir, name);
        }
        int full = Modes.S_IFDIR | mode & (0777 | Modes.S_ISVTX);
        return counted(who, dir, synchronous.made(fs.create(who, dir, name, full, 0)));
    }

    Attributes symlink(Credentials who, long dir, byte[] name, byte[] target) throws FsException {
        if (!who.alreadyChecked()) {
            permissions.mayCreate(who, dir, name);
        }
        return counted(who, dir, synchronous.made(fs.symlink(who, dir, name, target)));
    }

    /** Takes over the pin of a new inode. */
    private Attributes counted(Credentials who, long dir, Inode inode) {
        Attributes attributes = inode.attributes();
        fs.context().inodes().lookups().increment(inode.ino());
        fs.context().inodes().unpin(inode);
        notices.changed(who, dir, true);
        return attributes;
    }

    Vfs.Created create(Credentials who, long dir, byte[] name, int mode, int flags) throws FsException {
        if (!who.alreadyChecked()) {
            permissions.mayCreate(who, dir, name);
        }
        Inode inode = synchronous.made(fs.create(who, dir, name, Modes.S_IFREG | mode & Modes.PERMISSIONS, 0));
        notices.changed(who, dir, true);
        return opened(who, inode, flags);
    }

    Vfs.Created tmpfile(Credentials who, long dir, int mode, int flags) throws FsException {
        if (!who.alreadyChecked()) {
            permissions.mayAdd(who, dir);
        }
        return opened(who, fs.tmpfile(who, dir, mode, (flags & Modes.O_EXCL) == 0), flags);
    }

    /** The pin of the new inode becomes that of the open file. */
    private Vfs.Created opened(Credentials who, Inode inode, int flags) {
        Attributes attributes = inode.attributes();
        fs.context().inodes().lookups().increment(inode.ino());
        return new Vfs.Created(attributes, LocalOpenFile.of(who, inode, flags, attributes));
    }

    Attributes link(Credentials who, long ino, long dir, byte[] name) throws FsException {
        if (!who.alreadyChecked()) {
            permissions.mayCreate(who, dir, name);
        }
        try (Pinned pinned = Pinned.of(fs, ino)) {
            fs.link(ino, dir, name, who.alreadyChecked());
            synchronous.made(Synchronous.NAMES);
            Attributes attributes = pinned.inode().attributes();
            fs.context().inodes().lookups().increment(ino);
            notices.changed(who, dir, true);
            notices.changed(who, ino, false);
            return attributes;
        }
    }

    void remove(Credentials who, long dir, byte[] name, boolean directory) throws FsException {
        long victim = who.alreadyChecked() ? 0 : permissions.mayRemove(who, dir, name, directory);
        fs.remove(dir, name, directory);
        synchronous.made(Synchronous.NAMES);
        notices.changed(who, dir, true);
        notices.changed(who, victim, false);
    }

    long rename(Credentials who, long dir, byte[] name, long newDir, byte[] newName, int flags) throws FsException {
        if ((flags & ~Vfs.RENAME_NOREPLACE) != 0) {
            throw new FsException(Errno.EINVAL);
        }
        boolean replace = (flags & Vfs.RENAME_NOREPLACE) == 0;
        long replaced = who.alreadyChecked() ? 0 : permissions.mayRename(who, dir, name, newDir, newName, replace);
        if (replaced < 0) {
            return 0;
        }
        long moved = fs.rename(dir, name, newDir, newName, flags);
        synchronous.made(Synchronous.NAMES);
        notices.changed(who, dir, true);
        notices.changed(who, newDir, true);
        if (replaced != 0) {
            notices.changed(who, replaced, false);
        }
        return moved;
    }
}
