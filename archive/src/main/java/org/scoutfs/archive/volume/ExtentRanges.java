package org.scoutfs.archive.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/** Computes from a file's extents which of its bytes are offline or online. */
final class ExtentRanges {
    private static final int EXTENTS = 512;
    private static final int FEW_EXTENTS = 8;

    private ExtentRanges() {}

    /** Reads the extents of a file. */
    @FunctionalInterface
    interface Extents {
        /** Returns up to {@code most} extents of a range of the file. */
        List<MappedExtent> from(long offset, long bytes, int most) throws FsException;
    }

    static List<VolumeFile.Range> offline(long from, long to, Extents source) throws FsException {
        return between(from, to, source, MappedExtent::offline, Integer.MAX_VALUE);
    }

    static List<VolumeFile.Range> online(long from, long to, Extents source) throws FsException {
        return between(from, to, source, extent -> !extent.offline(), Integer.MAX_VALUE);
    }

    /** Implements {@link VolumeFile#nextData} for a file of the given size. */
    static long nextData(long offset, long size, Extents source) throws FsException {
        List<VolumeFile.Range> first = between(offset, size, source, extent -> !extent.unwritten(), 1);
        return first.isEmpty() ? -1 : first.getFirst().from();
    }

    private static List<VolumeFile.Range> between(
            long from, long to, Extents source, Predicate<MappedExtent> wanted, int enough) throws FsException {
        int batch = enough == 1 ? FEW_EXTENTS : EXTENTS;
        List<VolumeFile.Range> found = new ArrayList<>();
        for (long at = from; at < to && found.size() < enough; ) {
            List<MappedExtent> extents = source.from(at, to - at, batch);
            for (MappedExtent extent : extents) {
                long end = extent.logical() + extent.length();
                if (wanted.test(extent) && end > at) {
                    found.add(new VolumeFile.Range(Math.max(at, extent.logical()), Math.min(to, end)));
                }
                at = Math.max(at, end);
            }
            if (extents.size() < batch) {
                break;
            }
        }
        return found;
    }
}
