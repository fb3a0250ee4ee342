package org.scoutfs.fuse.exclusive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import org.scoutfs.fuse.file.Handle;

/**
 * Write errors that each thread was told of, as Linux keeps them for each open file (errseq): fsync reports a loss of
 * contents once to each caller. Used where the kernel does not name the open file of an fsync; else each {@link Handle}
 * counts for itself.
 */
final class ErrorSequences {
    /** Beyond this number the oldest callers are forgotten, and told again. */
    private static final int MOST = 10_000;

    private record Caller(long ino, int pid) {}

    /** Only for files that have lost something. */
    @GuardedBy("this")
    private final Map<Caller, Long> reported = new LinkedHashMap<>();

    /** @return whether the file has lost contents since this was asked last */
    boolean learns(long ino, int pid, long losses) {
        if (losses == 0) {
            return false;
        }
        synchronized (this) {
            Long before = reported.put(new Caller(ino, pid), losses);
            if (reported.size() > MOST) {
                reported.remove(reported.keySet().iterator().next());
            }
            return before == null || before < losses;
        }
    }
}
