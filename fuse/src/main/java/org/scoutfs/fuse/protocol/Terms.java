package org.scoutfs.fuse.protocol;

/**
 * What INIT has settled, as far as requests depend on it.
 *
 * @param minor protocol version 7.minor that both sides know
 * @param flags {@link InitFlag} bits in force
 * @param maxBackground requests that the kernel sends in the background at once
 * @param keepsAttributes whether the kernel keeps attributes and pages of files that are not mapped
 * @param keepsNames whether it keeps names, each for a moment
 */
public record Terms(int minor, long flags, int maxBackground, boolean keepsAttributes, boolean keepsNames) {
    /** Whether the kernel leaves the locks of flock(2) and fcntl(2) to the daemon. */
    public boolean sendsLocks() {
        return has(InitFlag.POSIX_LOCKS);
    }

    public boolean has(long flag) {
        return (flags & flag) != 0;
    }
}
