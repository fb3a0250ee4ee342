package org.scoutfs.fs.data;

import org.scoutfs.alloc.DataAllocator;
import org.scoutfs.alloc.Extent;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * The data blocks of one write or fallocate of a program, which leaves the reserve of {@link SpaceWaits} free. A piece
 * that begins above the reserve may end in it, so that no write is cut short. Belongs to one call.
 */
final class SpaceClaim implements DataBlocks {
    /** A piece touches so many blocks at most. */
    private static final long PIECE_BLOCKS = FileWriter.PIECE_BYTES / DataIo.BLOCK + 1;

    private final DataAllocator allocator;
    private final SpaceWaits waits;
    private boolean allowed;
    private boolean ranOut;
    private boolean takesRest;

    SpaceClaim(DataContext data) {
        this.allocator = data.fs().transactions().logTree().dataAllocator();
        this.waits = data.space();
    }

    /** Decides whether the next piece gets blocks. */
    void beginPiece() {
        allowed = waits.reserveBlocks() == 0 || waits.isAboveReserve();
        ranOut = false;
    }

    /**
     * Whether the piece may get fewer blocks than it needs. There is no reserve before the mount has read the offer.
     */
    boolean mayCutShort() {
        return !allowed || !takesRest && waits.reserveBlocks() == 0 && allocator.availableBlocks() < PIECE_BLOCKS;
    }

    /** Lets a piece have the last blocks, for which it is not to wait. Returns false if that changes nothing. */
    boolean takeTheRest() {
        boolean changes = !takesRest && allowed && allocator.availableBlocks() > 0;
        takesRest = true;
        return changes;
    }

    /** Whether a failure is the lack of data blocks, and not of metadata. */
    boolean isCauseOf(FsException failure) {
        return ranOut && failure.errno() == Errno.ENOSPC;
    }

    /** Returns the failure of a piece that gets no blocks. */
    FsException refuse() {
        ranOut = true;
        return new FsException(Errno.ENOSPC, "the free data blocks of the volume are reserved for recalls");
    }

    @Override
    public Extent allocate(long count) throws FsException {
        if (!allowed) {
            throw refuse();
        }
        long reserve = waits.reserveBlocks();
        try {
            return allocator.allocate(
                    reserve == 0
                            ? count
                            : Math.min(count, Math.max(PIECE_BLOCKS, allocator.availableBlocks() - reserve)));
        } catch (FsException e) {
            ranOut = allocator.availableBlocks() == 0;
            throw e;
        }
    }

    @Override
    public void free(long start, long len) throws FsException {
        allocator.free(start, len);
    }
}
