package org.scoutfs.archive.catalog;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;

/**
 * Recognizes the files that have only been released, staged or marked since the catalog got their records. Nothing that
 * is read from a catalog depends on that, so they need no new ones. This optimization saves compressing, storing and
 * merging them ({@code bench/run transfers small}). Not thread-safe.
 *
 * <p>It keeps 64 bits of checksums for each of the last half million files, and a file may evict another. A user cannot
 * choose a change with the same checksums, because they cover the nanoseconds of its ctime.
 */
final class UnchangedFiles {
    private static final int SLOTS = 1 << 19;

    private final long[] checksums = new long[SLOTS];

    /** Returns whether an inode's record has no news since the last call for that inode, and remembers it. */
    boolean isSame(CatalogRecord record) throws CorruptionException {
        InodeItem item = CatalogInode.itemOf(record.value());
        if (!Modes.isRegular(item.mode())) {
            return false;
        }
        item.setOnlineBlocks(item.onlineBlocks() + item.offlineBlocks());
        item.setOfflineBlocks(0);
        item.setMetaSeq(0);
        item.setVersion(0);
        item.setNextXattrId(0);
        long checksum = checksum(record.ino(), CatalogInode.withItem(record.value(), item));
        int slot = slot(record.ino());
        boolean same = checksums[slot] == checksum;
        checksums[slot] = checksum;
        return same;
    }

    void forget(long ino) {
        checksums[slot(ino)] = 0;
    }

    void clear() {
        Arrays.fill(checksums, 0);
    }

    private static int slot(long ino) {
        return (int) ino & SLOTS - 1;
    }

    private static long checksum(long ino, byte[] value) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(ino).array();
        CRC32 high = new CRC32();
        high.update(number);
        high.update(value);
        CRC32C low = new CRC32C();
        low.update(number);
        low.update(value);
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}
