package org.scoutfs.archive.review;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * The sums of contents that neither the used space nor a backlog shows. Each file adds its blocks with a mark, so a sum
 * follows removals and snapshots by itself, and costs one lookup.
 *
 * @param offlineBytes what only the stores have
 * @param excludedBytes what is on the data device, and is kept out of all stores by a rule
 */
public record ContentSums(long offlineBytes, long excludedBytes) {
    /** The first number of both totals. The second one tells them apart. */
    private static final long TOTAL = IndexMark.Kind.ONLINE.major();

    private static final String OFFLINE = Marks.TOTAL + "offline." + TOTAL + ".0.0";
    private static final String EXCLUDED = Marks.TOTAL + "excluded." + TOTAL + ".1.0";

    /** Returns null until the review has counted all files. */
    public static @Nullable ContentSums read(Volume volume, VolumeIndexes indexes) throws FsException {
        if (!ReviewPosition.read(volume).hasSums()) {
            return null;
        }
        List<XattrTotal> totals = indexes.totals(TOTAL, 0, 0, 2);
        return new ContentSums(bytes(totals, 0), bytes(totals, 1));
    }

    private static long bytes(List<XattrTotal> totals, long second) {
        long blocks = totals.stream()
                .filter(total -> total.a() == TOTAL && total.b() == second && total.c() == 0)
                .mapToLong(XattrTotal::total)
                .sum();
        return Math.clamp(blocks, 0, Long.MAX_VALUE / VolumeFile.BLOCK) * VolumeFile.BLOCK;
    }

    /** Returns the change by which a file counts with so many offline blocks; none if it does. */
    public static List<AttributeChange> offline(FileFacts file, long blocks) {
        return change(file, OFFLINE, blocks);
    }

    /** As {@link #offline}, for the blocks that a rule keeps out of all stores. */
    static List<AttributeChange> excluded(FileFacts file, long blocks) {
        return change(file, EXCLUDED, blocks);
    }

    private static List<AttributeChange> change(FileFacts file, String name, long blocks) {
        String value = blocks == 0 ? null : Long.toString(blocks);
        return Objects.equals(value, file.attribute(name))
                ? List.of()
                : List.of(new AttributeChange(file.ino(), name, value));
    }
}
