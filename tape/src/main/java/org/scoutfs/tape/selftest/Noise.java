package org.scoutfs.tape.selftest;

import java.lang.foreign.MemorySegment;
import java.util.SplittableRandom;

/**
 * Generates the contents of test files at the speed of memory. The bytes repeat, but too far apart for a drive to
 * compress them, and with a prime period, so that a block at the wrong offset is noticed.
 */
final class Noise {
    private static final int PERIOD_BYTES = 1_048_573;
    private static final int SHIFT_BYTES = 7919;

    private final MemorySegment period;

    Noise(long seed) {
        byte[] bytes = new byte[PERIOD_BYTES];
        new SplittableRandom(seed).nextBytes(bytes);
        period = MemorySegment.ofArray(bytes);
    }

    /** Returns the bytes of a test file at an offset: at least one, and at most {@code maxBytes}. */
    MemorySegment at(long inode, long offset, long maxBytes) {
        long start = (inode * SHIFT_BYTES + offset) % PERIOD_BYTES;
        return period.asSlice(start, Math.min(maxBytes, PERIOD_BYTES - start));
    }

    boolean matches(long inode, long offset, MemorySegment bytes) {
        for (long done = 0; done < bytes.byteSize(); ) {
            MemorySegment expected = at(inode, offset + done, bytes.byteSize() - done);
            if (expected.mismatch(bytes.asSlice(done, expected.byteSize())) != -1) {
                return false;
            }
            done += expected.byteSize();
        }
        return true;
    }
}
