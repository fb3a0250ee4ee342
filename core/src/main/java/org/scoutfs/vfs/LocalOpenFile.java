package org.scoutfs.vfs;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryReader;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.FileUse;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;

/** An open file of {@link LocalVfs}: a pin of its inode. */
final class LocalOpenFile implements OpenFile {
    private final Inode inode;
    private final int flags;
    private final int type;
    private final boolean killSuidgid;
    private final boolean behindCaches;
    private final boolean hadOfflineContents;
    private volatile boolean keepsAccessTime;

    /** Null unless archive agents are to know how the file is used. */
    private volatile @Nullable FileUse use;

    private final AtomicBoolean released = new AtomicBoolean();

    /** How often the file had lost contents when the user of this open file was told last, or opened it. */
    private final AtomicLong lossesKnown = new AtomicLong();

    /** Of a directory from its first listing on; written under this object's monitor. */
    private volatile @Nullable DirectoryReader reader;

    /**
     * @param inode pinned for this file
     * @param type bits of its mode
     * @param killSuidgid each write through this file clears the set-id bits
     * @param behindCaches its user is not the owner of caches above, who so does not know what is written through it
     */
    private LocalOpenFile(
            Inode inode, int flags, int type, boolean offline, boolean killSuidgid, boolean behindCaches) {
        this.inode = inode;
        this.flags = flags;
        this.type = type;
        this.hadOfflineContents = offline;
        this.killSuidgid = killSuidgid;
        this.keepsAccessTime = (flags & Modes.O_NOATIME) != 0;
        this.behindCaches = behindCaches;
    }

    /** The pin of the inode becomes that of the file. */
    static LocalOpenFile of(Credentials who, Inode inode, int flags, Attributes attributes) {
        boolean behindCaches = !who.alreadyChecked();
        boolean kills = behindCaches && Modes.isWritable(flags) && !who.capable(Capability.FSETID);
        return new LocalOpenFile(
                inode, flags, attributes.mode() & Modes.S_IFMT, attributes.offlineBlocks() != 0, kills, behindCaches);
    }

    /** As {@link Vfs#inheritOpenFile}; the pin of the inode becomes that of the file. */
    static LocalOpenFile inherited(Inode inode, int flags, boolean directory) {
        return new LocalOpenFile(inode, flags, directory ? Modes.S_IFDIR : Modes.S_IFREG, false, false, false);
    }

    static LocalOpenFile of(OpenFile file) {
        if (file instanceof LocalOpenFile local) {
            return local;
        }
        throw new IllegalArgumentException("not a file of this mount: " + file);
    }

    Inode inode() {
        return inode;
    }

    boolean killSuidgid() {
        return killSuidgid;
    }

    boolean isBehindCaches() {
        return behindCaches;
    }

    boolean isDirectory() {
        return type == Modes.S_IFDIR;
    }

    boolean isRegular() {
        return type == Modes.S_IFREG;
    }

    boolean readable() {
        return (flags & Modes.O_ACCMODE) != Modes.O_WRONLY;
    }

    /** Of a directory: who reads through this open file. */
    DirectoryReader reader(FileSystem fs) {
        DirectoryReader present = reader;
        if (present != null) {
            return present;
        }
        synchronized (this) {
            present = reader;
            if (present == null) {
                present = fs.reader(inode);
                reader = present;
            }
            return present;
        }
    }

    boolean keepsAccessTime() {
        return keepsAccessTime;
    }

    @Override
    public void keepAccessTime(boolean keep) {
        keepsAccessTime = keep;
    }

    /** Whether the file has lost contents since this was asked last. */
    boolean learns(long losses) {
        return lossesKnown.getAndSet(losses) < losses;
    }

    /** Agents and backups open files with O_NOATIME, which is no use of them. */
    boolean isOfProgram() {
        return (flags & Modes.O_NOATIME) == 0;
    }

    /** As {@link FileContents#track}, once for all reads and writes through this open file. */
    @Nullable
    FileUse use(FileSystem fs, long writtenBytes) {
        FileUse present = use;
        if (present == null || present.isClosed()) {
            // If two threads race here, the use of one of them ends when it has been idle.
            FileUse next = fs.contents().track(inode, writtenBytes);
            if (next != null) {
                use = next;
            }
            return next;
        }
        return present;
    }

    /** True once. */
    boolean markReleased() {
        if (!released.compareAndSet(false, true)) {
            return false;
        }
        FileUse last = use;
        if (last != null) {
            last.close();
        }
        DirectoryReader present = reader;
        if (present != null) {
            present.close();
        }
        return true;
    }

    @Override
    public long ino() {
        return inode.ino();
    }

    @Override
    public int flags() {
        return flags;
    }

    @Override
    public boolean hadOfflineContents() {
        return hadOfflineContents;
    }

    @Override
    public boolean writable() {
        return Modes.isWritable(flags);
    }
}
