package org.scoutfs.common.ioctl;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.ioctl.IoctlEntries;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;

/** Lists of {@link IoctlEntries} in the buffers of answers, which may claim more than there is room for. */
final class Entries {
    private Entries() {}

    interface Entry<T> {
        T read(MemorySegment memory, long offset);
    }

    /** @throws FsException EIO if there are more than there is room for */
    static <T> List<T> list(MemorySegment memory, int count, int bytes, Entry<T> entry) throws FsException {
        checkRoom(memory, (long) count * bytes);
        List<T> found = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            found.add(entry.read(memory, (long) i * bytes));
        }
        return found;
    }

    static long[] numbers(MemorySegment memory, int count) throws FsException {
        checkRoom(memory, (long) count * Long.BYTES);
        long[] numbers = new long[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = Le.u64(memory, (long) i * Long.BYTES);
        }
        return numbers;
    }

    private static void checkRoom(MemorySegment memory, long bytes) throws FsException {
        if (bytes > memory.byteSize()) {
            throw new FsException(
                    Errno.EIO, "the mount claims to have written " + bytes + " bytes into " + memory.byteSize());
        }
    }

    /** Names that each end with a NUL. */
    static List<byte[]> names(MemorySegment memory, int bytes) throws FsException {
        checkRoom(memory, bytes);
        List<byte[]> names = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < bytes; i++) {
            if (Le.u8(memory, i) == 0) {
                names.add(Le.bytes(memory, from, i - from));
                from = i + 1;
            }
        }
        return names;
    }

    static List<ReferringEntry> referring(MemorySegment memory, int count) throws FsException {
        List<ReferringEntry> found = new ArrayList<>();
        long at = 0;
        for (int i = 0; i < count; i++) {
            long nameEnd = at + IoctlEntries.REFERRING_HEAD_BYTES;
            checkRoom(memory, nameEnd);
            checkRoom(memory, nameEnd + IoctlEntries.referringNameBytes(memory, at));
            found.add(IoctlEntries.referring(memory, at));
            at += IoctlEntries.referringSize(memory, at);
        }
        return found;
    }
}
