package org.scoutfs.archive.space;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeFile.Range;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceDemand;

/** Finds the parts of a file that its readers have read, or will not read next. */
final class ReadParts {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** The number of bytes that a recall may be staging for a waiting reader, from the reader's position on. */
    private static final long WINDOW_BYTES = 4 * PART;

    private ReadParts() {}

    /**
     * Returns the online ranges of a file that may be released, in ascending order. The stub stays online, and so does
     * all that each reader can read before it has to wait again.
     */
    static List<Range> of(VolumeFile file, long size, Stub stub, List<SpaceDemand.Use> readers) throws FsException {
        Range released = stub.released(size);
        List<Range> offline = file.offline(0, size);
        List<Range> left = released.from() < released.to() ? file.online(released.from(), released.to()) : List.of();
        for (SpaceDemand.Use reader : readers) {
            long from = reader.position() / PART * PART;
            long next = offline.stream()
                    .filter(range -> range.to() > reader.position())
                    .mapToLong(Range::from)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            long to = Math.max(next, Math.min(from, Long.MAX_VALUE - WINDOW_BYTES) + WINDOW_BYTES);
            left = without(left, from, to);
        }
        return left;
    }

    private static List<Range> without(List<Range> ranges, long from, long to) {
        List<Range> left = new ArrayList<>();
        for (Range range : ranges) {
            if (range.from() < from) {
                left.add(new Range(range.from(), Math.min(range.to(), from)));
            }
            if (range.to() > to) {
                left.add(new Range(Math.max(range.from(), to), range.to()));
            }
        }
        return left;
    }
}
