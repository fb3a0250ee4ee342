package org.scoutfs.client;

import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockBatch;

/** What a mount does about its leader's part in file locks. No method waits. */
public interface FileLockHandler {
    /**
     * A leader has answered a greeting, and none of its messages was handled yet.
     *
     * @param capable whether it knows file locks
     */
    void connected(long term, boolean capable);

    /** @throws FsException EINVAL if it has a notice that only mounts send */
    void receive(FileLockBatch batch) throws FsException;
}
