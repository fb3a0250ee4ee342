package org.scoutfs.fuse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.scoutfs.libc.ProcessFiles;

/**
 * How long the kernel waits for the answer to a request before it ends the whole mount: Linux has sysctls for it since
 * 6.15, which hold for every FUSE mount. A reader of archived contents may wait for days.
 *
 * <p>A mount may ask for a time of its own. That replaces the default, but cannot exceed the maximum.
 *
 * @param defaultSeconds {@code fs.fuse.default_request_timeout}, 0 = none
 * @param maxSeconds {@code fs.fuse.max_request_timeout}, 0 = none
 */
record RequestTimeout(int defaultSeconds, int maxSeconds) {
    static final RequestTimeout NONE = new RequestTimeout(0, 0);

    /** The longest that can be asked for, 18 hours. */
    static final int LONGEST_SECONDS = 0xffff;

    /** The kernel looks so often, and allows no shorter time. */
    private static final int MIN_SECONDS = 15;

    /** For the answer to be there before the time is up. */
    private static final int MARGIN_SECONDS = 5;

    private static final Path DIRECTORY = ProcessFiles.ROOT.resolve("sys/fs/fuse");
    private static final System.Logger LOG = System.getLogger(RequestTimeout.class.getName());

    static RequestTimeout ofKernel() {
        return new RequestTimeout(seconds("default_request_timeout"), seconds("max_request_timeout"));
    }

    private static int seconds(String name) {
        try {
            return Integer.parseInt(Files.readString(DIRECTORY.resolve(name), StandardCharsets.US_ASCII)
                    .strip());
        } catch (IOException | NumberFormatException e) {
            // An older kernel, which waits for ever.
            return 0;
        }
    }

    /** Whether to ask for {@link #LONGEST_SECONDS}: without a default that would only make it worse. */
    boolean isToBeAskedFor() {
        return defaultSeconds != 0;
    }

    /** What holds for a mount that has asked for it if it should; 0: the kernel waits for ever. */
    int inForceSeconds() {
        int asked = isToBeAskedFor() ? LONGEST_SECONDS : 0;
        int limited = asked == 0 || maxSeconds == 0 ? Math.max(asked, maxSeconds) : Math.min(asked, maxSeconds);
        return limited == 0 ? 0 : Math.max(MIN_SECONDS, limited);
    }

    /** How long a request may wait for offline data before its caller has to ask again; 0: for ever. */
    long longestWaitNanos() {
        int inForce = inForceSeconds();
        return inForce == 0 ? 0 : TimeUnit.SECONDS.toNanos(inForce - MARGIN_SECONDS);
    }

    /** Says what an administrator has to know. */
    void warn() {
        if (maxSeconds != 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the kernel ends this mount if a request is not answered within {0} s (sysctl"
                        + " fs.fuse.max_request_timeout={1}), as when the cluster has no leader or a device hangs; and"
                        + " who waits for archived contents gets EINTR before that. Set it to 0 and mount again",
                    Integer.toString(inForceSeconds()),
                    Integer.toString(maxSeconds));
        }
    }
}
