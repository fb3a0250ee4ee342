package org.scoutfs.common.ioctl;

import java.util.Arrays;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * Lists come part by part, and the next part is asked for from where the last one has ended. A mount that answers with
 * an earlier place, since metadata is damaged, would give the same part for ever.
 */
final class Onward {
    private Onward() {}

    /** A place in a list: unsigned numbers, the one that counts most first. */
    static long[] place(long... numbers) {
        return numbers;
    }

    /** EIO if {@code reached} is before {@code asked}. */
    static void requireFrom(long[] asked, long[] reached) throws FsException {
        if (Arrays.compareUnsigned(reached, asked) < 0) {
            throw new FsException(Errno.EIO);
        }
    }

    /** EIO if {@code reached} is not behind {@code asked}. */
    static void requireBehind(long[] asked, long[] reached) throws FsException {
        if (Arrays.compareUnsigned(reached, asked) <= 0) {
            throw new FsException(Errno.EIO);
        }
    }
}
