package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountOwner;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs restart}. */
@Command(
        name = "restart",
        description = "Give a mount a new daemon of this version of ScoutFS, while its programs keep running.",
        footer = {
            "",
            "Calls pause for a second or two. If the new daemon cannot start, the old one goes on.",
            "",
            "Examples:",
            "  scoutfs restart /mnt",
            "  scoutfs restart --all"
        })
public final class RestartCommand extends CommandWithHelp implements Callable<Integer> {
    private static final String NO_DAEMON = "has no daemon in the background that belongs to this user. Run the command"
            + " as the user who has mounted it; a mount with -f cannot be restarted";

    @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = "Restart the daemon of this mount.")
    private @Nullable Path directory;

    @Option(
            names = {"-a", "--all"},
            description = "Restart the daemons of all mounts of this user, one after the other.")
    private boolean all;

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "SECONDS",
            converter = TimeSpan.OrNumber.class,
            defaultValue = "300",
            description = "Wait no longer than this for each (default ${DEFAULT-VALUE}).")
    private long timeoutSeconds;

    @Override
    public Integer call() throws Exception {
        if (all == (directory != null)) {
            throw mistake("name either a directory or --all");
        }
        if (timeoutSeconds < 1) {
            throw mistake("--timeout wants 1 second or more");
        }
        List<RunningDaemon> daemons = directory == null ? ours() : List.of(of(directory));
        if (all) {
            reportLeftOut(daemons);
        }
        int status = 0;
        for (RunningDaemon daemon : daemons) {
            String name = NameText.of(daemon.directory());
            try {
                long pid =
                        WaitLine.during(err(), "restart: waits for the new daemon of " + name, () -> restart(daemon));
                out().println("restarted " + name + ": daemon " + pid + " follows " + daemon.pid());
            } catch (FsException e) {
                err().println("scoutfs restart: '" + name + "' is not restarted: " + Failures.line(e));
                status = 1;
            }
        }
        return status;
    }

    private void reportLeftOut(List<RunningDaemon> daemons) throws IOException {
        Set<DeviceNumber> seen = new HashSet<>();
        for (MountTable.Entry entry : LocalMounts.all()) {
            if (seen.add(entry.number()) && owner(entry, daemons) == null) {
                err().println("scoutfs restart: '" + NameText.of(entry.directory()) + "' is left out: it " + NO_DAEMON);
            }
        }
        if (seen.isEmpty() && daemons.isEmpty()) {
            out().println("no scoutfs volume is mounted");
        }
    }

    private long restart(RunningDaemon daemon) throws FsException {
        try {
            return daemon.restart(timeoutSeconds);
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "its daemon cannot be queried: " + Reason.of(e), e);
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted while it waited", e);
        }
    }

    private static List<RunningDaemon> ours() {
        return RunningDaemon.all().stream().filter(RunningDaemon::isOurs).toList();
    }

    /** Any place of the mount will do. */
    private static RunningDaemon of(Path directory) throws FsException, IOException {
        String name = "'" + NameText.of(directory) + "'";
        MountTable.Entry entry = at(directory);
        if (entry == null) {
            throw new FsException(
                    Errno.EINVAL,
                    "no scoutfs volume is mounted on " + name + "; 'scoutfs status' shows where they are");
        }
        RunningDaemon daemon = owner(entry, ours());
        if (daemon == null && FuseAccess.isRoot() && MountOwner.of(entry) == null) {
            throw new FsException(
                    Errno.ENOTCONN,
                    name + " has no daemon any more, and 'scoutfs status' says why: unmount it and mount it again");
        }
        if (daemon == null) {
            throw new FsException(Errno.EPERM, name + " " + NO_DAEMON);
        }
        return daemon;
    }

    private static @Nullable RunningDaemon owner(MountTable.Entry entry, List<RunningDaemon> daemons) {
        ProcessHandle owner = MountOwner.of(entry);
        return daemons.stream()
                .filter(daemon -> owner != null && daemon.pid() == owner.pid())
                .findFirst()
                .orElse(null);
    }

    private static MountTable.@Nullable Entry at(Path directory) throws IOException {
        try {
            return LocalMounts.at(LocalMounts.real(directory));
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
