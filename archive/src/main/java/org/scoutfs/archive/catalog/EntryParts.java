package org.scoutfs.archive.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.DirentType;

/** Says which records of entries belong to a directory. A state may have others, which are left from before. */
public final class EntryParts {
    private EntryParts() {}

    /** Returns the part numbers of these records, as ranges; none if the inode is not a directory. */
    public static List<CatalogInode.Run> of(@Nullable CatalogInode inode) {
        return inode == null
                        || inode.runs() == null
                        || !DirentType.DIRECTORY.isOf(inode.item().mode())
                ? List.of()
                : inode.runs();
    }

    public static boolean contains(List<CatalogInode.Run> parts, long part) {
        return parts.stream().anyMatch(run -> Long.compareUnsigned(part - run.first(), run.count()) < 0);
    }
}
