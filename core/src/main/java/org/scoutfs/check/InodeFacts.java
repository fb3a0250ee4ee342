package org.scoutfs.check;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Le;
import org.scoutfs.format.Limits;

/** What the items of one inode add up to. One thread. */
final class InodeFacts {
    final long ino;

    @Nullable
    InodeItem inode;

    long entries;
    long entriesBytes;
    long subdirectories;
    long backrefs;
    /** The last directory that has a name for it; 0 for none. */
    long parent;

    long online;
    long offline;
    long extentEnd;
    long symlinkBytes;
    boolean symlinkBroken;
    /** Whether its last part has the NUL that ends the target. */
    boolean symlinkEnds;

    private int symlinkLast = -1;
    private long onlineEnd;
    private long offlineEnd;

    InodeFacts(long ino) {
        this.ino = ino;
    }

    /** What entries have to say that it is: {@link CrossReferences.Entry#NO_INODE} if it has no inode item. */
    int entryType() {
        InodeItem item = inode;
        return item == null
                ? CrossReferences.Entry.NO_INODE
                : DirentType.ofMode(item.mode()).map(DirentType::code).orElse(CrossReferences.Entry.UNKNOWN);
    }

    void symlink(Key key, MemorySegment block, long off, int len) {
        boolean next = key.second() == symlinkLast + 1;
        boolean previousFull = symlinkBytes % Limits.ITEM_VALUE_MAX == 0;
        int nul = 0;
        while (nul < len && Le.u8(block, off + nul) != 0) {
            nul++;
        }
        if (!next || !previousFull || nul < len - 1) {
            symlinkBroken = true;
        }
        symlinkLast = (int) key.second();
        symlinkBytes += len;
        symlinkEnds = nul == len - 1;
        if (nul == len && len < Limits.ITEM_VALUE_MAX) {
            symlinkBroken = true;
        }
    }

    void extent(Key key, DataExtentValue extent, DataClaims data, CheckReport report) {
        long len = key.third();
        long start = key.second() - len + 1;
        boolean sane = len > 0
                && start >= 0
                && start >= extentEnd
                && key.second() <= Limits.LAST_DATA_BLOCK
                && (extent.flags() & ~3) == 0
                && (extent.blkno() != 0 || extent.flags() != 0);
        if (!sane) {
            report.dataIsUncertain("an extent of inode %d is damaged".formatted(ino));
            String problem = "inode %d: extent %d+%d to %d with flags %x"
                    .formatted(ino, start, len, extent.blkno(), extent.flags());
            if (len == 0 || (extent.blkno() == 0 && extent.flags() == 0)) {
                report.separate("%s", problem);
                report.repairable(new Damage.EmptyExtent(key));
            } else {
                report.found(problem);
            }
            return;
        }
        extentEnd = start + len;
        if (extent.blkno() != 0) {
            data.claim(extent.blkno(), len, this, report);
        }
        if (extent.isOnline()) {
            online += len;
            onlineEnd = extentEnd;
        } else if (extent.isOffline()) {
            offline += len;
            offlineEnd = extentEnd;
        }
    }

    /**
     * The block behind the last one that must have contents, here or in an archive. To release blocks that were only
     * reserved leaves them offline, also behind the end of the file; they go with the last block that is online
     * (spec/filesystem/archive.md#release).
     */
    long contentsEnd() {
        return online == 0 ? offlineEnd : onlineEnd;
    }

    /** As an owner of data blocks. */
    @Override
    public String toString() {
        return "inode " + ino;
    }
}
