package org.scoutfs.fuse.operation;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.ioctl.CallerDescriptors;
import org.scoutfs.fuse.mount.MountFlag;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * Descriptors of a thread that sleeps until we answer, as {@code /proc} shows them: a stat of the file would come back
 * to us (spec/interfaces/ioctls-through-fuse.md). Another thread of the process may close one or open it anew at any
 * time, as it may during the system call itself.
 */
final class ProcessDescriptors implements CallerDescriptors {
    /** The inode of a descriptor before Linux 5.14. */
    private static final long NOT_SHOWN = 0;

    private final int tid;
    private final String device;

    /**
     * @param tid of the caller, 0 if the kernel could not tell
     * @param device MAJ:MIN of this mount
     */
    ProcessDescriptors(int tid, String device) {
        this.tid = tid;
        this.device = device;
    }

    private Shown opened(long descriptor) throws FsException {
        if (tid == 0 || descriptor < 0 || descriptor > Integer.MAX_VALUE) {
            throw new FsException(Errno.EBADF);
        }
        Shown shown = read((int) descriptor);
        if ((shown.flags & OpenFlags.O_PATH) != 0) {
            throw new FsException(Errno.EBADF);
        }
        return shown;
    }

    @Override
    public long ino(long descriptor) throws FsException {
        Shown shown = opened(descriptor);
        MountTable.Entry _ = ownPlace(descriptor, shown);
        return shown.ino;
    }

    /** Returns the place through which an inode of this mount is open. */
    private MountTable.Entry ownPlace(long descriptor, Shown shown) throws FsException {
        if (shown.ino == NOT_SHOWN) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    ProcessFiles.path(tid, "fdinfo/" + descriptor)
                            + " does not tell the inode, which needs Linux 5.14 or newer");
        }
        MountTable.Entry place = place(shown.mountId);
        if (place == null || !isThis(place)) {
            throw new FsException(Errno.EXDEV);
        }
        return place;
    }

    @Override
    public void checkWritable(long descriptor, long ino) throws FsException {
        Shown shown = opened(descriptor);
        MountTable.Entry place = ownPlace(descriptor, shown);
        if (shown.ino != ino) {
            throw new FsException(Errno.EBADF);
        }
        if (place.has(MountFlag.READ_ONLY)) {
            throw new FsException(Errno.EROFS);
        }
    }

    @Override
    public List<String> mountPoints(long descriptor, long ino) throws FsException {
        Shown shown = opened(descriptor);
        if (!shown.mayBe(ino)) {
            throw new FsException(Errno.EBADF);
        }
        MountTable table = tableWith(shown.mountId);
        MountTable.Entry place = table == null ? null : table.withId(shown.mountId);
        if (table == null || place == null || !isThis(place)) {
            throw new FsException(Errno.EXDEV);
        }
        return table.entries().stream()
                .filter(entry ->
                        entry.parentId() == place.id() && !entry.mountPoint().equals(place.mountPoint()))
                .map(entry -> place.root() + "/" + NameText.of(place.directory().relativize(entry.directory())))
                .toList();
    }

    @Override
    public boolean hasWritable(long ino) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(ProcessFiles.path(tid, "fdinfo"))) {
            for (Path file : open) {
                if (isWritable(Integer.parseInt(file.getFileName().toString()), ino)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            // The caller is outside of this pid namespace, or this daemon may not inspect it.
            return true;
        }
    }

    private boolean isWritable(int descriptor, long ino) {
        try {
            Shown shown = read(descriptor);
            return shown.mayBe(ino) && isOnWritablePlace(shown);
        } catch (FsException e) {
            // closed meanwhile
            return false;
        }
    }

    private boolean isOnWritablePlace(Shown shown) {
        MountTable.Entry place = place(shown.mountId);
        return isThis(place) && !Objects.requireNonNull(place).has(MountFlag.READ_ONLY);
    }

    private record Shown(int flags, int mountId, long ino) {
        boolean mayBe(long wanted) {
            return ino == wanted || ino == NOT_SHOWN;
        }
    }

    private Shown read(int descriptor) throws FsException {
        try {
            String text = ProcessFiles.PROC.read(tid, "fdinfo/" + descriptor);
            String ino = ProcessFiles.field(text, "ino");
            return new Shown(
                    Integer.parseInt(ProcessFiles.field(text, "flags"), 8),
                    Integer.parseInt(ProcessFiles.field(text, "mnt_id")),
                    ino.isEmpty() ? NOT_SHOWN : Long.parseUnsignedLong(ino));
        } catch (IOException e) {
            throw new FsException(Errno.EBADF, "no descriptor " + descriptor, e);
        } catch (NumberFormatException e) {
            throw new FsException(Errno.EBADF, "fdinfo of descriptor " + descriptor + " cannot be understood", e);
        }
    }

    private MountTable.@Nullable Entry place(int mountId) {
        MountTable table = tableWith(mountId);
        return table == null ? null : table.withId(mountId);
    }

    /** The caller may have another mount namespace than we have, or a root from which not all mounts are seen. */
    private @Nullable MountTable tableWith(int mountId) {
        try {
            MountTable callers = MountTable.ofThread(tid);
            return callers.withId(mountId) != null ? callers : MountTable.read();
        } catch (IOException e) {
            return null;
        }
    }

    private boolean isThis(MountTable.@Nullable Entry entry) {
        return entry != null && entry.device().equals(device);
    }
}
