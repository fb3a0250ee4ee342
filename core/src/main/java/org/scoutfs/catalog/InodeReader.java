package org.scoutfs.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Limits;
import org.scoutfs.format.Marks;
import org.scoutfs.format.Types;
import org.scoutfs.format.XattrHeader;
import org.scoutfs.fs.Modes;

/** Makes the records of one inode after the other from the items of a commit. One thread. */
final class InodeReader {
    private static final int BLOCK_SHIFT = 12;

    private final CommittedItems items;
    private final EntryReader entries;
    private final long formatVersion;
    private final CatalogSource.Visitor visitor;

    InodeReader(CommittedItems items, EntryReader entries, long formatVersion, CatalogSource.Visitor visitor) {
        this.items = items;
        this.entries = entries;
        this.formatVersion = formatVersion;
        this.visitor = visitor;
    }

    /**
     * Gives the records of the inode whose item is the current one. Afterwards the current item is one of those behind
     * it. An inode without links is left out: nobody finds it, and its items may be half removed.
     *
     * @return its meta_seq
     */
    long give() throws FsException, IOException {
        long ino = items.key().first();
        int length = items.valueLength();
        if (!InodeItem.isSize(length)) {
            throw damaged(ino, "its item has " + length + " bytes");
        }
        InodeItem item = InodeItem.read(items.block(), items.valueOffset(), length);
        items.next();
        if (item.nlink() == 0) {
            return item.metaSeq();
        }
        List<CatalogInode.Xattr> xattrs = xattrs(ino);
        byte[] target = null;
        List<CatalogInode.Run> runs = null;
        if (Modes.isDirectory(item.mode())) {
            runs = entries.give(items, ino, item);
        } else if (Modes.isSymlink(item.mode())) {
            target = target(ino, item.size());
        } else if (Modes.isRegular(item.mode())) {
            runs = blocks(ino, item.size());
        }
        CatalogInode inode = new CatalogInode(item, xattrs, target, runs);
        visitor.record(new CatalogRecord(ino, CatalogRecord.Kind.INODE, 0, inode.encode(formatVersion)));
        return item.metaSeq();
    }

    private List<CatalogInode.Xattr> xattrs(long ino) throws FsException {
        List<CatalogInode.Xattr> xattrs = new ArrayList<>();
        while (items.isAt(ino, Types.XATTR)) {
            CatalogInode.Xattr xattr = xattr(ino);
            if (Marks.isInCatalog(xattr.name())) {
                xattrs.add(xattr);
            }
        }
        return xattrs;
    }

    /** Joins the parts of the extended attribute that begins with the current item. */
    private CatalogInode.Xattr xattr(long ino) throws FsException {
        Key first = items.key();
        if (first.fourth() != 0 || items.valueLength() < XattrHeader.SIZE) {
            throw damaged(ino, "extended attribute " + first + " has no beginning");
        }
        XattrHeader header = XattrHeader.read(items.block(), items.valueOffset());
        byte[] all = new byte[header.totalBytes()];
        int done = 0;
        for (int part = 0; done < all.length; part++) {
            Key key = new Key(first.zone(), ino, first.type(), first.second(), first.third(), part);
            done += part(ino, key, all, done);
        }
        int value = XattrHeader.SIZE + header.nameLen();
        return new CatalogInode.Xattr(
                Arrays.copyOfRange(all, XattrHeader.SIZE, value), Arrays.copyOfRange(all, value, all.length));
    }

    /**
     * Copies the current item, which must be the one with this key, and goes on to the next. Returns how many bytes it
     * has.
     */
    private int part(long ino, Key key, byte[] all, int done) throws FsException {
        int expected = Math.min(Limits.ITEM_VALUE_MAX, all.length - done);
        if (!items.isAt(ino, key.type()) || items.key().compareTo(key) != 0 || items.valueLength() != expected) {
            throw damaged(ino, "there is no item " + key + " of " + expected + " bytes");
        }
        MemorySegment.copy(items.block(), ValueLayout.JAVA_BYTE, items.valueOffset(), all, done, expected);
        items.next();
        return expected;
    }

    /** @param size with the NUL that the volume stores behind the target */
    private byte[] target(long ino, long size) throws FsException {
        if (size < 1 || size > Limits.SYMLINK_MAX) {
            throw damaged(ino, "a symbolic link of " + size + " bytes");
        }
        byte[] all = new byte[(int) size];
        items.skipTo(Keys.symlink(ino, 0));
        int done = 0;
        for (int part = 0; done < all.length; part++) {
            done += part(ino, Keys.symlink(ino, part), all, done);
        }
        return Arrays.copyOf(all, all.length - 1);
    }

    /**
     * Where a regular file has contents, here or in an archive. Blocks that are only reserved are read as zeros, as
     * holes are.
     */
    private @Nullable List<CatalogInode.Run> blocks(long ino, long size) throws FsException, IOException {
        long end = (size >>> BLOCK_SHIFT) + ((size & ((1 << BLOCK_SHIFT) - 1)) == 0 ? 0 : 1);
        // Holes that are filled here are read as zeros.
        RunList runs = new RunList(RunList.MOST, (first, count) -> {});
        items.skipTo(Keys.dataExtent(ino, 0, 0));
        while (items.isAt(ino, Types.DATA_EXTENT)) {
            long behind = items.key().second() + 1;
            long first = behind - items.key().third();
            if (first >= end) {
                break;
            }
            if (items.valueLength() != DataExtentValue.SIZE) {
                throw damaged(ino, "extent " + items.key() + " has " + items.valueLength() + " bytes");
            }
            DataExtentValue extent = DataExtentValue.read(items.block(), items.valueOffset());
            if (extent.isOnline() || extent.isOffline()) {
                runs.add(first, Math.min(behind, end) - first);
            }
            items.next();
        }
        return runs.isAll(end) ? null : runs.runs();
    }

    static CorruptionException damaged(long ino, String what) {
        return new CorruptionException("inode " + Long.toUnsignedString(ino) + " is damaged: " + what
                + "; unmount the volume everywhere, then 'scoutfs check' shows more");
    }
}
