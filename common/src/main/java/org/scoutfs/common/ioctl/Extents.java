package org.scoutfs.common.ioctl;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.ioctl.IoctlEntries;
import org.scoutfs.ioctl.IoctlNumbers;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/**
 * The two ways to ask for extents, FIEMAP and our own ioctl of the same entries
 * (spec/interfaces/ioctl-semantics.md#get_extents).
 */
final class Extents {
    private static final int FIEMAP_BYTES = 32;
    private static final long FS_IOC_FIEMAP = 0xC020660BL;
    private static final int GET_EXTENTS_BYTES = 40;

    private Extents() {}

    /**
     * {@code struct fiemap}: start u64 @0, length u64 @8, flags u32 @16, mapped u32 @20, count u32 @24, then the
     * entries @32.
     */
    static List<MappedExtent> fiemap(int fd, long offset, long length, int limit) throws FsException {
        try (Argument a = new Argument(fd, FIEMAP_BYTES + limit * IoctlEntries.EXTENT_BYTES)) {
            a.put64(0, offset).put64(8, length).put32(24, limit).call(FS_IOC_FIEMAP);
            return Entries.list(
                    a.struct().asSlice(FIEMAP_BYTES),
                    Le.i32(a.struct(), 20),
                    IoctlEntries.EXTENT_BYTES,
                    IoctlEntries::extent);
        }
    }

    static List<MappedExtent> getExtents(int fd, long offset, long length, int limit) throws FsException {
        try (Argument a = new Argument(fd, GET_EXTENTS_BYTES)) {
            MemorySegment entries = a.buffer(16, (long) limit * IoctlEntries.EXTENT_BYTES);
            a.put64(0, offset).put64(8, length).put32(24, limit).call(IoctlNumbers.GET_EXTENTS);
            return Entries.list(entries, Le.i32(a.struct(), 32), IoctlEntries.EXTENT_BYTES, IoctlEntries::extent);
        }
    }
}
