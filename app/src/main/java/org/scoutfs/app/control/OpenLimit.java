package org.scoutfs.app.control;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Limits how often users have files open whose contents are large. Safe for all threads. */
final class OpenLimit {
    private static final int OF_USER = 2;
    private static final int OF_ALL = 8;

    private final List<Integer> users = new ArrayList<>();

    /** @throws FsException EBUSY */
    synchronized void take(int uid) throws FsException {
        if (users.size() >= OF_ALL || Collections.frequency(users, uid) >= OF_USER) {
            throw new FsException(Errno.EBUSY);
        }
        users.add(uid);
    }

    synchronized void release(int uid) {
        users.remove(Integer.valueOf(uid));
    }
}
