package org.scoutfs.fuse.operation;

import org.scoutfs.error.FsException;
import org.scoutfs.fuse.transport.Exchange;

/** Stands around each request of a mount that can outlive its daemon. Called by readers. */
public interface RequestWatch {
    /** Of a mount that cannot. */
    RequestWatch NONE = new RequestWatch() {};

    /** What {@link #before} returns for a request that is to be executed. */
    int EXECUTE = Integer.MAX_VALUE;

    /** May wait. @return {@link #EXECUTE}, or the result of the request */
    default int before(Exchange x) throws FsException {
        return EXECUTE;
    }

    /**
     * The request was executed, or put aside; the kernel has no reply yet. Does not wait.
     *
     * @return its result
     */
    default int after(Exchange x, int result) {
        return result;
    }

    /** The kernel has given lookups back. */
    default void forgotten(long node, long lookups) {}
}
