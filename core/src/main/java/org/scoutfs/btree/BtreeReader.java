package org.scoutfs.btree;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.Block;
import org.scoutfs.block.BlockCache;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.error.StaleException;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.Key;
import org.scoutfs.format.Magic;

/**
 * Reads trees (spec/engine/btree-operations.md#operations-on-items and
 * spec/engine/btree-merges.md#operations-on-parents). Keeps no state: one object serves all threads and all trees of a
 * cache.
 *
 * <p>Trees whose root is stable need no lock. A tree with dirty blocks is read under what serialises its writer. Every
 * method throws {@link StaleException} when the tree was rewritten since the root was taken and blocks of it were used
 * again ({@link org.scoutfs.block.StaleCheck}), {@link CorruptionException} for a tree that cannot be, and whatever
 * {@link BlockCache#read} throws.
 */
public final class BtreeReader {
    private final BlockCache cache;
    private final BtreeCounters counters;

    public BtreeReader(BlockCache cache) {
        this.cache = cache;
        counters = BtreeCounters.of(cache.counters());
    }

    /** The item of this very key, or null. */
    public @Nullable BtreeItem lookup(BtreeRoot root, Key key) throws FsException {
        counters.lookup.increment();
        if (isEmpty(root)) {
            return null;
        }
        try (Block leaf = leaf(root, key)) {
            int link = find(leaf.data(), key);
            return link == 0 ? null : Node.item(leaf.data(), link);
        }
    }

    private int find(MemorySegment leaf, Key key) {
        counters.hashSearch.increment();
        return LeafHash.find(leaf, key);
    }

    /** The first item at or after {@code key}, or null. */
    public @Nullable BtreeItem next(BtreeRoot root, Key key) throws FsException {
        counters.next.increment();
        if (isEmpty(root)) {
            return null;
        }
        Path path = new Path();
        for (Key from = key; ; from = path.end.increment()) {
            try (Block leaf = leaf(root, from, path)) {
                int link = Node.ceiling(leaf.data(), from);
                if (link != 0) {
                    return Node.item(leaf.data(), link);
                }
                if (path.end.equals(Key.MAX)) {
                    return null;
                }
            }
        }
    }

    /** The last item at or before {@code key}, or null. */
    public @Nullable BtreeItem prev(BtreeRoot root, Key key) throws FsException {
        counters.prev.increment();
        if (isEmpty(root)) {
            return null;
        }
        Path path = new Path();
        for (Key from = key; ; from = path.start.decrement()) {
            try (Block leaf = leaf(root, from, path)) {
                int link = Node.floor(leaf.data(), from);
                if (link != 0) {
                    return Node.item(leaf.data(), link);
                }
                if (path.start.equals(Key.ZERO)) {
                    return null;
                }
            }
        }
    }

    /**
     * Shows the items within [start, end] of the one leaf that {@code key} belongs to, in order, until the visitor has
     * seen enough.
     *
     * @return the part of [start, end] that the leaf covers, whether the visitor saw all of it or not; all of it for an
     *     empty tree
     */
    public LeafRange readItems(BtreeRoot root, Key key, Key start, Key end, ItemVisitor visitor) throws FsException {
        if (isEmpty(root)) {
            return new LeafRange(start, end);
        }
        Path path = new Path();
        try (Block leaf = leaf(root, key, path)) {
            LeafRange range = new LeafRange(Key.max(start, path.start), Key.min(end, path.end));
            showRange(leaf.data(), range.start(), range.end(), visitor);
            return range;
        }
    }

    /** Starts reading the first block on the way to any key, if it is not cached. */
    public void readahead(BtreeRoot root) throws FsException {
        if (!isEmpty(root)) {
            cache.readahead(root.ref());
        }
    }

    /** Starts reading the leaf that {@code key} belongs to, if it is not cached. Reads its parents. */
    public void readahead(BtreeRoot root, Key key) throws FsException {
        if (isEmpty(root) || root.height() == 1) {
            readahead(root);
            return;
        }
        try (Block parent = descend(root, key, 1, null)) {
            int link = Node.ceiling(parent.data(), key);
            if (link != 0) {
                cache.readahead(Node.childBlkno(parent.data(), link));
            }
        }
    }

