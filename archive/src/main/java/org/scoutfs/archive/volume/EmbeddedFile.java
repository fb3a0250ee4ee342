package org.scoutfs.archive.volume;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;
import org.scoutfs.vfs.Vfs;

/** An open inode of an {@link EmbeddedVolume}. */
final class EmbeddedFile implements VolumeFile {
    private static final int MAX_BYTES = 1 << 20;

    private final EmbeddedVolume volume;
    private final Vfs vfs;
    private final OpenFile file;

    /**
     * Wraps an open file.
     *
     * @param file is closed with this object
     */
    EmbeddedFile(EmbeddedVolume volume, Vfs vfs, OpenFile file) {
        this.volume = volume;
        this.vfs = vfs;
        this.file = file;
    }

    @Override
    public State state() throws FsException {
        Attributes now = vfs.getVersions(file.ino());
        return new State(
                Modes.isRegular(now.mode()),
                now.size(),
                now.dataVersion(),
                now.onlineBlocks(),
                now.offlineBlocks(),
                now.mtime(),
                now.ctime());
    }

    @Override
    public Owner owner() throws FsException {
        Attributes now = vfs.getVersions(file.ino());
        return new Owner(now.uid(), now.gid(), now.mode());
    }

    @Override
    public int read(long offset, MemorySegment to) throws FsException {
        if (!Thread.currentThread().isVirtual()) {
            return vfs.read(file, offset, to);
        }
        // Read into a heap buffer: for a virtual thread, another thread may do the device read, and it cannot use
        // memory that is confined to this one.
        MemorySegment bytes = MemorySegment.ofArray(new byte[(int) Math.min(to.byteSize(), MAX_BYTES)]);
        int count = vfs.read(file, offset, bytes);
        MemorySegment.copy(bytes, 0, to, 0, count);
        return count;
    }

    @Override
    public long size() throws FsException {
        return vfs.getattr(file.ino()).size();
    }

    @Override
    public List<MappedExtent> extents(long offset, long bytes, int limit) throws FsException {
        return vfs.archiveFiles().extents(file.ino(), offset, bytes, limit);
    }

    @Override
    public @Nullable String record(String name) throws FsException {
        try {
            return NameText.decode(vfs.getxattr(EmbeddedVolume.CALLER, file.ino(), EmbeddedVolume.bytes(name)));
        } catch (FsException e) {
            if (e.errno() == Errno.ENODATA) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public void setRecord(String name, String text) throws FsException {
        volume.change(List.of(new AttributeChange(file.ino(), name, text)), VolumeIndexes.Failed.THROW);
    }

    @Override
    public boolean replaceRecord(RecordChange change) throws FsException {
        return volume.replaceRecord(change);
    }

    @Override
    public void release(long version, Range blocks) throws FsException {
        vfs.archiveFiles().release(file, blocks.from(), blocks.to() - blocks.from(), version);
    }

    @Override
    public void stage(long version, long offset, MemorySegment bytes) throws FsException {
        // If a call stages only some of the bytes, the next call reports why.
        for (long done = 0; done < bytes.byteSize(); ) {
            MemorySegment rest = bytes.asSlice(done);
            done += vfs.archiveFiles()
                    .stage(
                            file,
                            version,
                            offset + done,
                            Math.toIntExact(rest.byteSize()),
                            ArchiveFiles.StageSource.of(rest));
        }
    }

    @Override
    public void punch(long version, long offset, long bytes) throws FsException {
        vfs.archiveFiles().punchOffline(EmbeddedVolume.CALLER, file, offset, bytes, version, 0);
    }

    @Override
    public void close() {
        vfs.release(file);
    }
}
