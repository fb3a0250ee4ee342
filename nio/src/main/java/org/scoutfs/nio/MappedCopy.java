package org.scoutfs.nio;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.StandardOpenOption;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.ProcessFiles;

/**
 * What programs get that map a file of a volume: a copy of it, in a file in memory that nobody else has. The JDK maps
 * that, so it is a mapping in every respect: Lucene, for one, asks whether it is loaded, and gives an arena that
 * allocates nothing.
 */
final class MappedCopy {
    private MappedCopy() {}

    /** @throws IOException also if the file ends before, or if there is no room for it in memory */
    static MemorySegment of(ScoutfsFileChannel source, MapMode mode, long from, long size, Arena arena)
            throws IOException {
        checkRoom(size);
        int memory = Descriptors.memory();
        if (memory < 0) {
            throw new IOException("no file in memory to map: errno " + -memory);
        }
        try (FileChannel copy =
                FileChannel.open(ProcessFiles.descriptor(memory), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long copied = Transfers.to(source, from, size, copy);
            if (copied < size) {
                throw new IOException(
                        "the file ends at " + (from + copied) + ", and was to be mapped up to " + (from + size));
            }
            return copy.map(mode, 0, size, arena);
        } finally {
            Descriptors.close(memory);
        }
    }

    /** The kernel would make room by killing somebody. */
    private static void checkRoom(long size) throws IOException {
        String kib = ProcessFiles.field(ProcessFiles.host("meminfo"), "MemAvailable");
        long available = Long.parseLong(kib.replace(" kB", "")) << 10;
        if (size > available) {
            throw new IOException("mapping copies " + size + " bytes into memory, which has room for " + available
                    + ": read the file instead");
        }
    }
}
