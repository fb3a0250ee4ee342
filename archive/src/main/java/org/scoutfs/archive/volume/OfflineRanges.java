package org.scoutfs.archive.volume;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/** Which bytes of a file are offline, from its extents. */
final class OfflineRanges {
    private static final int EXTENTS = 512;

    private OfflineRanges() {}

    /** Gives extents of a file. */
    @FunctionalInterface
    interface Extents {
        /** Those from a place on, as many as there are or {@code most}. */
        List<MappedExtent> from(long offset, long bytes, int most) throws FsException;
    }

    static List<VolumeFile.Range> between(long from, long to, Extents source) throws FsException {
        List<VolumeFile.Range> found = new ArrayList<>();
        for (long at = from; at < to; ) {
            List<MappedExtent> extents = source.from(at, to - at, EXTENTS);
            for (MappedExtent extent : extents) {
                long end = extent.logical() + extent.length();
                if (extent.offline() && end > at) {
                    found.add(new VolumeFile.Range(Math.max(at, extent.logical()), Math.min(to, end)));
                }
                at = Math.max(at, end);
            }
            if (extents.size() < EXTENTS) {
                break;
            }
        }
        return found;
    }
}
