package org.scoutfs.archive.volume;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.StatMore;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/**
 * An open inode of a {@link MountedVolume}. With FUSE, the kernel holds the inode's lock while a write waits for
 * contents or for space. So this class avoids calls that need that lock, such as lseek and setxattr: the write and the
 * agent would deadlock.
 */
final class MountedFile implements VolumeFile {

    private final MountedVolume volume;
    private final long ino;
    private final IoctlFile file;
    private final boolean executed;

    /**
     * Wraps an open file.
     *
     * @param executed whether the file is open only for reading because it is being executed. Staging then cannot write
     *     to it, and moves blocks into it from a temporary file.
     */
    MountedFile(MountedVolume volume, long ino, IoctlFile file, boolean executed) {
        this.ino = ino;
        this.volume = volume;
        this.file = file;
        this.executed = executed;
    }

    @Override
    public State state() throws FsException {
        try {
            StatMore more = file.statMore();
            FileCalls.Stat stat = FileCalls.stat(file);
            return new State(
                    stat.isRegular(),
                    stat.size(),
                    more.dataVersion(),
                    more.onlineBlocks(),
                    more.offlineBlocks(),
                    stat.mtime(),
                    stat.ctime());
        } catch (FsException e) {
            throw cannot("read the attributes of the file", e);
        }
    }

    @Override
    public Owner owner() throws FsException {
        FileCalls.Stat stat = FileCalls.stat(file);
        return new Owner(stat.uid(), stat.gid(), stat.mode());
    }

    @Override
    public int read(long offset, MemorySegment to) throws FsException {
        try {
            return file.read(offset, to);
        } catch (FsException e) {
            throw cannot("read the file", e);
        }
    }

    @Override
    public long size() throws FsException {
        return FileCalls.stat(file).size();
    }

    @Override
    public List<MappedExtent> extents(long offset, long bytes, int limit) throws FsException {
        return file.extents(offset, bytes, limit);
    }

    @Override
    public @Nullable String record(String name) throws FsException {
        return FileCalls.getXattr(file, name);
    }

    @Override
    public void setRecord(String name, String text) throws FsException {
        try {
            volume.indexes().change(List.of(new AttributeChange(ino, name, text)), VolumeIndexes.Failed.THROW);
        } catch (FsException e) {
            throw cannot("set an archive attribute of the file", e);
        }
    }

    @Override
    public boolean replaceRecord(RecordChange change) throws FsException {
        try {
            return volume.replaceRecord(change);
        } catch (FsException e) {
            throw cannot("set an archive attribute of the file", e);
        }
    }

    @Override
    public void release(long version, Range blocks) throws FsException {
        if (executed) {
            throw new FsException(Errno.ETXTBSY);
        }
        file.release(blocks.from(), blocks.to() - blocks.from(), version);
    }

    @Override
    public void stage(long version, long offset, MemorySegment bytes) throws FsException {
        try {
            if (executed) {
                stageByMove(version, offset, bytes);
            } else {
                stageByWrite(version, offset, bytes);
            }
        } catch (FsException e) {
            throw cannot(
                    executed ? "move contents into the file from a temporary one" : "stage contents into the file", e);
        }
    }

    private void stageByWrite(long version, long offset, MemorySegment bytes) throws FsException {
        for (long done = 0; done < bytes.byteSize(); ) {
            int count = file.stage(version, offset + done, bytes.asSlice(done));
            if (count <= 0 || (count % BLOCK != 0 && done + count < bytes.byteSize())) {
                throw new FsException(Errno.EIO, "the mount staged " + count + " of " + bytes.byteSize() + " bytes");
            }
            done += count;
        }
    }

    @Override
    public void punch(long version, long offset, long bytes) throws FsException {
        if (executed) {
            throw new FsException(Errno.ETXTBSY);
        }
        file.punchOffline(offset, bytes, version, 0);
    }

    private void stageByMove(long version, long offset, MemorySegment bytes) throws FsException {
        try (IoctlFile temporary = volume.temporary()) {
            for (long done = 0; done < bytes.byteSize(); ) {
                done += temporary.write(done, bytes.asSlice(done));
            }
            file.moveBlocks(temporary, 0, bytes.byteSize(), offset, version, ArchiveFiles.MOVE_STAGE);
        }
    }

    /** The volume syncs the changes when it is closed. */
    @Override
    public void close() {
        if (Closes.OF_HOST == null) {
            file.closeWithoutSync();
        } else {
            Closes.OF_HOST.close(ino, file::closeWithoutSync);
        }
    }

    /** Adds the action to a failure that has no text: "Operation not permitted" alone does not say which operation. */
    static FsException cannot(String action, FsException e) {
        boolean explained =
                e.getMessage() != null && !e.getMessage().equals(e.errno().text());
        return explained
                ? e
                : new FsException(
                        e.errno(), "cannot " + action + ": " + e.errno().text(), e);
    }
}
