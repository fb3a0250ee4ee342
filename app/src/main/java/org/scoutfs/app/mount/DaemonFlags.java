package org.scoutfs.app.mount;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.scoutfs.common.log.KernelLog;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.MountOption;
import org.scoutfs.mount.MountOptions;

/**
 * Options of the daemon's JVM; docs/dev/decisions/0004-daemon-jvm-flags.md says why these. {@code SCOUTFS_DAEMON_GC}
 * names another collector, {@code SCOUTFS_DAEMON_JAVA_OPTS} adds to them.
 */
final class DaemonFlags {
    /** Set by the launcher script: the class archive for long commands and daemons. */
    private static final String ARCHIVE = "scoutfs.archive";

    private static final long USUAL_HEAP_BYTES = 1L << 30;

    /** As much of the item cache fits into the usual heap, with everything else that is there. */
    private static final long USUAL_ITEM_BYTES = 512L << 20;

    private DaemonFlags() {}

    /**
     * Java heap for the caches that were asked for: items are in it, with an eighth more for totals and indexes, and of
     * file contents an index, which takes less than a 64th.
     */
    static long heapBytes(MountOptions options) {
        long items = Math.max(0, options.get(MountOption.ITEM_CACHE) - USUAL_ITEM_BYTES);
        long contents = options.get(MountOption.DATA_CACHE) - MountOption.DATA_CACHE.defaultValue();
        return USUAL_HEAP_BYTES + items + items / 8 + Math.max(0, contents) / 64;
    }

    /**
     * Nothing that the JVM writes by itself may lie below the mount, nor have a name that others can guess in a
     * directory where they may write: a crash is told in the log.
     */
    static List<String> forDaemon(Path logFile, MountOptions options) {
        return forDaemon(logFile, options, System.getenv());
    }

    /** @param environment has the two variables, if they are set */
    static List<String> forDaemon(Path logFile, MountOptions options, Map<String, String> environment) {
        String collector = environment.getOrDefault("SCOUTFS_DAEMON_GC", "Serial");
        List<String> flags = new ArrayList<>(List.of(
                "-XX:+Use" + collector + "GC",
                "-Xmx" + (heapBytes(options) >> 20) + "m",
                "-XX:-UsePerfData",
                // What a commit does once is compiled after hundreds of them, and each fsync waits for it.
                "-XX:CompileThresholdScaling=0.5",
                "-XX:+ErrorFileToStderr",
                "-XX:-DumpReplayDataOnError",
                // What was half done must not be committed: as kill -9, from which the next mount recovers.
                "-XX:+ExitOnOutOfMemoryError",
                // A core would be written only when all threads have come, and one may wait in the kernel for us.
                "-XX:-CreateCoredumpOnCrash",
                "-D" + KernelLog.PROPERTY + "=true",
                "--enable-native-access=ALL-UNNAMED"));
        if (!logFile.equals(LogPlace.NOWHERE)) {
            flags.add(
                    "-XX:HeapDumpPath=" + NameText.of(logFile.resolveSibling("").toAbsolutePath()));
        }
        String archive = System.getProperty(ARCHIVE);
        if (archive != null && Files.isReadable(Path.of(archive))) {
            flags.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xshare:auto", "-Xlog:cds*=off,aot*=off"));
        }
        String more = environment.get("SCOUTFS_DAEMON_JAVA_OPTS");
        if (more != null && !more.isBlank()) {
            flags.addAll(Arrays.asList(more.trim().split("\\s+")));
        }
        return flags;
    }
}
