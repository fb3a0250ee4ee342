package org.scoutfs.block;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.PageMemory;

/**
 * The memory of the cache: off-heap frames of 64 KiB, taken from the operating system in chunks when first needed.
 *
 * <p>Up to the budget, frames are simply added. Then a frame is won by sweeping: the hand goes round all frames and
 * takes the first whose block is live, has no pins, and was not looked up since the hand last came by
 * (spec/engine/block-cache.md#shrinking: no strict order, no list that lookups move things in). When a whole round
 * finds nothing, because blocks are dirty or pinned, chunks are added beyond the budget up to the cap, and
 * {@link #trim} gives them back later. At the cap {@link #take} fails; memory never grows further.
 *
 * <p>One lock, a leaf except that the map of blocks is changed under it. It is taken once for each miss, never for a
 * hit.
 */
final class FrameSlab implements AutoCloseable {
    static final int FRAME_BYTES = VolumeLayout.LARGE_BLOCK_SIZE;
    static final int CHUNK_FRAMES = 64;

    private static final Logger LOG = System.getLogger("org.scoutfs.block");

    /** Frames that are allocated and freed together. */
    static final class Chunk {
        final Arena arena = Arena.ofShared();
        final Frame[] frames;
        /** Stack of the free ones: the first {@code free} entries. */
        private final Frame[] freeFrames;

        private int free;

        Chunk(int count) {
            frames = new Frame[count];
            freeFrames = new Frame[count];
            MemorySegment memory = PageMemory.allocateDense(arena, (long) count * FRAME_BYTES);
            for (int i = 0; i < count; i++) {
                frames[i] = new Frame(memory.asSlice((long) i * FRAME_BYTES, FRAME_BYTES), this);
                freeFrames[count - 1 - i] = frames[i];
            }
            free = count;
        }
    }

    private final Map<Long, Block> map;
    private final int budgetFrames;
    private final Counter evictions;
    private final Counter skips;
    private final Counter rotations;
    private final Counter removals;
    private final Counter scans;
    private final Counter failures;

    /** Those within the budget come first. Guarded by this, like everything below. */
    private final List<Chunk> chunks = new ArrayList<>();

    private int maxFrames;

    private int frames;
    private int freeFrames;
    /** The hand of the sweep: next chunk and frame to visit. */
    private int handChunk;

    private int handFrame;
    private boolean closed;

    FrameSlab(Map<Long, Block> map, long budgetBytes, long maxBytes, Counters counters) {
        this.map = map;
        budgetFrames = frames(budgetBytes);
        maxFrames = Math.max(budgetFrames, frames(maxBytes));
        evictions = counters.get("block_cache_free");
        skips = counters.get("block_cache_isolate_skip");
        rotations = counters.get("block_cache_isolate_rotate");
        removals = counters.get("block_cache_isolate_removed");
        scans = counters.get("block_cache_scan_objects");
        failures = counters.get("block_cache_alloc_failure");
    }

