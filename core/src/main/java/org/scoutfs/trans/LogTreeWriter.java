package org.scoutfs.trans;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.alloc.DataAllocator;
import org.scoutfs.alloc.FreedLately;
import org.scoutfs.alloc.ListAllocator;
import org.scoutfs.block.Block;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.BlockWriter;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.btree.BtreeWriter;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocListHead;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BloomBlock;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.Magic;
import org.scoutfs.format.SrchEntry;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.srch.SrchFileWriter;

/**
 * The mount's log tree in the open transaction: bloom bits, srch entries, data space and inode count, which change
 * during holds, and the item tree, which only the commit changes. Public methods are for callers under a transaction
 * hold and safe for all threads.
 *
 * <p>One object per mount; {@link #open} gives it each transaction's {@code log_trees}. The item tree has a writer of
 * its own, so that its blocks can be written while holders make others dirty.
 */
public final class LogTreeWriter {
    /** Trees up to this height have their leaves counted; a log tree is to be finalized when it reaches it. */
    private static final int MAX_KNOWN_HEIGHT = 3;

    private final BlockCache blocks;
    private final Counters counters;
    private final Counter bloomSets;
    private final LongSupplier totalDataBlocks;
    private volatile long knownDataBlocks;
    private final DataAllocator data;
    private final BtreeReader reader;
    private final BlockWriter writer = new BlockWriter();
    /** Of the item tree. */
    private final BlockWriter itemWriter = new BlockWriter();

    /** Of the metadata blocks that this mount was given. */
    private final FreedLately freedLately = new FreedLately();

    private final AtomicLong inodeCountDelta = new AtomicLong();

    /** Who has one of these may wait for the device. */
    private final ReentrantLock bloomLock = new ReentrantLock();

    private final ReentrantLock srchLock = new ReentrantLock();

    @GuardedBy("bloomLock")
    private BlockReference bloomRef = BlockReference.ZERO;

    @GuardedBy("srchLock")
    private @Nullable SrchFileWriter srch;

    /** Changes whenever the bits that locks remember to have set are not in the present bloom block. */
    private final AtomicLong bloomEpoch = new AtomicLong();

    private volatile LogTrees received = LogTrees.EMPTY;
    private volatile ListAllocator alloc;
    private volatile @Nullable BtreeWriter items;
    private volatile CountedBlocks itemBlocks;
    private volatile Ahead ahead = Ahead.NOTHING;
    private volatile @Nullable TouchedLeaves leaves;

    /** What was inserted ahead of the commit, and the blocks that the item tree had taken by then. */
    private record Ahead(long bytes, long allocated, long freed) {
        static final Ahead NOTHING = new Ahead(0, 0, 0);
    }

    /** @param totalDataBlocks of the data device as the super block has it; may grow */
    LogTreeWriter(BlockCache blocks, LongSupplier totalDataBlocks, Counters counters) {
        this.blocks = blocks;
        this.counters = counters;
        this.bloomSets = counters.get("forest_set_bloom_bits");
        this.totalDataBlocks = totalDataBlocks;
        this.data = new DataAllocator(blocks, counters);
        this.reader = new BtreeReader(blocks);
        this.alloc = new ListAllocator(blocks, writer, counters, AllocListHead.EMPTY, AllocListHead.EMPTY);
        this.itemBlocks = new CountedBlocks(alloc);
    }

    /**
     * Sets the bloom bits of the lock's range unless this log tree has them; before each change of an item under the
     * lock.
     */
    public void coverRange(ClusterLock lock) throws FsException {
        if (lock.bloomEpoch() != bloomEpoch.get()) {
            addBloomBits(lock);
        }
    }

    /**
     * An item of this key has become dirty and will be inserted into the log tree.
     *
     * @param hint what this returned for a key nearby in the same transaction, or -1
     * @return a hint for keys nearby
     */
    public int touchLeaf(Key key, int hint) {
        TouchedLeaves known = leaves;
        return known == null ? -1 : known.touch(key, hint);
    }

    /** Appends a srch entry; appending the same triple again cancels it (spec/engine/search-files.md#appending). */
    public void appendSrch(long hash, long ino, long id) throws FsException {
        srchLock.lock();
        try {
            opened(srch).append(new SrchEntry(hash, ino, id));
        } finally {
            srchLock.unlock();
        }
    }

