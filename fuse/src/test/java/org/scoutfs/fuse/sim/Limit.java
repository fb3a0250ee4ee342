package org.scoutfs.fuse.sim;

/**
 * What programs may meet although the {@link Truth} says otherwise, each under a condition of its own (docs/limits.md).
 */
enum Limit {
    /** With {@code cache=none} a kernel before Linux 6.6 refuses shared mappings with ENODEV. */
    NO_MAPPING_WITHOUT_CACHE,

    /**
     * A load or store gets SIGBUS in a part that another host has added since the program opened the file or called
     * fstat (docs/limits.md).
     */
    SIGBUS_IN_NEW_PART,

    /**
     * A store into such a part is lost if it lies in the page with the old end: the kernel writes back only what it
     * knows of.
     */
    STORE_IN_NEW_PART,

    /**
     * Before Linux 6.16, a page is taken back while a truncation or a sync keeps the kernel from sending the copy that
     * it has made of it. Until it comes others see the bytes of before, and then it overwrites theirs.
     */
    WRITE_BACK_TOO_LATE,

    /**
     * The kernel cuts its pages to a size that a reply has told, after a wait during which the file has grown. Bytes
     * behind that size are zeros on this host until its pages are dropped, and stores into them are lost.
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

    /** A mapping shows zeros in a page that another host has cut off (decision 7). */
    ZEROS_IN_MAPPING,

    /**
     * A read gets zeros behind the end of a file that is made shorter at that moment, or whose new size the kernel has
     * not believed (decision 7).
     */
    ZEROS_BEHIND_END
}
