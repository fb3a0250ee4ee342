package org.scoutfs.bulk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/**
 * All contents of a small file, on their way back from an archive.
 *
 * <pre>little-endian: ino u64 @0   version u64 @8   length u32 @16   contents @20</pre>
 *
 * @param version that the file must have
 */
public record StagedFile(long ino, long version, MemorySegment contents) {
    private static final int HEADER = 20;
    private static final int BLOCK_BYTES = 4096;

    /** Whether a regular file has no hole and no block on the data device. */
    public static boolean isWhollyOffline(long size, long onlineBlocks, long offlineBlocks) {
        return size > 0 && onlineBlocks == 0 && offlineBlocks == Math.ceilDiv(size, BLOCK_BYTES);
    }

    /** Whether these are the contents that a regular file lacks. */
    public boolean fits(long fileVersion, long size, long onlineBlocks, long offlineBlocks) {
        return fileVersion == version
                && size == contents.byteSize()
                && isWhollyOffline(size, onlineBlocks, offlineBlocks);
    }

    /** Encodes {@link BulkOrder#STAGE_AND_MARK}: the length of the marks u64, the marks, and the files. */
    public static MemorySegment write(List<StagedFile> files, List<AttributeChange> marks, Arena arena) {
        byte[] encoded = AttributeChange.encode(marks);
        long at = (long) Long.BYTES + encoded.length;
        MemorySegment to = arena.allocate(at
                + files.stream()
                        .mapToLong(file -> HEADER + file.contents.byteSize())
                        .sum());
        Le.put64(to, 0, encoded.length);
        Le.putBytes(to, Long.BYTES, encoded);
        for (StagedFile file : files) {
            long length = file.contents.byteSize();
            Le.put64(to, at, file.ino);
            Le.put64(to, at + 8, file.version);
            Le.put32(to, at + 16, (int) length);
            MemorySegment.copy(file.contents, 0, to, at + HEADER, length);
            at += HEADER + length;
        }
        return to;
    }

    /** The contents stay where they are. @throws FsException EINVAL if it is cut off */
    static List<StagedFile> read(MemorySegment from) throws FsException {
        List<StagedFile> files = new ArrayList<>();
        try {
            for (long at = 0; at < from.byteSize(); ) {
                MemorySegment contents = from.asSlice(at + HEADER, Le.u32(from, at + 16));
                files.add(new StagedFile(Le.u64(from, at), Le.u64(from, at + 8), contents));
                at += HEADER + contents.byteSize();
            }
        } catch (IndexOutOfBoundsException e) {
            throw new FsException(Errno.EINVAL, "a list of files to stage is cut off", e);
        }
        return files;
    }
}
