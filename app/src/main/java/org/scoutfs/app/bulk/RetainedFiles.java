package org.scoutfs.app.bulk;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.vfs.ArchiveFiles;

/** Puts restored files under retention, each when it has all its names: it takes none afterwards. One thread. */
final class RetainedFiles {
    private static final ArchiveFiles.AttrX RETENTION = new ArchiveFiles.AttrX(
            ArchiveFiles.ATTR_RETENTION, 0, 0, 0, 0, 0, 0, Timespec.ZERO, Timespec.ZERO, 0, true, 0);

    private final Calls calls;
    private final int top;
    private final Consumer<String> refused;

    /** By inode number, a path of each file that may get more names. */
    private final Map<Long, String> incomplete = new LinkedHashMap<>();

    /**
     * @param top the directory from which paths go
     * @param refused receives the paths of files that stay without retention
     */
    RetainedFiles(Calls calls, int top, Consumer<String> refused) {
        this.calls = calls;
        this.top = top;
        this.refused = refused;
    }

    /** A file has got a name. */
    void add(String path, long ino, long missingNames) {
        if (missingNames > 0) {
            incomplete.put(ino, path);
        } else {
            incomplete.remove(ino);
            retain(ino, path);
        }
    }

    /** No more names come. */
    void finish() {
        incomplete.forEach(this::retain);
        incomplete.clear();
    }

    private void retain(long ino, String path) {
        try {
            int fd = calls.pinBelow(top, NameText.encode(path));
            try {
                FileStat there = calls.stat(fd).stat();
                if (there.ino() != ino || !there.isRegular()) {
                    throw new FsException(Errno.ESTALE);
                }
                IoctlFile file = IoctlFile.open(ProcessFiles.descriptor(fd).toString(), OpenFlags.O_RDONLY);
                try {
                    file.setAttrX(RETENTION);
                } finally {
                    // One sync at the end of the restore serves all files.
                    file.closeWithoutSync();
                }
            } finally {
                Calls.close(fd);
            }
        } catch (FsException e) {
            refused.accept(path);
        }
    }
}
