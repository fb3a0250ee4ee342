package org.scoutfs.archive.agent;

import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.format.VolumeLayout;

/**
 * The usage of a volume's data device. It can be read on any host, and without a store.
 *
 * @param usedBytes the space that files use
 * @param sums the totals of offline and of excluded contents; null until an agent has counted them
 * @param offer an agent's offer to make room; null unless an agent with watermarks has run
 * @param waiting the mounts on which programs are waiting for space, or were a few seconds ago; each is given by the
 *     first {@link #RID_DIGITS} digits of its rid
 */
public record DiskState(
        long fsid,
        long usedBytes,
        @Nullable ContentSums sums,
        @Nullable SpaceOffer offer,
        SortedSet<String> waiting) {
    /** The number of digits of a mount's rid that an agent's mark contains. */
    public static final int RID_DIGITS = 6;

    private static final Pattern DEMAND =
            Pattern.compile(Pattern.quote(SpaceDemand.PREFIX) + ".*\\.(\\p{XDigit}{" + RID_DIGITS + "})\\p{XDigit}*");

    /**
     * Reads the state of a volume's data device.
     *
     * @throws FsException EPERM unless the caller is root
     */
    public static DiskState of(Volume volume) throws FsException {
        Volume.Space space = volume.space();
        long used =
                Math.max(0, space.totalBytes() - space.freeBytes() - VolumeLayout.FIRST_DATA_BLKNO * VolumeFile.BLOCK);
        SortedSet<String> waiting = new TreeSet<>();
        VolumeIndexes indexes = volume.indexes();
        Map<String, String> marks = volume.rootMarks(SpaceOffer.FAMILY);
        marks.forEach((name, text) -> {
            Matcher mount = DEMAND.matcher(name);
            SpaceDemand demand = SpaceDemand.parse(text);
            if (mount.matches() && demand != null && demand.urgent()) {
                waiting.add(mount.group(1));
            }
        });
        return new DiskState(
                volume.fsid(),
                used,
                ContentSums.read(volume, indexes),
                SpaceOffer.parse(marks.get(SpaceOffer.NAME)),
                waiting);
    }
}
