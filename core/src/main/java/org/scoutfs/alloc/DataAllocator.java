package org.scoutfs.alloc;

import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.BlockWriter;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocExtentRoot;

/**
 * Data blocks of one mount (spec/engine/allocators.md#data-blocks-of-a-mount): taken from data_avail, freed into
 * data_freed. Freed blocks are not taken again before they went through a commit and the server, so that an uncommitted
 * truncate leaves the data alone.
 *
 * <p>One object per mount. {@link #begin} opens it with each transaction's roots; {@link #allocate} and {@link #free}
 * are called under a transaction hold; {@link #prepareCommit} and the roots belong to the committing thread while
 * nobody holds.
 *
 * <p>The lock serialises all changes of the two trees. It is taken with inode locks held, and is held while tree blocks
 * are read and while the transaction's {@link ListAllocator} is called. {@link #availableBlocks},
 * {@link #gainedBlocks}, {@link #isLow} and {@link #needsRefill} take no lock.
 */
public final class DataAllocator {
    /**
     * Requests of this many blocks (8 MiB) go to the tree; smaller ones are cut from one cached extent of up to as
     * many.
     */
    public static final long LARGE_BLOCKS = 2048;

    private final ReentrantLock lock = new ReentrantLock();
    private final BlockCache cache;
    private final Counter allocated;
    private final Counter freedBlocks;

    // Guarded by the lock.
    private @Nullable ExtentTree avail;
    private @Nullable ExtentTree freed;
    private long cachedStart;
    private long cachedLen;
    /**
     * Where the cached extent began; as long as it is in the tree as it was, else -1. Few commits need it taken out:
     * they change the tree once.
     */
    private long cachedInTree = -1;

    /** In data_avail and the cached extent together. Written with the lock held. */
    private volatile long available;
    /** Of the open transaction. */
    private volatile boolean low;
    /** Freed less taken in the open transaction. Written with the lock held. */
    private volatile long gained;

    public DataAllocator(BlockCache cache, Counters counters) {
        this.cache = cache;
        this.allocated = counters.get("alloc_alloc_data");
        this.freedBlocks = counters.get("alloc_free_data");
    }

    /**
     * Opens a transaction. The last one was committed or given up.
     *
     * @param alloc the transaction's metadata allocator, that pays for the trees' blocks
     * @param availRoot data_avail as received
     * @param freedRoot data_freed as received
     * @param totalDataBlocks of the super block
     */
    public void begin(
            ListAllocator alloc,
            BlockWriter writer,
            AllocExtentRoot availRoot,
            AllocExtentRoot freedRoot,
            long totalDataBlocks) {
        lock.lock();
        try {
            Extent.Range range = Extent.Range.data(totalDataBlocks);
            avail = new ExtentTree(cache, alloc, writer, availRoot, range);
            freed = new ExtentTree(cache, alloc, writer, freedRoot, range);
            cachedLen = 0;
            cachedInTree = -1;
            available = availRoot.totalLen();
            low = availRoot.isLow();
            gained = 0;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes up to {@code count} contiguous blocks; may give fewer. When the metadata change they were wanted for fails,
     * they go to {@link #free}.
     *
     * @param count above 0
     * @throws FsException ENOSPC when there are none and the server has none to give; ENOBUFS when there are none in
     *     this transaction: leave it, enter the next, repeat
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock, read without it
    public Extent allocate(long count) throws FsException {
        lock.lock();
        try {
            ExtentTree from = open(avail);
            Extent taken = count < LARGE_BLOCKS ? null : allocateLarge(from, count);
            if (taken == null) {
                taken = cutCached(from, count);
            }
            assert taken.len() > 0 && taken.len() <= count : taken + " is given for " + count + " data blocks";
            available -= taken.len();
            gained -= taken.len();
            allocated.add(taken.len());
            assert addsUp();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Extent allocateLarge(ExtentTree from, long count) throws FsException {
        takeCachedOut(from);
        return from.allocate(count);
    }

    /** Nobody else finds the cached extent in the tree from now on. */
    private void takeCachedOut(ExtentTree from) throws FsException {
        if (cachedInTree >= 0) {
            from.remove(cachedInTree, cachedStart + cachedLen - cachedInTree);
            cachedInTree = -1;
        }
    }

    private Extent cutCached(ExtentTree from, long count) throws FsException {
        if (cachedLen == 0) {
            takeCachedOut(from);
            Extent next = from.largest();
            if (next == null) {
                throw low
                        ? new FsException(Errno.ENOSPC, "the volume has no free data blocks")
                        : new FsException(Errno.ENOBUFS, "this transaction has no more data blocks");
            }
            cachedStart = next.start();
            cachedLen = Math.min(next.len(), LARGE_BLOCKS);
            cachedInTree = cachedStart;
        }
        Extent taken = new Extent(cachedStart, Math.min(count, cachedLen));
        cachedStart += taken.len();
        cachedLen -= taken.len();
        return taken;
    }

    /** Gives blocks up, for use after the commit. They need not have been taken in this transaction. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // as allocate
    public void free(long start, long len) throws FsException {
        lock.lock();
        try {
            open(freed).insert(start, len);
            gained += len;
            freedBlocks.add(len);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Leaves in data_avail what is left of the cached extent, and nothing else of it. Before each attempt to commit,
     * and before {@link #avail} is stored.
     */
    public void prepareCommit() throws FsException {
        lock.lock();
        try {
            if (cachedInTree >= 0) {
                open(avail).remove(cachedInTree, cachedStart - cachedInTree);
                cachedInTree = -1;
            } else if (cachedLen > 0) {
                open(avail).insert(cachedStart, cachedLen);
            }
            cachedLen = 0;
            assert addsUp();
        } finally {
            lock.unlock();
        }
    }

    /** For {@code assert}: returns true or fails. Each available block is in the tree or in the cached extent. */
    private boolean addsUp() {
        long inTree = avail == null ? 0 : avail.totalLen();
        long cached = cachedInTree >= 0 ? cachedInTree - cachedStart : cachedLen;
        assert available == inTree + cached
                : available + " data blocks are available, data_avail has " + inTree + " and the cached extent adds "
                        + cached;
        return true;
    }

    /** The data_avail root to commit. */
    public AllocExtentRoot avail() throws FsException {
        lock.lock();
        try {
            if (cachedLen > 0 || cachedInTree >= 0) {
                throw new IllegalStateException("data_avail is not as the cached data extent was used");
            }
            return open(avail).root();
        } finally {
            lock.unlock();
        }
    }

    /** The data_freed root to commit. */
    public AllocExtentRoot freed() throws FsException {
        lock.lock();
        try {
            return open(freed).root();
        } finally {
            lock.unlock();
        }
    }

    /** Blocks that can be taken in this transaction. */
    public long availableBlocks() {
        return available;
    }

    /** By how many blocks the next commit raises the free space of the volume; below 0 if it lowers it. */
    public long gainedBlocks() {
        return gained;
    }

    /** Whether the server could not fill data_avail: running out is final. */
    public boolean isLow() {
        return low;
    }

    /**
     * Whether a commit should get more from the server before something runs out
     * (spec/engine/transactions.md#when-a-commit-starts).
     */
    public boolean needsRefill() {
        return available < AllocLevels.DATA_REFILL && !low;
    }

    private static ExtentTree open(@Nullable ExtentTree tree) {
        if (tree == null) {
            throw new IllegalStateException("no transaction is open");
        }
        return tree;
    }
}
