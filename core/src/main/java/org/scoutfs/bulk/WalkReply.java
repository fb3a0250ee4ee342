package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/**
 * What a walk answers.
 *
 * <pre>
 * off len field
 *   0   4 bytes of entries
 *   4   4 bytes of the place where it goes on; 0: everything was seen
 *   8   8 files removed
 *  16   8 directories removed
 *  24   8 blocks of 4 KiB that were in those files
 *  32     {@link BulkEntry}s, {@link WalkPlace}
 * </pre>
 */
public final class WalkReply {
    public static final int HEADER = 32;

    private final MemorySegment to;
    private final LongSupplier placeBytes;
    private long used = HEADER;
    long files;
    long directories;
    long blocks;

    /** @param placeBytes what the place where the walk goes on will need at most */
    WalkReply(MemorySegment to, LongSupplier placeBytes) {
        this.to = to;
        this.placeBytes = placeBytes;
    }

    boolean isEmpty() {
        return used == HEADER;
    }

    boolean hasRoom(long bytes) {
        return used + bytes <= to.byteSize() - placeBytes.getAsLong();
    }

    TreeWalk.Taken add(BulkEntry entry) {
        if (!hasRoom(entry.bytes())) {
            return TreeWalk.Taken.NO;
        }
        used = entry.write(to, used);
        return TreeWalk.Taken.YES;
    }

    /** @return bytes in all */
    int finish(WalkPlace place) {
        long bytes = place.bytes();
        Le.put32(to, 0, (int) (used - HEADER));
        Le.put32(to, 4, (int) bytes);
        Le.put64(to, 8, files);
        Le.put64(to, 16, directories);
        Le.put64(to, 24, blocks);
        place.write(to, used);
        return (int) (used + bytes);
    }

    /** What was answered, as a caller reads it. */
    public record Answer(List<BulkEntry> entries, long files, long directories, long blocks, MemorySegment next) {}

    /** Entries keep their data where it is. */
    public static Answer read(MemorySegment from) throws FsException {
        long end = HEADER + Le.u32(from, 0);
        List<BulkEntry> entries = new ArrayList<>();
        for (long at = HEADER; at < end; at += BulkEntry.bytesAt(from, at)) {
            entries.add(BulkEntry.read(from, at));
        }
        return new Answer(
                entries, Le.u64(from, 8), Le.u64(from, 16), Le.u64(from, 24), from.asSlice(end, Le.u32(from, 4)));
    }
}
