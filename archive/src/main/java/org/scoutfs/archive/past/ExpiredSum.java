package org.scoutfs.archive.past;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;

/**
 * Removes an outdated {@link GivenSum} (one given for an earlier data version) from a file that is about to be
 * restored. The restored file is a new inode without records, so the sum would apply again, and the file would never
 * count as archived.
 */
final class ExpiredSum {
    private ExpiredSum() {}

    /**
     * Returns the inode without the checksum that a user gave for an earlier data version; unchanged if it has no such
     * checksum.
     *
     * @param inode must still have its records
     */
    static CatalogInode removedFrom(long ino, CatalogInode inode) {
        if (inode.xattrs().stream().noneMatch(ExpiredSum::isGivenSum)) {
            return inode;
        }
        Map<String, String> attributes = new HashMap<>();
        inode.xattrs().forEach(xattr -> attributes.put(NameText.decode(xattr.name()), NameText.decode(xattr.value())));
        InodeItem item = inode.item();
        FileStat stat = new FileStat(item.mode(), 0, 0, 0, item.atime(), item.mtime(), 1, item.size(), ino, 0, 0, 0);
        FileFacts facts = new FileFacts(stat, item.dataVersion(), 0, Timespec.ZERO, attributes, List.of());
        return GivenSum.earlier(facts, item.dataVersion()).isEmpty()
                ? inode
                : inode.withXattrs(inode.xattrs().stream()
                        .filter(xattr -> !isGivenSum(xattr))
                        .toList());
    }

    private static boolean isGivenSum(CatalogInode.Xattr xattr) {
        return NameText.decode(xattr.name()).equals(FileFacts.GIVEN_SUM);
    }
}