    private static int frames(long bytes) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE / 2, bytes / FRAME_BYTES));
    }

    /**
     * A frame with undefined contents and no owner.
     *
     * @throws FsException ENOMEM at the cap
     */
    synchronized Frame take() throws FsException {
        if (closed) {
            throw new FsException(Errno.ENOLINK, "the block cache is closed");
        }
        if (freeFrames == 0 && frames < budgetFrames) {
            addChunk();
        }
        if (freeFrames == 0) {
            Frame swept = sweep();
            if (swept != null) {
                return swept;
            }
        }
        if (freeFrames == 0 && !addChunk()) {
            failures.increment();
            throw new FsException(
                    Errno.ENOMEM,
                    "all " + frames + " frames of the block cache are dirty or pinned, and its limit of " + maxFrames
                            + " frames of 64 KiB does not allow more");
        }
        return takeFree();
    }

    /** Takes the frame of a block that has left the cache and has no pins. */
    synchronized void give(Frame frame) {
        assert isUnused(frame.owner) : "the frame of " + frame.owner + " is given back";
        frame.owner = null;
        Chunk chunk = frame.chunk;
        assert chunk.free < chunk.frames.length : "a frame is given back to a chunk with all " + chunk.free + " free";
        chunk.freeFrames[chunk.free++] = frame;
        freeFrames++;
    }

    private static boolean isUnused(@Nullable Block owner) {
        return owner == null || !(owner.isLive() || owner.isPinned() || owner.hasWriter());
    }

    /** Gives chunks beyond the budget back to the operating system, as far as their blocks can be evicted. */
    synchronized void trim() {
        while (frames > budgetFrames && !closed) {
            Chunk last = chunks.getLast();
            for (Frame frame : last.frames) {
                Block block = frame.owner;
                if (block != null && block.tryEvict(false)) {
                    map.remove(block.blkno(), block);
                    evictions.increment();
                    give(frame);
                }
            }
            if (last.free < last.frames.length) {
                return;
            }
            chunks.removeLast();
            frames -= last.frames.length;
            freeFrames -= last.frames.length;
            last.arena.close();
        }
    }

    /** Visits the blocks that have a frame: those in the cache, and removed ones with pins. */
    synchronized void forEachBlock(Consumer<Block> visitor) {
        for (Chunk chunk : chunks) {
            for (Frame frame : chunk.frames) {
                Block block = frame.owner;
                if (block != null) {
                    visitor.accept(block);
                }
            }
        }
    }

    /** Bytes taken from the operating system now. */
    synchronized long allocatedBytes() {
        return (long) frames * FRAME_BYTES;
    }

    /** Frees all memory. Whoever still uses a block gets an IllegalStateException from its segment, not other bytes. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            chunks.forEach(chunk -> chunk.arena.close());
        }
    }

    /** Some chunk has a free frame. The lowest one is used, so that those beyond the budget drain. */
    private Frame takeFree() {
        for (Chunk chunk : chunks) {
            if (chunk.free > 0) {
                assert chunk.freeFrames[chunk.free - 1].owner == null
                        : "a free frame belongs to " + chunk.freeFrames[chunk.free - 1].owner;
                freeFrames--;
                return chunk.freeFrames[--chunk.free];
            }
        }
        throw new IllegalStateException("no free frame although " + freeFrames + " are counted");
    }

    private boolean addChunk() {
        int room = Math.min(maxFrames, frames < budgetFrames ? budgetFrames : maxFrames) - frames;
        int count = Math.min(CHUNK_FRAMES, room);
        if (count <= 0) {
            return false;
        }
        try {
            chunks.add(new Chunk(count));
        } catch (OutOfMemoryError e) {
            // A limit of the process (ulimit -v, overcommit) below the one of this cache.
            LOG.log(
                    Level.WARNING,
                    "the cache of metadata blocks stays at {0} MiB: {1}; allow this process more memory, or mount with"
                            + " a smaller meta_cache",
                    Integer.toString(frames >> 4),
                    e.getMessage());
            maxFrames = frames;
            return false;
        }
        frames += count;
        freeFrames += count;
        assert frames <= maxFrames : "the block cache has " + frames + " frames, its limit is " + maxFrames;
        return true;
    }

    /** One frame taken from a block nobody uses, or null after every frame was visited twice. */
    private @Nullable Frame sweep() {
        scans.increment();
        for (int visits = 2 * frames; visits > 0; visits--) {
            if (handFrame >= chunks.get(handChunk % chunks.size()).frames.length) {
                handFrame = 0;
                handChunk = (handChunk + 1) % chunks.size();
            }
            handChunk %= chunks.size();
            Frame frame = chunks.get(handChunk).frames[handFrame++];
            Block block = frame.owner;
            if (block == null) {
                continue;
            }
            if (block.tryEvict(true)) {
                assert isUnused(block) : block + " is evicted";
                map.remove(block.blkno(), block);
                frame.owner = null;
                removals.increment();
                evictions.increment();
                return frame;
            }
            (block.isPinned() || block.hasWriter() ? skips : rotations).increment();
        }
        return null;
    }
}
