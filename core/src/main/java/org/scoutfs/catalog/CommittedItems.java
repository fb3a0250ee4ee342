package org.scoutfs.catalog;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.btree.TreeCursor;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BtreeBlock;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Le;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;

/**
 * The items that a commit has left, in key order: of all versions in {@code fs_root} and the log trees the newest, and
 * none if that is a deletion (spec/format/item-forest.md#the-current-version-of-an-item). Not for totals, which add up.
 *
 * <p>Every method that moves throws {@link org.scoutfs.error.StaleException} if a block on the way is not what its
 * reference says. One thread.
 */
final class CommittedItems implements AutoCloseable {
    private final CommittedTree fs;
    private final List<CommittedTree> logs = new ArrayList<>();
    /** Those that have items in the range. {@code fs_root} comes first: of equal seqs, its item is taken. */
    private final List<TreeCursor> present = new ArrayList<>();

    private Key last = Key.MAX;
    private @Nullable TreeCursor newest;

    /**
     * @param fsCache for {@code fs_root}
     * @param logCache for log trees
     * @param readaheadLeaves of {@code fs_root}
     */
    CommittedItems(Commit commit, BlockCache fsCache, BlockCache logCache, int readaheadLeaves) {
        fs = new CommittedTree(fsCache, commit.superBlock().fsRoot(), BlockReference.ZERO, readaheadLeaves);
        for (LogTrees log : commit.logs()) {
            if (!log.itemRoot().isEmpty()) {
                logs.add(new CommittedTree(logCache, log.itemRoot(), log.bloomRef(), Integer.signum(readaheadLeaves)));
            }
        }
    }

    /** Goes to the first item of a range; false if there is none. */
    boolean seek(Key start, Key end) throws FsException {
        begin(end);
        place(fs, start);
        for (CommittedTree log : logs) {
            place(log, start);
        }
        return settle();
    }

    /** Goes to the item of an inode; false if there is none. Its other items follow. */
    boolean seekInode(long ino) throws FsException {
        Key start = Keys.inode(ino);
        begin(endOf(ino, Types.DATA_EXTENT));
        place(fs, start);
        for (CommittedTree log : logs) {
            if (log.mayHave(ino)) {
                place(log, start);
            }
        }
        return settle() && key().equals(start);
    }

    private static Key endOf(long ino, int type) {
        return new Key(Zones.FS, ino, type, -1, -1, 255);
    }

    private void begin(Key end) {
        last = end;
        newest = null;
        present.clear();
    }

    private void place(CommittedTree tree, Key start) throws FsException {
        if (tree.cursor.seek(start, last) != null) {
            present.add(tree.cursor);
        }
    }

    /** Goes on to the next item of the range; false if there is none. */
    boolean next() throws FsException {
        step(key());
        return settle();
    }

    /** Leaves out what is before a key; false if the range has nothing from there on. */
    boolean skipTo(Key to) throws FsException {
        if (to.compareTo(last) > 0) {
            newest = null;
            return false;
        }
        for (TreeCursor tree : present) {
            Key at = tree.key();
            if (at != null && at.compareTo(to) < 0) {
                tree.seek(to, last);
            }
        }
        return settle();
    }

    private void step(Key from) throws FsException {
        for (int i = 0; i < present.size(); i++) {
            TreeCursor tree = present.get(i);
            Key at = tree.key();
            if (at != null && at.compareTo(from) == 0) {
                tree.next();
            }
        }
    }

    private boolean settle() throws FsException {
        while (true) {
            TreeCursor found = null;
            Key least = Key.MAX;
            for (int i = 0; i < present.size(); i++) {
                TreeCursor tree = present.get(i);
                Key at = tree.key();
                if (at == null) {
                    continue;
                }
                int order = at.compareTo(least);
                if (found == null || order < 0 || (order == 0 && Long.compareUnsigned(tree.seq(), found.seq()) > 0)) {
                    found = tree;
                    least = at;
                }
            }
            newest = found;
            if (found == null) {
                return false;
            }
            if ((found.flags() & BtreeBlock.ITEM_FLAG_DELETION) == 0) {
                return true;
            }
            step(least);
        }
    }

    private TreeCursor item() {
        TreeCursor item = newest;
        if (item == null) {
            throw new IllegalStateException("there is no item");
        }
        return item;
    }

    /** Key of the current item. */
    Key key() {
        Key key = item().key();
        if (key == null) {
            throw new IllegalStateException("there is no item");
        }
        return key;
    }

    /** Whether there is a current item, and it is one of this inode and type. */
    boolean isAt(long ino, int type) {
        TreeCursor item = newest;
        Key key = item == null ? null : item.key();
        return key != null && key.zone() == Zones.FS && key.first() == ino && key.type() == type;
    }

    /** What has the current item's value, valid until this moves. */
    MemorySegment block() {
        return item().block();
    }

    long valueOffset() {
        return item().valueOffset();
    }

    int valueLength() {
        return item().valueLength();
    }

    /** A copy of the current item's value. */
    byte[] value() {
        return Le.bytes(block(), valueOffset(), valueLength());
    }

    /** Starts reading what there is of an inode. */
    void readahead(long ino) throws FsException {
        Key key = Keys.inode(ino);
        fs.readahead(key);
        for (CommittedTree log : logs) {
            if (log.mayHave(ino)) {
                log.readahead(key);
            }
        }
    }

    /**
     * Reads what log trees have of an inode, so that it is cached: mounts may use blocks of their log trees again
     * within milliseconds, and those of {@code fs_root} only after a merge.
     */
    void loadChanges(long ino) throws FsException {
        for (CommittedTree log : logs) {
            if (log.mayHave(ino)) {
                log.load(Keys.inode(ino), endOf(ino, Types.XATTR));
                log.load(Keys.readdir(ino, 0), endOf(ino, Types.READDIR));
                log.load(Keys.symlink(ino, 0), endOf(ino, Types.DATA_EXTENT));
            }
        }
    }

    /** Gives the blocks back. */
    @Override
    public void close() {
        newest = null;
        present.clear();
        fs.close();
        logs.forEach(CommittedTree::close);
    }
}
