package org.scoutfs.archive.rules;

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
 * The totals of offline and of excluded contents, which neither the used space nor a backlog shows. Each file adds its
 * blocks through a mark, so a total follows removals and snapshots automatically, and reading it costs one lookup.
 *
 * @param offlineBytes the bytes that are only in the stores
 * @param excludedBytes the bytes on the data device that a rule excludes from all stores
 */
public record ContentSums(long offlineBytes, long excludedBytes) {
    /** The first number in the keys of both totals. The second number distinguishes them. */
    private static final long TOTAL = IndexMark.Kind.ONLINE.major();

    private static final String OFFLINE = Marks.TOTAL + "offline." + TOTAL + ".0.0";

    /** The mark by which a file adds to the excluded contents. */
    public static final String EXCLUDED = Marks.TOTAL + "excluded." + TOTAL + ".1.0";

    /** Reads the totals from the volume. Returns null until the review has counted all files. */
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

    /** Returns the change that makes a file count with this number of offline blocks; empty if it already does. */
    public static List<AttributeChange> offline(FileFacts file, long blocks) {
        return change(file, OFFLINE, blocks);
    }

    /**
     * Returns the change that makes a file count with this number of blocks that a rule excludes from all stores; empty
     * if it already does.
     */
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