    /** Shows all items within [start, end] in order, until the visitor has seen enough. */
    public void forEach(BtreeRoot root, Key start, Key end, ItemVisitor visitor) throws FsException {
        if (isEmpty(root) || start.compareTo(end) > 0) {
            return;
        }
        Path path = new Path();
        path.readahead = 1;
        for (Key from = start; ; from = path.end.increment()) {
            try (Block leaf = leaf(root, from, path)) {
                if (!showRange(leaf.data(), from, end, visitor) || path.end.compareTo(end) >= 0) {
                    return;
                }
            }
        }
    }

    /** The keys below the last parent on the way to {@code key}; all keys if the tree is no higher than 2. */
    public LeafRange parentRange(BtreeRoot root, Key key) throws FsException {
        checkRoot(root);
        if (root.height() <= 2) {
            return LeafRange.ALL;
        }
        Path path = new Path();
        descend(root, key, 1, path).close();
        return new LeafRange(path.start, path.end);
    }

    /**
     * The last parent on the way to {@code key} as a root of height 2; the whole root if the tree is no higher than
     * that.
     */
    public BtreeRoot getParent(BtreeRoot root, Key key) throws FsException {
        checkRoot(root);
        if (root.height() <= 2) {
            return root;
        }
        try (Block parent = descend(root, key, 1, null)) {
            return new BtreeRoot(parent.reference(), 2);
        }
    }

    /**
     * The last key of a run of leaves that begins with the one that {@code key} belongs to: so many, or fewer if their
     * parent has no more. If the way to them cannot be read, the last key of what is unreadable. Reads no leaf of a
     * tree that has parents.
     */
    public Key endOfLeaves(BtreeRoot root, Key key, int leaves) {
        Path path = new Path();
        if (root.height() <= 1) {
            return Key.MAX;
        }
        try (Block parent = descend(root, key, 1, path)) {
            MemorySegment data = parent.data();
            int last = Node.ceiling(data, key);
            int next = last;
            for (int i = 0; i < leaves && next != 0; i++) {
                last = next;
                next = Node.next(data, next);
            }
            return last == 0 ? path.end : Node.key(data, last);
        } catch (FsException e) {
            return path.end;
        }
    }

    /** Number of blocks of the tree. Reads its parents, not its leaves. */
    public long countBlocks(BtreeRoot root) throws FsException {
        if (isEmpty(root)) {
            return 0;
        }
        return root.height() == 1
                ? 1
                : countBlocks(root.ref().blkno(), root.ref().seq(), root.height() - 1);
    }

    private long countBlocks(long blkno, long seq, int level) throws FsException {
        try (Block block = read(blkno, seq, level)) {
            MemorySegment data = block.data();
            if (level == 1) {
                return 1L + Node.count(data);
            }
            long blocks = 1;
            for (int link = Node.first(data); link != 0; link = Node.next(data, link)) {
                blocks += countBlocks(Node.childBlkno(data, link), Node.childSeq(data, link), level - 1);
            }
            return blocks;
        }
    }

    /** The greatest key that may be in each leaf, in order. Reads the tree's parents, not its leaves. */
    public List<Key> leafEnds(BtreeRoot root) throws FsException {
        List<Key> ends = new ArrayList<>();
        if (root.height() == 1) {
            ends.add(Key.MAX);
        } else if (!isEmpty(root)) {
            addLeafEnds(root.ref().blkno(), root.ref().seq(), root.height() - 1, ends);
        }
        return ends;
    }

    private void addLeafEnds(long blkno, long seq, int level, List<Key> ends) throws FsException {
        try (Block block = read(blkno, seq, level)) {
            MemorySegment data = block.data();
            for (int link = Node.first(data); link != 0; link = Node.next(data, link)) {
                if (level == 1) {
                    ends.add(Node.key(data, link));
                } else {
                    addLeafEnds(Node.childBlkno(data, link), Node.childSeq(data, link), level - 1, ends);
                }
            }
        }
    }