    /** Data space of this mount; serialises itself. */
    public DataAllocator dataAllocator() {
        return data;
    }

    /** Adds to the count of inodes that this log tree carries: +1 per created, -1 per finally deleted inode. */
    public void addInodeCount(long delta) {
        inodeCountDelta.addAndGet(delta);
    }

    /** Seq of the transaction this is open for; 0 before the first. */
    long transSeq() {
        return received.getTransSeq();
    }

    /** Starts a transaction on what the server gave. Nobody holds. */
    void open(LogTrees trees) {
        assert dirtyBlocks() == 0 : dirtyBlocks() + " blocks are dirty before transaction " + trees.getTransSeq();
        if (trees.nr() != received.nr() || trees.bloomRef().isZero()) {
            bloomEpoch.incrementAndGet();
        }
        ListAllocator lists = new ListAllocator(blocks, writer, counters, trees.metaAvail(), trees.metaFreed());
        if (!trees.metaAvail().isLow()) {
            // Else others need what this mount frees.
            lists.reusingFreed(freedLately);
        }
        alloc = lists;
        bloomLock.lock();
        try {
            bloomRef = trees.bloomRef();
        } finally {
            bloomLock.unlock();
        }
        srchLock.lock();
        try {
            srch = new SrchFileWriter(blocks, lists, writer, counters, trees.srchFile());
        } finally {
            srchLock.unlock();
        }
        CountedBlocks counted = new CountedBlocks(lists);
        itemBlocks = counted;
        ahead = Ahead.NOTHING;
        items = new BtreeWriter(blocks, counted, itemWriter, trees.itemRoot());
        knownDataBlocks = totalDataBlocks.getAsLong();
        data.begin(lists, writer, trees.dataAvail(), trees.dataFreed(), knownDataBlocks);
        inodeCountDelta.set(trees.inodeCountDelta());
        leaves = leavesOf(trees.itemRoot());
        received = trees;
    }

    /** The tree that the commit inserts dirty items into; the commit thread's, also while holders are in. */
    BtreeWriter items() {
        return opened(items);
    }

    /** Lets go of everything that is held between calls: before each write-out, successful or not. */
    void prepareCommit() throws FsException {
        data.prepareCommit();
        srchLock.lock();
        try {
            opened(srch).prepareCommit();
        } finally {
            srchLock.unlock();
        }
        alloc.prepareCommit();
    }

    /**
     * Writes all dirty blocks. On failure they stay dirty.
     *
     * @param flush whether they are to be stable on return; else they are left to the cache's next write-out
     */
    void writeBlocks(boolean flush) throws FsException {
        if (flush) {
            blocks.writeAll(writer, itemWriter);
        } else {
            blocks.leaveToNextWrite(writer, itemWriter);
        }
    }

    /** Writes the item tree as it is now, while holders go on. */
    void writeItemsAhead() throws FsException {
        blocks.writeAhead(itemWriter);
    }

    /**
     * What to commit: as received, with everything that this mount changes.
     *
     * @param maxItemSeq 0 if no items were written
     */
    LogTrees toCommit(long maxItemSeq) throws FsException {
        assert dirtyBlocks() == 0 : "transaction " + transSeq() + " is sent with " + dirtyBlocks() + " dirty blocks";
        LogTrees base = received;
        LogTrees.Builder builder = base.toBuilder()
                .metaAvail(alloc.avail())
                .metaFreed(alloc.freed())
                .itemRoot(items().root())
                .dataAvail(data.avail())
                .dataFreed(data.freed())
                .inodeCountDelta(inodeCountDelta.get());
        if (maxItemSeq != 0) {
            builder.maxItemSeq(maxItemSeq);
        }
        bloomLock.lock();
        try {
            builder.bloomRef(bloomRef);
        } finally {
            bloomLock.unlock();
        }
        srchLock.lock();
        try {
            builder.srchFile(opened(srch).file());
        } finally {
            srchLock.unlock();
        }
        return builder.build();
    }

