package org.scoutfs.app.mount;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs umount}. */
@Command(
        name = "umount",
        exitCodeList = {"32:The volume was not unmounted."},
        exitCodeOnExecutionException = UmountCommand.UMOUNT_FAILED,
        description = "Unmount a volume, and wait until its daemon has committed everything and left the cluster.",
        footer = {"", "Example:", "  scoutfs umount /mnt"})
public final class UmountCommand extends CommandWithHelp implements Callable<Integer> {
    private static final String TEXT = "umount: waits until everything is written and the cluster left";

    /** What umount(8) gives. */
    static final int UMOUNT_FAILED = 32;

    @Parameters(index = "0", paramLabel = "DIR", description = "Unmount the volume that is mounted here.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path directory;

    @Option(
            names = {"-l", "--lazy"},
            description = "Take the mount away now, and do not wait. It ends when the last program leaves it.")
    private boolean lazy;

    @Option(
            names = {"-f", "--force"},
            description = "End the mount at once. What was not synced is lost, and the cluster fences the mount.")
    private boolean force;

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "SECONDS",
            converter = TimeSpan.OrNumber.class,
            defaultValue = "300",
            description = "Wait no longer than this for the daemon (default ${DEFAULT-VALUE}).")
    private long timeoutSeconds;

    /** The last that was said of this unmount. */
    private volatile String reported = "scoutfs " + TEXT;

    @Override
    public Integer call() throws Exception {
        try {
            return WaitLine.during(err(), TEXT, () -> reported, () -> {
                Unmount.unmount(directory, new Unmount.How(lazy, force), timeoutSeconds, line -> {
                    reported = "scoutfs umount: " + line;
                    WaitLine.println(err(), reported);
                });
                return 0;
            });
        } catch (FsException e) {
            err().println("scoutfs umount: " + Failures.line(e));
            return UMOUNT_FAILED;
        }
    }
}
