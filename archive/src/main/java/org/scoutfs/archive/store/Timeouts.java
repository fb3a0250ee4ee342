package org.scoutfs.archive.store;

import java.net.SocketTimeoutException;
import java.util.regex.Pattern;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Tells timeouts from other failures. A timeout does not show that a store is gone: this host, the network or the
 * server may only be busy. Most timeouts are recognized by their words, because agents report only text, and Java gives
 * no errno for the failure of a network file system.
 */
public final class Timeouts {
    /** What to do after a timeout. */
    public static final String ADVICE =
            "a timeout does not mean that the store is gone: check the load of the host, the network and the store's"
                    + " server";

    private static final Pattern WORDS = Pattern.compile(
            "does not answer( in time|;|$)|has not answered|timed out|answers with status (408|504)|RequestTimeout");

    private Timeouts() {}

    /** Whether a failure, or one of its causes, is a timeout. */
    public static boolean isTimeout(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof SocketTimeoutException
                    || (at instanceof FsException error && error.errno() == Errno.ETIMEDOUT)
                    || isTimeout(Reason.of(at))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the text of a failure describes a timeout. */
    public static boolean isTimeout(String reason) {
        return WORDS.matcher(reason).find();
    }
}
