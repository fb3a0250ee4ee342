package org.scoutfs.app.bulk;

import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;

/** Hears how a command on a tree gets on. Of use to all threads. */
public interface Report {
    /** Whether the command is to end: no new batch is begun. */
    boolean isStopped();

    /**
     * Something was left out, and the rest goes on.
     *
     * @param more what failed, if that is not clear from the name; else empty
     */
    void failed(String path, Errno errno, String more);

    /** As the other, for a failure that says everything by its errno. */
    default void failed(String path, Exception e) {
        failed(path, Failures.errno(e), "");
    }

    /** As {@link #failed}, and so would everything else: the command is to end. */
    void hopeless(String path, Errno errno);

    /** So many more names are done. */
    void done(long files);
}
