package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * Reads many small files by their inode numbers, or releases them. Only what is simple is done here: files that an
 * answer leaves out, or for which it has an errno, are for the calls that take one file, which also say what is wrong.
 */
public final class NumberedFiles {
    private static final int BLOCK_BYTES = 4096;
    private static final int ANY_EXECUTE = 0111;

    private final Vfs vfs;
    private final Credentials who;
    private final NumberedInodes inodes;
    private final FileRequest request;

    /** @throws FsException EPERM if the caller may not open files by number, EINVAL if this is no request */
    NumberedFiles(Vfs vfs, Credentials who, MemorySegment in) throws FsException {
        this(new NumberedInodes(vfs, who), vfs, who, FileRequest.read(in));
    }

    /** Takes the request of a caller in this process. */
    public NumberedFiles(Vfs vfs, Credentials who, FileRequest request) throws FsException {
        this(new NumberedInodes(vfs, who), vfs, who, request);
    }

    private NumberedFiles(NumberedInodes inodes, Vfs vfs, Credentials who, FileRequest request) {
        this.inodes = inodes;
        this.vfs = vfs;
        this.who = who;
        this.request = request;
    }

    /** @return bytes of the answer */
    int read(MemorySegment out) throws FsException {
        long used = SmallFile.ANSWER_HEADER;
        int seen = 0;
        for (FileRequest.Item item : request.files()) {
            Batch.stopIfKilled();
            Optional<SmallFile> file = read(item.ino());
            if (file.isPresent()) {
                if (used + file.get().bytes() > out.byteSize()) {
                    break;
                }
                file.get().write(out, used);
                used += file.get().bytes();
            }
            seen++;
        }
        Le.put32(out, 0, seen);
        Le.put32(out, 4, (int) used - SmallFile.ANSWER_HEADER);
        return (int) used;
    }

    /** Reads one file of the request, if it is small, whole and online. */
    public Optional<SmallFile> read(long ino) {
        try {
            return inodes.with(ino, _ -> {
                Attributes file = vfs.getVersions(ino);
                return isSmall(file) ? read(file) : Optional.empty();
            });
        } catch (FsException e) {
            // told when it is opened alone
            return Optional.empty();
        }
    }

    /** Offline contents would have to be waited for, and holes are for the caller to find. */
    private static boolean isSmall(Attributes file) {
        return Modes.isRegular(file.mode())
                && file.size() > 0
                && file.size() <= BulkOrder.CONTENT_BYTES
                && file.offlineBlocks() == 0
                && file.onlineBlocks() * BLOCK_BYTES >= file.size();
    }

    private Optional<SmallFile> read(Attributes file) throws FsException {
        byte[] attribute = attribute(file.ino());
        byte[] contents = TreeReader.contents(vfs, who, file.ino(), (int) file.size());
        boolean same =
                contents.length == file.size() && vfs.getVersions(file.ino()).dataVersion() == file.dataVersion();
        return same
                ? Optional.of(
                        new SmallFile(file.ino(), file.dataVersion(), file.mtime(), file.ctime(), attribute, contents))
                : Optional.empty();
    }

    private byte[] attribute(long ino) throws FsException {
        try {
            return vfs.getxattr(who, ino, request.attribute());
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return new byte[0];
            }
            throw e;
        }
    }

    /** Only the kernel knows whether a file is being executed. */
    public int release(FileRequest.Item item) {
        try {
            return inodes.with(item.ino(), found -> {
                if (!Modes.isRegular(found.mode()) || (found.mode() & ANY_EXECUTE) != 0) {
                    return Outcome.LEFT_OUT;
                }
                OpenFile file = vfs.open(who, item.ino(), Modes.O_RDWR);
                try {
                    vfs.archiveFiles().release(file, 0, Long.MAX_VALUE & -BLOCK_BYTES, item.version());
                    return Outcome.DONE;
                } finally {
                    vfs.release(file);
                }
            });
        } catch (FsException e) {
            return -e.errno().number();
        }
    }

    /** Releases files. @return bytes of the answer, an {@link Outcome} for each */
    int release(MemorySegment out) throws FsException {
        if ((long) request.files().size() * Outcome.BYTES > out.byteSize()) {
            throw new FsException(Errno.EINVAL);
        }
        int used = 0;
        for (FileRequest.Item item : request.files()) {
            Batch.stopIfKilled();
            Le.put32(out, used, release(item));
            used += Outcome.BYTES;
        }
        return used;
    }
}
