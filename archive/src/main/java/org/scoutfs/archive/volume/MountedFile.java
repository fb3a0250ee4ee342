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

/**
 * An open inode of a {@link MountedVolume}. With FUSE, the kernel holds the inode's lock while a write waits for
 * contents or for space. So this class avoids calls that need that lock, such as lseek and setxattr: the write and the
 * agent would deadlock.
 */
final class MountedFile implements VolumeFile {
    /** A length that covers all blocks of a file, including those allocated beyond its end. */
    private static final long EVERYTHING = Long.MAX_VALUE & -BLOCK;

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
        StatMore more = Attempt.to("read the attributes of the file", file::statMore);
        FileCalls.Stat stat = Attempt.to("read the attributes of the file", () -> FileCalls.stat(file));
        return new State(
                stat.isRegular(),
                stat.size(),
                more.dataVersion(),
                more.onlineBlocks(),
                more.offlineBlocks(),
                stat.mtime(),
                stat.ctime());
    }

    @Override
    public Owner owner() throws FsException {
        FileCalls.Stat stat = FileCalls.stat(file);
        return new Owner(stat.uid(), stat.gid(), stat.mode());
    }

    @Override
    public int read(long offset, MemorySegment to) throws FsException {
        return Attempt.to("read the file", () -> file.read(offset, to));
    }

    @Override
    public long nextData(long offset) throws FsException {
        return ExtentRanges.nextData(offset, FileCalls.stat(file).size(), file::extents);
    }

    @Override
    public List<Range> offline(long from, long to) throws FsException {
        return ExtentRanges.offline(from, to, file::extents);
    }

    @Override
    public List<Range> online(long from, long to) throws FsException {
        return ExtentRanges.online(from, to, file::extents);
    }

    @Override
    public @Nullable String record(String name) throws FsException {
        return FileCalls.getXattr(file, name);
    }

    @Override
    public void setRecord(String name, String text) throws FsException {
        Attempt.to(
                "set an archive attribute of the file",
                () -> volume.indexes()
                        .change(List.of(new AttributeChange(ino, name, text)), VolumeIndexes.Failed.THROW));
    }

    @Override
    public boolean replaceRecord(RecordChange change) throws FsException {
        return Attempt.to(
                "set an archive attribute of the file", () -> volume.batches().replace(change));
    }

    @Override
    public void release(long version) throws FsException {
        release(version, new Range(0, EVERYTHING));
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
        if (executed) {
            stageByMove(version, offset, bytes);
            return;
        }
        for (long done = 0; done < bytes.byteSize(); ) {
            long at = done;
            int count = Attempt.to(
                    "stage contents into the file", () -> file.stage(version, offset + at, bytes.asSlice(at)));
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
        try (IoctlFile temporary = Attempt.to("make a temporary file in the volume", volume::temporary)) {
            for (long done = 0; done < bytes.byteSize(); ) {
                done += temporary.write(done, bytes.asSlice(done));
            }
            Attempt.to(
                    "move the staged blocks into the file",
                    () -> file.moveBlocks(temporary, 0, bytes.byteSize(), offset, version, ArchiveFiles.MOVE_STAGE));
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
}
