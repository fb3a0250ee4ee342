package org.scoutfs.lock;

import org.scoutfs.format.Key;

/**
 * Locks that this mount wrote under when it had them last. Who makes a file reads its directory first: if that asked
 * for READ, and the write behind it for WRITE, the mount would wait for its turn twice. So the first reader asks for
 * both.
 *
 * <p>A mount that had a lock for writing and only read is forgotten here: a wrong guess costs one grant. Safe for all
 * threads.
 */
final class ExpectedWrites {
    private final LockSet written = new LockSet();

    boolean expects(Key lock) {
        return written.contains(lock);
    }

    /** The lock goes, or is lowered, after it was granted for writing. */
    void hadForWriting(Key lock, boolean wrote) {
        written.set(lock, wrote);
    }
}
