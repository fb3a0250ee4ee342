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

    /** Whether other mounts may have the file open. */
    private volatile boolean shared;

    /** Of shared ones: end of what was written since the last close. */
    private long writtenEnd;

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

    /** Other mounts may have the file open and want to know its size when this handle is closed. */
    public void share() {
        shared = true;
    }

    /** Contents were changed up to here. */
    public void wrote(long endOffset) {
        if (shared) {
            synchronized (this) {
                writtenEnd = Math.max(writtenEnd, endOffset);
            }
        }
    }

    /** Of a shared one: the end of what was written since this was asked last, 0 if nothing was. */
    public synchronized long takeWrittenEnd() {
        long end = writtenEnd;
        writtenEnd = 0;
        return end;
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