    /** Drops what was not committed; at the end. */
    void forget() throws FsException {
        if (transSeq() != 0) {
            srchLock.lock();
            try {
                opened(srch).prepareCommit();
            } finally {
                srchLock.unlock();
            }
        }
        alloc.prepareCommit();
        blocks.forgetAll(writer);
        blocks.forgetAll(itemWriter);
    }

    /** Whether fewer than this many blocks can be taken or freed. */
    boolean low(long count) {
        return alloc.low(count, count);
    }

    /** Blocks that the open transaction was given. */
    long blocksToBeginWith() {
        return received.metaAvail().firstNr();
    }

    /**
     * Whether there may be too few blocks for what the item tree has still to take of these dirty items; parameters of
     * {@link #blocksBound}.
     */
    boolean lowForItems(long ranges, long bytes) {
        // What it has taken comes before what is left: the other way round, blocks taken in between would count twice.
        Ahead done = ahead;
        CountedBlocks taken = itemBlocks;
        long allocated = taken.allocated();
        long freed = taken.freed();
        return alloc.low(
                blocksNeeded(done, ranges, bytes, allocated, done.allocated),
                blocksNeeded(done, ranges, bytes, freed, done.freed));
    }

    /** Blocks that inserting the rest of these dirty items can allocate at the most. */
    long blocksToAllocate(long ranges, long bytes) {
        Ahead done = ahead;
        return blocksNeeded(done, ranges, bytes, itemBlocks.allocated(), done.allocated);
    }

    /**
     * The smaller of two bounds: for all items from the beginning, and for those that were not inserted ahead, into the
     * tree as it was then.
     */
    private long blocksNeeded(Ahead done, long ranges, long bytes, long used, long usedAhead) {
        long whole = blocksBound(ranges, bytes) - used;
        // Each block that is new since the transaction began may be split once for little.
        long rest = done.allocated + blocksBound(ranges, bytes - done.bytes) - (used - usedAhead);
        return Math.min(whole, rest);
    }

    /** Items of so many bytes, as {@link #blocksBound} counts them, are in the tree now. */
    void insertedAhead(long bytes) {
        CountedBlocks taken = itemBlocks;
        ahead = new Ahead(ahead.bytes + bytes, taken.allocated(), taken.freed());
    }

    boolean isMetaLow() {
        return alloc.isMetaLow();
    }

    /**
     * How many blocks inserting dirty items can take at the most. Of a tree whose leaves are not known that is an
     * estimate: two per separate range of keys.
     *
     * @param ranges separate ranges of keys with dirty items
     * @param bytes of these items, each time that they are inserted
     */
    long blocksBound(long ranges, long bytes) {
        TouchedLeaves known = leaves;
        return known == null ? 2 * ranges : known.blocksBound(ranges, bytes);
    }

    private int dirtyBlocks() {
        return writer.dirtyCount() + itemWriter.dirtyCount();
    }

    private void addBloomBits(ClusterLock lock) throws FsException {
        bloomLock.lock();
        try {
            try (Block bloom = blocks.dirty(alloc, writer, bloomRef, Magic.BLOOM)) {
                bloomRef = bloom.reference();
                BloomBlock.add(bloom.data(), 0, Hashes.bloomBits(lock.range().start()));
                bloomSets.increment();
            }
            lock.setBloomEpoch(bloomEpoch.get());
        } finally {
            bloomLock.unlock();
        }
    }

    /** Null for a tree that nobody has merged for so long that its parents are too many to look at. */
    private @Nullable TouchedLeaves leavesOf(BtreeRoot root) {
        if (root.height() > MAX_KNOWN_HEIGHT) {
            return null;
        }
        try {
            return new TouchedLeaves(reader.leafEnds(root), root.height());
        } catch (FsException e) {
            // Only for an estimate: whoever needs the block will say what is wrong with it.
            System.getLogger("org.scoutfs.trans")
                    .log(System.Logger.Level.DEBUG, "leaves of the log tree are not known: {0}", e.getMessage());
            return null;
        }
    }

    private static <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("no transaction is open");
        }
        return part;
    }

    /** Returns the size of the data device in blocks of 4 KiB. Any thread. */
    public long totalDataBlocks() {
        return knownDataBlocks;
    }
}
