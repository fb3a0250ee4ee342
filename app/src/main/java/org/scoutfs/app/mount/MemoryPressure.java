package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.ProcessFiles;

/**
 * Keeps a daemon going while its machine runs out of memory. Others may then wait until pages of this mount are
 * written, so its own threads must not wait for the same, and it is the last to be killed: what was not synced would be
 * lost, and the mount with it. Without the right to say so it is a process like others.
 */
final class MemoryPressure {
    private static final System.Logger LOG = System.getLogger(MemoryPressure.class.getName());

    /** Of prctl(2), since Linux 5.6. Threads that this one starts inherit it. */
    private static final int PR_SET_IO_FLUSHER = 57;

    private static final Path SCORE = ProcessFiles.path(ProcessFiles.SELF, "oom_score_adj");

    /** Before others, after what must never be killed. */
    static final String LAST = "-900";

    private MemoryPressure() {}

    static void prepare() {
        long result = CFunction.ofInt("prctl").call(PR_SET_IO_FLUSHER, 1, 0, 0);
        if (result < 0) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "PR_SET_IO_FLUSHER: {0}",
                    Errno.of((int) -result).text());
        }
        try {
            Files.writeString(SCORE, LAST);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "{0}", e.toString());
        }
    }
}
