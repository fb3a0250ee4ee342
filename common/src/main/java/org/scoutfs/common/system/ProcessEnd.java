package org.scoutfs.common.system;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.scoutfs.libc.ProcessFiles;

/**
 * Whether a process that is not our child has ended. {@link ProcessHandle} looks a few times per second, and takes one
 * for alive that its parent has not collected yet: in a container that may be for ever.
 */
public final class ProcessEnd {
    private static final long POLL_MS = 5;

    private ProcessEnd() {}

    /** If not, it has closed all its files. */
    public static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !isZombie(process);
    }

    /** @throws TimeoutException if it still runs after {@code seconds} */
    public static void await(ProcessHandle process, long seconds) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (isRunning(process)) {
            if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException("process " + process.pid() + " still runs after " + seconds + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    /** All its threads have ended, not just the first one; or it was collected meanwhile. */
    private static boolean isZombie(ProcessHandle process) {
        List<String> stat = stat(process.pid());
        return stat.isEmpty()
                || stat.get(ProcessFiles.STATE).equals("Z")
                        && stat.get(ProcessFiles.THREADS).equals("1");
    }

    /** The words of /proc/PID/stat from the state on: proc(5). None if there is no such process. */
    public static List<String> stat(long pid) {
        try {
            return ProcessFiles.PROC.stat(pid);
        } catch (IOException e) {
            return List.of();
        }
    }
}
