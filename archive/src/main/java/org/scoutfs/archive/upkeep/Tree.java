package org.scoutfs.archive.upkeep;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/** One state, with the inodes to which a path leads. Its records may still have removed ones. Not thread-safe. */
final class Tree {
    final CatalogLookup lookup;
    private @Nullable InodeSet inodes;

    Tree(CatalogLookup lookup) {
        this.lookup = lookup;
    }

    boolean has(long ino) throws FsException, IOException {
        return inodes().contains(ino);
    }

    /** The first call reads all directories, in the order of their numbers as far as it can. */
    InodeSet inodes() throws FsException, IOException {
        if (inodes != null) {
            return inodes;
        }
        InodeSet found = new InodeSet();
        InodeSet unread = new InodeSet();
        unread.add(CatalogLookup.ROOT.ino());
        for (long ino = unread.next(0); ino != 0; ino = unread.next(unread.next(ino) == 0 ? 0 : ino)) {
            unread.remove(ino);
            lookup.entries(ino, entry -> {
                if (entry.ino() != 0 && found.add(entry.ino()) && entry.type() == DirentType.DIRECTORY.code()) {
                    unread.add(entry.ino());
                }
                return true;
            });
        }
        inodes = found;
        return found;
    }
}
