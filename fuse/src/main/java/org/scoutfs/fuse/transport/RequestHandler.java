package org.scoutfs.fuse.transport;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;

/** What readers hand their requests to. Called on their threads. */
public interface RequestHandler {
    /** Waits for a request and serves it. @return false: there will be no more */
    boolean next(Source source);

    /**
     * An exception or error has left {@link #next}, or what follows it. Requests may never be answered now, so the
     * mount has to end.
     *
     * @param source of the reader that has failed and goes on; it may fail again
     */
    default void failed(Source source, Throwable failure) {}

    /** The current request is about to wait. */
    void waits(Exchange x);

    /** A place for the current request to wait at; null: it has to be waited for on its reader. */
    @Nullable
    Parked park(Exchange x, Runnable cancel) throws FsException;
}
