package org.scoutfs.fuse.sim;

/**
 * What programs may meet although the {@link Truth} says otherwise, each under a condition of its own (docs/limits.md).
 */
enum Limit {
    /** With {@code cache=none} a kernel before Linux 6.6 refuses shared mappings with ENODEV. */
    NO_MAPPING_WITHOUT_CACHE,

    /**
     * Before Linux 6.16, a page is taken back while a truncation or a sync keeps the kernel from sending the copy that
     * it has made of it. Until it comes others see the bytes of before, and then it overwrites theirs.
     */
    WRITE_BACK_TOO_LATE,

    /**
     * The kernel cuts a page to the size of a file that was made shorter, after a wait during which it has grown again.
     * Until the daemon has dropped that page, the new bytes in it are zeros, and stores into them are lost.
     */
    CUT_TOO_LATE,

    /** The kernel drops the reply that would have told it the size, and a read ends where the file ended before. */
    OLD_SIZE,

    /** The kernel drops the reply that would have told it the mode or the owner, and goes by what it had before. */
    OLD_MODE,

    /**
     * Before Linux 6.13, the kernel has changed and evicted an inode, and makes it anew with the attributes of an
     * earlier reply. A call sees them before the daemon has taken them back.
     */
    OLD_INODE,

    /** Before Linux 6.6, a read of a file that another host has made shorter is interrupted, and has to be repeated. */
    INTERRUPTED_READ
}