    /** The range of keys that belong below the block a walk ends at. */
    static final class Path {
        Key start = Key.ZERO;
        Key end = Key.MAX;
        /** The block that was read last, or could not be. */
        long blkno;

        int level;
        /** How many leaves after the one walked to will be wanted. */
        int readahead;
    }

    /** The pinned leaf for {@code key}, which the caller closes; the tree is not empty. */
    Block leaf(BtreeRoot root, Key key) throws FsException {
        return descend(root, key, 0, null);
    }

    private Block leaf(BtreeRoot root, Key key, Path path) throws FsException {
        return descend(root, key, 0, path);
    }

    /** The pinned block of {@code level} on the way to {@code key}, which the caller closes. */
    Block descend(BtreeRoot root, Key key, int level, @Nullable Path path) throws FsException {
        counters.walk.increment();
        BlockReference ref = root.ref();
        if (path != null) {
            path.start = Key.ZERO;
            path.end = Key.MAX;
            path.blkno = ref.blkno();
            path.level = root.height() - 1;
        }
        Block block = read(ref.blkno(), ref.seq(), root.height() - 1);
        for (int at = root.height() - 1; at > level; at--) {
            Block parent = block;
            try (parent) {
                MemorySegment data = parent.data();
                int link = Node.ceiling(data, key);
                if (link == 0) {
                    throw counters.noChild(parent.blkno(), at, key);
                }
                if (path != null) {
                    narrow(path, data, link, at);
                }
                block = read(Node.childBlkno(data, link), Node.childSeq(data, link), at - 1);
            }
        }
        return block;
    }

    /** Reads and verifies a block that is to have {@code level}; the caller closes it. */
    Block read(long blkno, long seq, int level) throws FsException {
        Block block;
        try {
            block = cache.read(blkno, seq, Magic.BTREE);
        } catch (StaleException e) {
            counters.staleRead.increment();
            throw e;
        }
        if (block.checked() != BlockCheck.passed(level)) {
            verify(block, level);
        }
        return block;
    }

    CorruptionException noChild(long blkno, int level, Key key) {
        return counters.noChild(blkno, level, key);
    }

    private void verify(Block block, int level) throws CorruptionException {
        boolean sane = false;
        try {
            BlockCheck.check(block);
            if (Node.level(block.data()) != level) {
                throw counters.wrongLevel(block, level);
            }
            sane = true;
        } finally {
            if (!sane) {
                block.close();
            }
        }
    }

    private void narrow(Path path, MemorySegment parent, int link, int level) {
        path.blkno = Node.childBlkno(parent, link);
        path.level = level - 1;
        path.end = Node.key(parent, link);
        int before = Node.prev(parent, link);
        if (before != 0) {
            path.start = Node.key(parent, before).increment();
        }
        int after = link;
        for (int i = 0; i < path.readahead && level == 1 && after != 0; i++) {
            after = Node.next(parent, after);
            if (after != 0) {
                cache.readahead(Node.childBlkno(parent, after));
            }
        }
    }

    /** Whether there are no blocks to read. */
    private static boolean isEmpty(BtreeRoot root) throws CorruptionException {
        checkRoot(root);
        return root.height() == 0;
    }

    static void checkRoot(BtreeRoot root) throws CorruptionException {
        BtreeCounters.checkRoot(root.ref().blkno(), root.height());
    }

    private static boolean showRange(MemorySegment leaf, Key start, Key end, ItemVisitor visitor) throws FsException {
        for (int link = Node.ceiling(leaf, start); link != 0; link = Node.next(leaf, link)) {
            Key key = Node.key(leaf, link);
            if (key.compareTo(end) > 0) {
                return true;
            }
            if (!show(leaf, link, key, visitor)) {
                return false;
            }
        }
        return true;
    }

    private static boolean show(MemorySegment leaf, int link, Key key, ItemVisitor visitor) throws FsException {
        return visitor.item(
                key,
                Node.seq(leaf, link),
                Node.flags(leaf, link),
                leaf,
                Node.valueOffset(leaf, link),
                Node.valueLength(leaf, link));
    }
}
