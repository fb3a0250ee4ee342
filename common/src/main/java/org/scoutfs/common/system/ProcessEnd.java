package org.scoutfs.common.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Whether a process that is not our child has ended. {@link ProcessHandle} looks a few times per second, and takes one
 * for alive that its parent has not collected yet: in a container that may be for ever.
 */
public final class ProcessEnd {
    private static final long POLL_MS = 5;

    /** In {@link #stat}. */
    public static final int STATE = 0;

    public static final int PARENT = 1;
    private static final int THREADS = 17;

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
                || stat.get(STATE).equals("Z") && stat.get(THREADS).equals("1");
    }

    /** The words of /proc/PID/stat from the state on: proc(5). None if there is no such process. */
    public static List<String> stat(long pid) {
        try {
            String line = Files.readString(Path.of("/proc", Long.toString(pid), "stat"), StandardCharsets.ISO_8859_1);
            // the command's name before may have blanks and brackets
            return List.of(line.substring(line.lastIndexOf(')') + 2).split(" ", -1));
        } catch (IOException e) {
            return List.of();
        }
    }
}
