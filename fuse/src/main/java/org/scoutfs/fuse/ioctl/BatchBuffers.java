package org.scoutfs.fuse.ioctl;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Keeps the large buffers of batches that stage or read small files, or read facts. This optimization saves much of the
 * daemon's garbage for them ({@code bench/run transfers small}). Thread-safe.
 */
final class BatchBuffers {
    /** An agent sends up to 2 MiB of contents at once, and a little more for the last file and the marks. */
    private static final int BYTES = 5 << 19;

    private static final int MAX_KEPT = 4;

    private static final BlockingQueue<byte[]> SPARE = new ArrayBlockingQueue<>(MAX_KEPT);

    private BatchBuffers() {}

    /** Returns a buffer of at least this size. It may have the contents of an earlier batch. */
    static byte[] take(int bytes) {
        byte[] used = bytes <= BYTES ? SPARE.poll() : null;
        return used != null ? used : new byte[bytes > BYTES / 4 ? Math.max(bytes, BYTES) : bytes];
    }

    /** Takes back a buffer that no thread uses any more. */
    static void giveBack(byte[] buffer) {
        boolean _ = buffer.length == BYTES && SPARE.offer(buffer);
    }
}
