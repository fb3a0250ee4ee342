package org.scoutfs.common.command;

import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * A file was closed, and its changes could not be made durable. It is unchecked so that it ends the command, and no
 * handler for the failure of one call takes it for that.
 */
public final class UnsyncedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Errno errno;

    public UnsyncedException(FsException cause) {
        super(cause.getMessage(), cause);
        this.errno = cause.errno();
    }

    Errno errno() {
        return errno;
    }
}
