package org.scoutfs.filelock;

/**
 * Who takes a lock.
 *
 * @param handle the open file; what was taken through it goes with {@link FileLocks#released}
 * @param pid the process, 0 if it is not known on this host
 * @param serial grows from call to call, where the caller numbers them; else 0
 */
public record Locker(long handle, int pid, int uid, long serial) {
    /** Of a lock on another mount. */
    public static final Locker FOREIGN = new Locker(0, 0, 0);

    public Locker(long handle, int pid, int uid) {
        this(handle, pid, uid, 0);
    }
}
