package org.scoutfs.fuse.file;

import org.jspecify.annotations.Nullable;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;

/**
 * What the kernel's {@code fh} stands for: one open file or directory. Made by OPEN, OPENDIR, CREATE or TMPFILE, ended
 * by RELEASE.
 */
public final class Handle {
    public final OpenFile file;
    public final boolean directory;

    /** Reads and writes of this handle go past the kernel's page cache. */
    public final boolean direct;

    /** Null if it cannot write. */
    public final @Nullable WritableFile writable;

    /** What the file was told last. Threads that see an old value tell it again. */
    private boolean keepsAccessTime;

    private @Nullable OpenFile otherAppend;

    /** Losses of the file that this handle knows of. */
    private long lossesKnown;

    /** Of a directory: the changes of its group when a request last began at its first name; -1 if none has. */
    public volatile long listedAt = -1;

    public Handle(OpenFile file, boolean directory, boolean direct, @Nullable WritableFile writable) {
        this.file = file;
        this.directory = directory;
        this.direct = direct;
        this.keepsAccessTime = (file.flags() & Modes.O_NOATIME) != 0;
        this.writable = writable;
    }

    public long ino() {
        return file.ino();
    }

    /** Whether reads leave the access time alone. */
    public void keepAccessTime(boolean keep) {
        if (keep != keepsAccessTime) {
            keepsAccessTime = keep;
            file.keepAccessTime(keep);
        }
    }

    /** Whether the file has lost contents since this was asked last. */
    public synchronized boolean learns(long losses) {
        boolean news = losses > lossesKnown;
        lossesKnown = losses;
        return news;
    }

    /** Whether it is a file that is open for reading. */
    public boolean canMap() {
        return !directory && (file.flags() & Modes.O_ACCMODE) != Modes.O_WRONLY;
    }

    /** A shared mapping of it can change pages without a word. */
    public boolean canStore() {
        return writable != null && (file.flags() & Modes.O_ACCMODE) == Modes.O_RDWR;
    }

    /** The second open file, with the opposite O_APPEND, that fcntl(F_SETFL) has made necessary. */
    public synchronized @Nullable OpenFile otherAppend() {
        return otherAppend;
    }

    /** @return false: another thread was faster */
    public synchronized boolean setOtherAppend(OpenFile opened) {
        if (otherAppend != null) {
            return false;
        }
        otherAppend = opened;
        return true;
    }
}
