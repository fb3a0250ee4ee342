package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Anything but a directory that gets its name only when it is complete. Until then a regular file has no name, so a
 * killed process leaves nothing. Other kinds, and files where O_TMPFILE is missing, have a hidden name. One thread.
 */
final class PendingFile implements AutoCloseable {
    private static final int PRIVATE = 0600;

    private final Calls calls;
    private final int dir;
    private int pinned = -1;
    private byte @Nullable [] temporary;

    /** @param dir in which it is made */
    PendingFile(Calls calls, int dir) {
        this.calls = calls;
        this.dir = dir;
    }

    private static byte[] temporaryName() {
        return NameText.encode(".scoutfs-" + UUID.randomUUID());
    }

    /** For its attributes, once it is made. */
    int descriptor() {
        return pinned;
    }

    /**
     * Makes it a regular file.
     *
     * @param contents null if it is empty
     * @param buffer native memory
     * @param durable whether the contents are synced
     */
    void write(EarlierFile.@Nullable Bytes contents, long size, MemorySegment buffer, boolean durable)
            throws FsException, IOException {
        int fd = create();
        try {
            pinned = calls.pin(fd);
            if (contents != null && copy(contents, size, buffer, fd) < size) {
                Calls.truncate(fd, size);
            }
            if (durable) {
                Calls.sync(fd);
            }
        } finally {
            Calls.closeWritten(fd);
        }
    }

    private int create() throws FsException {
        try {
            return calls.open(dir, new byte[] {'.'}, OpenFlags.O_WRONLY | OpenFlags.O_TMPFILE, PRIVATE);
        } catch (FsException e) {
            if (e.errno() != Errno.EOPNOTSUPP) {
                throw e;
            }
        }
        byte[] name = temporaryName();
        int fd = calls.open(dir, name, OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_EXCL, PRIVATE);
        temporary = name;
        return fd;
    }

    /** @return where the last write has ended */
    private static long copy(EarlierFile.Bytes contents, long size, MemorySegment buffer, int fd)
            throws FsException, IOException {
        long end = 0;
        for (long at = contents.nextData(0); at < size; at = contents.nextData(end)) {
            long n = contents.read(at, buffer.asSlice(0, Math.min(buffer.byteSize(), size - at)));
            if (n == 0) {
                throw new IOException("its contents end after " + at + " of " + size + " bytes");
            }
            Calls.write(fd, at, buffer.asSlice(0, n));
            end = at + n;
        }
        return end;
    }

    /** Makes it a symbolic link, device, fifo or socket. */
    void make(Item item) throws FsException {
        FileStat stat = item.stat();
        byte[] name = temporaryName();
        if (stat.isSymlink()) {
            calls.symlink(item.data().toArray(ValueLayout.JAVA_BYTE), dir, name);
        } else {
            calls.mknod(dir, name, stat.type() | PRIVATE, stat.rdev());
        }
        temporary = name;
        pinned = calls.pin(dir, name);
    }

    /** Makes it another name of an open file, which is closed with this. */
    void share(int fd) {
        pinned = fd;
    }

    /** EEXIST if the name is taken. */
    void add(byte[] name) throws FsException {
        if (temporary == null) {
            calls.link(pinned, dir, name);
        } else {
            calls.renameNoReplace(dir, temporary, dir, name);
            temporary = null;
        }
    }

    /** Takes the place of what has the name, in one step. */
    void replace(byte[] name) throws FsException {
        if (temporary == null) {
            byte[] linked = temporaryName();
            calls.link(pinned, dir, linked);
            temporary = linked;
        }
        calls.rename(dir, temporary, name);
        temporary = null;
    }

    @Override
    public void close() throws FsException {
        Calls.close(pinned);
        if (temporary != null) {
            calls.unlink(dir, temporary);
        }
    }
}
