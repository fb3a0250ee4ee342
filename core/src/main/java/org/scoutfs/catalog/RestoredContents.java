package org.scoutfs.catalog;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.OfflineVersion;

/** What becomes of the contents of regular files that are only in a store. */
final class RestoredContents {
    private static final int BLOCK_SHIFT = 12;
    private static final byte[] OFFLINE_VERSION = OfflineVersion.NAME.getBytes(StandardCharsets.US_ASCII);

    private RestoredContents() {}

    /**
     * Gives a file the version that the store has.
     *
     * @param item of the file as it was; size, version, time of change and blocks follow
     * @param runs where the file had blocks, null if everywhere
     * @param stored null if the store has nothing of it
     * @return where it has blocks now, all of them offline
     */
    static List<CatalogInode.Run> release(
            InodeItem item, @Nullable List<CatalogInode.Run> runs, VolumeRestore.Contents.@Nullable Version stored) {
        item.setOnlineBlocks(0);
        item.setOfflineBlocks(0);
        if (stored == null) {
            if (item.size() != 0) {
                item.setSize(0);
                // A program that knows the version that is lost must not take these contents for it.
                item.setDataVersion(item.dataVersion() + 1);
            }
            return List.of();
        }
        boolean same = stored.size() == item.size() && stored.dataVersion() == item.dataVersion();
        item.setSize(stored.size());
        item.setDataVersion(stored.dataVersion());
        if (!same) {
            // else the time may have been set after the file was archived
            item.setMtime(stored.mtime());
        }
        long blocks = (stored.size() + (1 << BLOCK_SHIFT) - 1) >>> BLOCK_SHIFT;
        // Of other contents nobody knows the holes.
        List<CatalogInode.Run> offline =
                runs != null && same ? within(runs, blocks) : within(List.of(new CatalogInode.Run(0, blocks)), blocks);
        long sum = 0;
        for (CatalogInode.Run run : offline) {
            sum += run.count();
        }
        item.setOfflineBlocks(sum);
        return offline;
    }

    /** All but the {@link OfflineVersion}: the offline blocks are now of the version that the file was given. */
    static List<CatalogInode.Xattr> xattrs(CatalogInode inode) {
        return inode.xattrs().stream()
                .filter(xattr -> !Arrays.equals(xattr.name(), OFFLINE_VERSION))
                .toList();
    }

    /** Blocks behind the end were only reserved. */
    private static List<CatalogInode.Run> within(List<CatalogInode.Run> runs, long blocks) {
        if (runs.isEmpty()
                || (blocks != 0 && runs.getLast().first() + runs.getLast().count() <= blocks)) {
            return runs;
        }
        return runs.stream()
                .filter(run -> run.first() < blocks)
                .map(run -> new CatalogInode.Run(run.first(), Math.min(run.count(), blocks - run.first())))
                .toList();
    }
}
