package org.scoutfs.fuse.ioctl;

import java.lang.foreign.MemorySegment;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.CallerNames;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** Whole trees, a batch at a time, from the directory on which the ioctl is made ({@link org.scoutfs.bulk}). */
final class BulkIoctls {
    private static final int MIN_ANSWER_BYTES = 1 << 20;
    private static final int MAX_BYTES = 1 << 24;

    private BulkIoctls() {}

    /** Release and stage change no bytes, so a crash amid these loses no change. */
    static boolean leavesChangeToLose(IoctlCall c) {
        BulkOrder order = BulkOrder.of(c.u32(32));
        return order != null
                && order.changes()
                && order != BulkOrder.RELEASE_FILES
                && order != BulkOrder.STAGE_AND_MARK
                && !order.commits();
    }

    /**
     * Before Linux 5.14 the inode of a descriptor is not shown. An agent still has to change marks in this way, since
     * setxattr would wait for a write that waits for the agent. It names inodes by number, so any writable place will
     * do.
     */
    private static void checkWritable(IoctlCall c, BulkOrder order) throws FsException {
        try {
            c.descriptors().checkWritable(c.u32(36), c.ino());
        } catch (FsException e) {
            if (e.errno() != Errno.EOPNOTSUPP
                    || !order.commits()
                    || !c.isAdministrator()
                    || !c.descriptors().hasWritable(c.ino())) {
                throw e;
            }
        }
    }

    /**
     * {@code in_ptr@0 in_bytes@8 out_ptr@16 out_bytes@24 order@32:u32 fd@36:u32}, the last one being the descriptor on
     * which it is made: by it the place is known through which the caller reaches the volume, which may be read-only
     * and have other mounts in it.
     *
     * @return bytes of the answer
     */
    static int run(IoctlCall c) throws FsException {
        BulkOrder order = BulkOrder.of(c.u32(32));
        long inBytes = c.u64(8);
        long outBytes = c.u64(24);
        if (order == null
                || Long.compareUnsigned(inBytes, MAX_BYTES) > 0
                || Long.compareUnsigned(outBytes, MAX_BYTES) > 0
                || order.walks() && outBytes < MIN_ANSWER_BYTES) {
            throw new FsException(Errno.EINVAL);
        }
        if (order.needsWritablePlace()) {
            checkWritable(c, order);
        }
        // The paths of a user's request mean what they mean to open(2), also for root. A sync has no paths.
        CallerNames names = order == BulkOrder.SYNC_ALL || c.isAdministrator() && !order.isOfUsers()
                ? CallerNames.UNCOVERED
                : CallerNames.without(c.vfs(), c.descriptors().mountPoints(c.u32(36), c.ino()));
        MemorySegment in = MemorySegment.ofArray(new byte[(int) inBytes]);
        c.memory().read(c.u64(0), in);
        MemorySegment out = MemorySegment.ofArray(new byte[(int) outBytes]);
        int used = order.run(c.vfs(), c.who(), names, c.ino(), in, out);
        if (order.commits()) {
            c.vfs().fsync(Vfs.ROOT_INO);
        }
        c.memory().write(c.u64(16), out.asSlice(0, used));
        return used;
    }
}
